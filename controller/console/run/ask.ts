/** Asks something of an open run, as the command line does. */

import { encoded, send } from "../live/api.ts";

export interface AskTarget {
  /** The id of a run or order. */
  readonly run: string;
  readonly clusters: readonly string[];
}

export const isOrderId = (id: string): boolean => /^order\.\d+$/.test(id);

export interface Ask extends AskTarget {
  readonly does: "pause" | "resume" | "abort" | "retry" | "skip" | "host-dead" | "hard-off";
  readonly accept?: readonly string[];
  readonly node?: string;
  readonly host?: string;
}

export function askRun({ does, run, accept, node, host }: Ask, reason: string): Promise<unknown> {
  if (does === "host-dead") return send(`/v1/hosts/${encoded(host ?? "")}/dead`, { reason });
  if (isOrderId(run)) return send(`/v1/orders/${run}/${does}`, { reason, cluster: node });
  const path = `/v1/runs/${encoded(run)}/${does}`;
  if (does === "resume") return send(path, { accept: accept ?? [] });
  if (does === "retry") return send(path, { node });
  if (does === "skip") return send(path, { node, reason });
  return send(path, { reason });
}

/** Without a reason the controller refuses these. */
export const needsReason = (does: Ask["does"]): boolean => ["skip", "host-dead", "hard-off"].includes(does);
export const takesReason = (does: Ask["does"]): boolean => needsReason(does) || does === "pause" || does === "abort";
