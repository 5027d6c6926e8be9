/** `npm run bench -- journal`: what it costs that NATS syncs every write, and how long a restore takes. The two settings take turns, so that both meet the same load. */

import { deepStrictEqual } from "node:assert";
import { openJournal } from "../../controller/journal/journal.ts";
import { compareCopy } from "../../controller/journal/repair/compare-copy.ts";
import { retryWhileUnavailable } from "../../controller/journal/retry-while-unavailable.ts";
import { silentLogger } from "../../shared/log.ts";
import { agentSubject, CONTROLLER_HEARTBEAT } from "../../shared/subjects.ts";
import { writeJournalFiles } from "../support/long-history.ts";
import { createNatsHosts, type NatsHosts } from "../support/nats-hosts.ts";

const ROUNDS = { event: 101, reports: 5 };
const REPORTS = 2_000;
const signal = AbortSignal.timeout(600_000);

async function prepareWork(hosts: NatsHosts, replicas: 1 | 3) {
  await hosts.start();
  const bus = await hosts.connect();
  const journal = await openJournal({ bus, directory: hosts.dir, replicas, log: silentLogger(), signal });
  await journal.begin(1);
  return {
    close: () => journal.close(),
    event: (n: number) => journal.append("shop.1", n, { type: "step", text: "x".repeat(300) }),
    /** Until the leader's heartbeat behind them is stored. */
    reports: () => {
      for (let i = 0; i < REPORTS; i += 1) bus.publish(agentSubject(`h${i}`), Buffer.alloc(1000));
      return retryWhileUnavailable(() => bus.put(CONTROLLER_HEARTBEAT, Buffer.from("beat")), { signal });
    },
  };
}

console.log("| servers | median of | synced every 2 min | always | ratio |\n|---|---|---|---|---|");
for (const count of [1, 3] as const) {
  await using lazy = await createNatsHosts(count, { setting: 'sync_interval: "2m"' });
  await using syncing = await createNatsHosts(count);
  const sides = await Promise.all([prepareWork(lazy, count), prepareWork(syncing, count)]);
  for (const work of ["event", "reports"] as const) {
    const times = sides.map((): number[] => []);
    for (let n = 1; n <= ROUNDS[work]; n += 1)
      for (const [i, side] of sides.entries()) {
        const began = performance.now();
        await side[work](n);
        times[i]?.push(performance.now() - began);
      }
    const [before = 0, after = 0] = times.map((all) => all.toSorted((a, b) => a - b)[all.length >> 1]);
    const what = work === "event" ? "one event" : `${REPORTS} reports`;
    console.log(
      `| ${count} | ${what} | ${before.toFixed(1)} ms | ${after.toFixed(1)} ms | ${(after / before).toFixed(1)} |`,
    );
  }
  await Promise.all(sides.map((side) => side.close()));
}

console.log("\n| servers | events | restored and verified in | against one by one |\n|---|---|---|---|");
for (const count of [1, 3] as const) {
  const singleMs = (await timeRestore(count, 500, false)) / 500;
  for (const events of [10_000, 100_000]) {
    const ms = await timeRestore(count, events, true);
    console.log(
      `| ${count} | ${events} | ${(ms / 1000).toFixed(1)} s | ${((singleMs * events) / ms).toFixed(0)} times as fast |`,
    );
  }
}

async function timeRestore(replicas: 1 | 3, events: number, takesBatches: boolean): Promise<number> {
  await using hosts = await createNatsHosts(replicas);
  await hosts.start();
  const bus = await hosts.connect();
  if (!takesBatches) bus.createAll = async () => false;
  const files = await writeJournalFiles(hosts.dir, events);
  const journal = await openJournal({ bus, directory: hosts.dir, replicas, log: silentLogger(), signal });
  const began = performance.now();
  await journal.begin(2);
  deepStrictEqual(await compareCopy({ bus, ...files, signal }), { behind: [], ahead: [], gaps: [] });
  return performance.now() - began;
}
