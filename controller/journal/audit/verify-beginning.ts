/** Compares the end of a run's log with the hash that the cluster's next run names in its first event. The same for orders. Pure. */
import { logBefore, numberOf } from "../chain.ts";
import { type Finding, isChained, type Link } from "./chained-log.ts";

/** `log`: the later one. */
export function verifyBeginning(log: string, logs: ReadonlyMap<string, readonly Link[]>): Finding[] {
  const first = logs.get(log)?.[0];
  if (first?.n !== 1 || !first.isEvent) return [];
  const name = logBefore(log, first);
  if (name === null)
    return first.after === null ? [] : [{ log, n: 1, says: "is not the first one: it names an event before it" }];
  const before = logs.get(name);
  // That one is missing, which is found elsewhere.
  if (!before) return [];
  if (first.after === null) {
    // A log without its beginning has no end to name; that loss is reported elsewhere.
    if (!isChained(before) || before[0]?.n !== 1) return [];
    return [
      { log, n: 1, says: `does not name the end of ${name}: an older version of Muster wrote it, or it was changed` },
    ];
  }
  const named = before.findIndex(({ hash }) => hash === first.after);
  if (named < 0) return [{ log: name, n: null, says: `its end was changed or cut: ${log} began after another event` }];
  const added = before[named + 1];
  // Orders may be open at the same time; a cluster has one run at a time.
  if (!added || numberOf(log).series === "order") return [];
  return [{ log: name, n: added.n, says: `was added after ${log} had begun` }];
}
