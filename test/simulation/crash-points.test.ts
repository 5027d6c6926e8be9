/**
 * Counts every external call during a complete restart, and kills the calling process at it. `MUSTER_CRASH_POINTS=all` tests every call,
 * before and after its effect; by default, the middle call of each kind and sort of process. Between the ledger's record of
 * a command and its unit, nobody knows whether it ran: there the run pauses, and a person's `retry` must finish it.
 */
import { describe, expect, test } from "vitest";
import { crashEverywhere, runOnce, sortOf } from "./crash-points.ts";

import { loadProduct, PRODUCTS } from "./products/all.ts";

/** The kinds of calls in a run of any product. A new kind must be added here, so that it is tested too. */
const KINDS = [
  ...["agent: bus.beat", "agent: bus.publish", "agent: disk.overwrite", "agent: disk.rename", "agent: disk.syncFolder"],
  ...["agent: disk.create", "agent: disk.makeFolder", "agent: disk.freeBytes", "agent: disk.unlink"],
  ...["agent: probe.roll-call", "agent: probe.run"],
  ...["agent: units.release", "agent: units.startTransient", "agent: units.state"],
  ...["controller: agent.CloseRun", "controller: agent.Execute", "controller: agent.Look"],
  ...["controller: bus.create", "controller: bus.last", "controller: bus.put"],
  ...["controller: bus.readAll", "controller: files.append"],
];
/** Only for a command that outlasts the wait of Execute. */
const WATCH = "controller: agent.Watch";
const CHECKS = ["agent: probe.errors", "agent: probe.needs", "agent: probe.replaced"];
/** Additional ones of single products. */
const BESIDES: Readonly<Record<string, readonly string[]>> = {
  atscale: [
    WATCH,
    ...CHECKS,
    "agent: probe.file",
    "agent: probe.http",
    "agent: probe.inspect",
    "agent: probe.owned",
    "agent: probe.processes",
    "agent: probe.sql",
    "agent: probe.tcp",
  ],
  ocient: [WATCH, ...CHECKS, "agent: probe.http", "agent: probe.lines", "agent: probe.processes", "agent: probe.tcp"],
  singlestore: [WATCH, ...CHECKS, "agent: probe.lines", "agent: probe.processes", "agent: probe.sql"],
};

/** Their restarts take several times as long as the others'. */
const SLOW = ["atscale", "ocient", "singlestore"];
const all = process.env.MUSTER_CRASH_POINTS === "all";
/** The other products share etcd's model and kinds of calls. test/long/simulation.test.ts crashes each of them. */
const names = all ? PRODUCTS : [...Object.keys(BESIDES), "etcd"];

describe.each(await Promise.all(names.map(loadProduct)))("a whole restart of $name", (product) => {
  test("makes only the kinds of external calls that are listed here", async () => {
    const { points, ended, faults } = await runOnce(product, null);
    expect(ended).toBe("done");
    expect(faults).toEqual([]);
    expect([...new Set(points.map(sortOf))].toSorted()).toEqual(
      [...KINDS, ...(BESIDES[product.name] ?? [])].toSorted(),
    );
  });

  const options = { timeout: 3_600_000, tags: SLOW.includes(product.name) ? ["long"] : [] };
  test("finishes, whatever call its process dies at, before or after the effect", options, async () => {
    expect(await crashEverywhere(product, (calls) => calls.filter((_, i) => all || i === calls.length >> 1))).toEqual(
      [],
    );
  });
});
