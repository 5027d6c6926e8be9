/** Which harm a person has chosen with a skip or an override: only in that run, from that moment on, and about that node. */
import type { RunEvent } from "../../../controller/run/model/run-events.ts";
import type { Harm } from "../products/model.ts";

export const DATA_HARMS = ["writes-lost", "stale-first", "stale-copy-leads", "second-cluster"];

interface Waiver {
  readonly log: string;
  readonly fromMs: number;
  toMs: number;
  /** Null if the overridden rule is about the whole cluster. */
  readonly node: string | null;
  /** The person overrode a refusal that named this risk. */
  readonly coversData: boolean;
}

export const namesNode = (message: string, node: string): boolean => message.split(/[^\w-]+/).includes(node);

export class Waivers {
  readonly #all: Waiver[] = [];
  /** By run: its last pause. */
  readonly #pauses = new Map<string, Extract<RunEvent, { type: "paused" }>>();

  takeEvent(log: string, event: RunEvent, nowMs: number): void {
    const from = { log, fromMs: nowMs, toMs: Number.POSITIVE_INFINITY };
    if (event.type === "paused") this.#pauses.set(log, event);
    if (event.type === "skipped") this.#all.push({ ...from, node: event.node, coversData: false });
    if (event.type === "run-ended") for (const one of this.#all) if (one.log === log) one.toMs = nowMs;
    if (event.type !== "resumed") return;
    const { node = null, refusal } = this.#pauses.get(log) ?? {};
    if (refusal?.override && event.accept.includes(refusal.override))
      this.#all.push({ ...from, node, coversData: refusal.risk !== undefined });
  }

  covers({ harm, node, message, atMs }: Harm): boolean {
    return this.#all.some((one) => {
      const isAbout = one.node === null || one.node === node || namesNode(message, one.node);
      return one.fromMs <= atMs && atMs <= one.toMs && isAbout && (one.coversData || !DATA_HARMS.includes(harm));
    });
  }
}
