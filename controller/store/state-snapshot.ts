/**
 * The folded state as JSON, for snapshots, and back. Without the open runs, which are folded from their logs. Pure. Whoever changes what it holds raises `SNAPSHOT_VERSION`, so that a state of an
 * earlier version is never taken for one of this.
 */
import type { Snapshot } from "../journal/snapshots/snapshot.ts";
import { fold } from "../run/model/evolve-run.ts";
import type { RunEvent } from "../run/model/run-events.ts";
import { newerType } from "./known-events.ts";
import type { StoredState } from "./projection.ts";

export function encodeState(
  state: StoredState,
): Pick<Snapshot, "heads" | "newest" | "forgottenOrders" | "open" | "state"> {
  const { heads, newest, runs, newer: _, ...rest } = state;
  return {
    heads: Object.fromEntries(heads),
    newest: Object.fromEntries(newest),
    forgottenOrders: state.orders.forgotten,
    open: [...runs.keys()],
    state: encode(rest),
  };
}

/** `open`: the events of each open run. */
export function decodeState({ heads, newest, state }: Snapshot, open: readonly (readonly unknown[])[]): StoredState {
  const rest = decode(state) as Omit<StoredState, "heads" | "newest" | "runs" | "newer">;
  // Of what the snapshot holds itself, the version that wrote it has understood everything.
  const newer = open
    .flat()
    .map(newerType)
    .find((type) => type !== null);
  const runs = open.map((events) => fold(events as readonly RunEvent[])).filter((run) => run !== null);
  return {
    ...rest,
    runs: new Map(runs.map((run) => [run.id, run])),
    newer: newer ? `an open run has the event "${newer}"` : null,
    heads: new Map(Object.entries(heads)),
    newest: new Map(Object.entries(newest)),
  };
}

/** JSON has neither maps nor sets: each becomes an object with one of these keys. An object that has such a key itself is marked as well. */
const MAP = "$map";
const SET = "$set";
const OBJECT = "$object";

function encode(value: unknown): unknown {
  if (value instanceof Map) return { [MAP]: [...value].map(encode) };
  if (value instanceof Set) return { [SET]: [...value].map(encode) };
  if (Array.isArray(value)) return value.map(encode);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).map(([key, one]) => [key, encode(one)] as const);
  const isOdd = entries.some(([key]) => key === MAP || key === SET || key === OBJECT);
  return isOdd ? { [OBJECT]: entries } : Object.fromEntries(entries);
}

function decode(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(decode);
  if (typeof value !== "object" || value === null) return value;
  const [[key, content] = ["", null]] = Object.entries(value);
  if (key === MAP)
    return new Map((content as [unknown, unknown][]).map(([one, other]) => [decode(one), decode(other)]));
  if (key === SET) return new Set((content as unknown[]).map(decode));
  if (key === OBJECT)
    return Object.fromEntries((content as [string, unknown][]).map(([name, one]) => [name, decode(one)]));
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, decode(one)]));
}
