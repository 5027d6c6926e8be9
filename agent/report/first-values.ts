/**
 * Logs the first value of each probe since the agent's start, without its content: a probe that is missing there has never worked on this
 * host.
 */
import type { Logger } from "../../shared/log.ts";
import type { NodeRef } from "../node-ref.ts";
import type { ProbeAnswer } from "../probes/probe-answer.ts";

export const FIRST_VALUE = "probe returned its first value";

type NoteAnswer = (node: Pick<NodeRef, "product">, probe: string, answer: ProbeAnswer) => void;

export function logFirstValues(log: Pick<Logger, "info">): NoteAnswer {
  const logged = new Set<string>();
  return ({ product }, probe, { yields }) => {
    const key = `${product}/${probe}`;
    if (yields.result !== "seen" || logged.has(key)) return;
    logged.add(key);
    log.info({ product, probe }, FIRST_VALUE);
  };
}
