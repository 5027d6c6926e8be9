/** Which harm a person has chosen with a skip, a retry or an override: only in that run, from that moment on, and about that node. */
import type { RunEvent } from "../../../controller/cluster/run/model/run-events.ts";
import type { ExcuseName } from "../excuses/catalogue.ts";
import type { Harm } from "../products/model.ts";
import type { Witness } from "./witness.ts";

export const DATA_HARMS = ["writes-lost", "stale-first", "stale-copy-leads", "second-cluster"];

interface Waiver {
  readonly name: ExcuseName;
  readonly log: string;
  readonly fromMs: number;
  toMs: number;
  /** Null if the overridden rule is about the whole cluster. */
  readonly node: string | null;
  /** Of an overridden requirement: the pause's reason, which names the node that did not meet it. */
  readonly reason?: string | undefined;
  /** The person overrode a refusal that named this risk. */
  readonly coversData: boolean;
  /** Harm to other nodes, which the overridden rule exists to prevent. */
  readonly harms?: readonly string[];
}

export const namesNode = (message: string, node: string): boolean => message.split(/[^\w-]+/).includes(node);

export const isAbout = (harm: Harm, node: string): boolean =>
  harm.node === node || namesNode(harm.message, node) || harm.involves?.includes(node) === true;

export class Waivers {
  readonly #all: Waiver[] = [];
  /** By run: its last pause. */
  readonly #pauses = new Map<string, Extract<RunEvent, { type: "paused" }>>();

  takeEvent(log: string, event: RunEvent, nowMs: number): void {
    const from = { log, fromMs: nowMs, toMs: Number.POSITIVE_INFINITY };
    if (event.type === "paused") this.#pauses.set(log, event);
    if (event.type === "skipped")
      this.#all.push({ ...from, name: "person-skipped", node: event.node, coversData: false });
    if (event.type === "retry-asked" && !this.#wasRefused(log, event.node))
      this.#all.push({ ...from, name: "person-retried", node: event.node, coversData: false });
    if (event.type === "run-ended") for (const one of this.#all) if (one.log === log) one.toMs = nowMs;
    if (event.type !== "resumed") return;
    const { node = null, refusal, rule, reason } = this.#pauses.get(log) ?? {};
    // A requirement is overridden by its name. Accepting new roles waives nothing.
    const override = refusal ? refusal.override : rule;
    if (override && override !== "roles-changed" && event.accept.includes(override))
      this.#all.push({
        ...from,
        name: "person-overrode",
        node,
        reason: refusal ? undefined : reason,
        coversData: refusal?.risk !== undefined,
        harms: override.startsWith("aggregator-left-out:") ? ["failover", "database-offline"] : [],
      });
  }

  covers = (harm: Harm): boolean => this.#find(harm) !== undefined;

  /** False if no waiver covers the harm. */
  excuse(witness: Witness, harm: Harm): boolean {
    const waiver = this.#find(harm);
    if (waiver) witness.excuse(waiver.name, { node: waiver.node ?? harm.node, run: waiver.log, cause: harm.message });
    return waiver !== undefined;
  }

  /** Then its retry repeats nothing. */
  #wasRefused(log: string, node: string): boolean {
    const pause = this.#pauses.get(log);
    return pause?.rule === "command-refused" && pause.node === node;
  }

  #find(harm: Harm): Waiver | undefined {
    return this.#all.find(({ name, node, fromMs, toMs, coversData, harms, reason = "" }) => {
      if (harm.atMs < fromMs || harm.atMs > toMs) return false;
      if (name === "person-retried") return harm.harm === "repeated" && harm.node === node;
      if (harms?.includes(harm.harm)) return true;
      const missing = /; ([\w-]+): /.exec(reason)?.[1];
      return (
        (node === null || isAbout(harm, node) || (missing && isAbout(harm, missing))) &&
        (coversData || !DATA_HARMS.includes(harm.harm))
      );
    });
  }
}
