/** What people and programs read when a run of the three products meets a fault, and when it meets none. */
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { finishedNotices } from "../../controller/api/notifications/notices.ts";
import { summaryLines } from "../../controller/cli/output/plan/plan-summary.ts";
import { summarizeRun } from "../../controller/cluster/run/earlier/summarize-run.ts";
import { openDesk } from "../controller/cluster/run/attended/desk.ts";
import { Fleet } from "../simulation/cases/fleet.ts";
import { type Hosts, listRows, type Row, TABLES, type Table } from "../simulation/choices/rows.ts";
import { AtscaleHosts } from "../simulation/products/atscale.ts";
import { loadBundled } from "../simulation/products/model.ts";
import type { SingleStoreHosts } from "../simulation/products/singlestore.ts";
import { createTemporaryFolder } from "../support/temporary-folder.ts";
import { openCli } from "./drain/virtual-cli.ts";

const SLOW = { timeout: 120_000 };
const LONG = { tags: ["long"], timeout: 1_200_000 };

async function begin(product: keyof typeof TABLES, fault: string, line: string) {
  const desk = await openDesk(product);
  if (fault) desk.fleet.hosts.fault(fault);
  const type = async (command: string) => {
    await desk.muster(command);
    await desk.fleet.settled();
  };
  await type(`${line} --yes --detach`);
  const read = async (command: string) => JSON.parse((await desk.muster(`${command} -o json`)).out);
  return { ...desk, type, read };
}

test("a stop that leaves a node running is done, but not safe to power off", SLOW, async () => {
  const { fleet, type, read, exits } = await begin("atscale", "q1:stop-fails", "stop db");
  await type("skip db q1 --reason stuck");
  const result = { state: "done", unverified: ["q1"], safeToPowerOff: false };
  expect([await read("why db.1"), (await read("runs db")).runs[0]]).toMatchObject([result, result]);
  expect(finishedNotices([summarizeRun(fleet.run)], 0)).toMatchObject([
    { severity: "warning", unverified: ["q1"], safeToPowerOff: false },
  ]);
  await exits(0, "watch db.1");
  expect(await exits(1, "status --check")).toContain("q1 still runs after the stop db.1");

  fleet.hosts.fault("q1:stop-fails", false);
  expect(await read("stop --all --yes")).toMatchObject({ unverified: [], safeToPowerOff: true });
});

test("a plan says that a node which it leaves out is up, and its question repeats the outage", SLOW, async () => {
  const { fleet, session } = await openDesk("atscale");
  await fleet.plan("stop");
  const plan = await session.call("MakePlan", {
    cluster: "db",
    verb: "stop",
    options: { without: ["q1"], step: true },
  });
  expect(summaryLines(plan, { width: 300, colour: false }).join()).toMatch(/every query fails.*q1 is UP/);
});

test("a leaf that hangs does not make its neighbour look failed", SLOW, async () => {
  const { exits, type, fleet } = await begin("singlestore", "l1:stop-hangs", "stop db");
  expect(await exits(0, "why db")).toMatch(/Leaves.*\(1\/2/);
  await exits(0, "abort db");
  fleet.hosts.fault("l1:stop-hangs", false);
  await type("status");
  expect(fleet.sentence).toMatch(/^Aborted: the command is still running on l1 /);
});

test(
  "a verdict begins with the node that failed and its error, and the status does not call it stopped",
  SLOW,
  async () => {
    const { fleet, type, exits } = await begin("ocient", "f2:start-fails", "restart db --graceful");
    await fleet.pass(120_000);
    await type("abort db");
    expect(fleet.sentence).toMatch(/^Aborted: f2 needs help: .*metadata store.*Nodes: .*f1[\w, ]* ready/);
    expect(await exits(0, "status db")).toMatch(/f2 +foundation +failed /);
  },
);

test("an Ocient node with a failed role is not ready", SLOW, async () => {
  const { fleet } = await begin("ocient", "f1:role-fails", "roll db");
  expect(fleet.sentence).toMatch(/^Paused: f1 .*lists failed roles: vm/);
});

test(
  "a graceful stop that cannot see all queries says in its plan that it will pause, and counts right",
  SLOW,
  async () => {
    const { fleet } = await begin("ocient", "*:queries-hidden", "stop db --graceful");
    expect(fleet.run.plan.notes.join()).toContain("WILL PAUSE at the parity width");
    expect(fleet.run.status).toMatchObject({
      rule: "parity-kept",
      reason: expect.stringContaining("stopping f2 leaves 0 of 2"),
    });
  },
);

test("a refused login is one refusal that names the file, needs a person, and stays in a report", SLOW, async () => {
  const { fleet, exits } = await openDesk("singlestore");
  (fleet.hosts as SingleStoreHosts).setFault("m1", "sql-denied", true);
  const screen = await exits(3, "plan stop db");
  expect(screen).toMatch(/REFUSED by 1 rule.*singlestore.password on m1/s);
  // In the node's state, and in the refusal.
  expect(screen.match(/access denied/g), screen).toHaveLength(2);
  expect(await exits(1, "status --check")).toContain("Muster cannot log in to m1");
  const report = `${createTemporaryFolder()}/report`;
  await exits(0, `capture db --anonymize --to ${report}`);
  expect(await exits(3, `plan stop --capture ${report}`)).toMatch(/REFUSED by 1 rule.*cannot log in.*access denied/s);
});

test("a stepwise roll asks once for each node, and shows the commands of its turn", SLOW, async () => {
  const { fleet, type, exits } = await begin("singlestore", "", "roll db --step");
  expect(await exits(0, "why db")).toMatch(/DETACH LEAF.*stop-node.*start-node.*ATTACH LEAF.*REBALANCE PARTITIONS/s);
  for (const _ of fleet.cluster.nodes) await type("resume db");
  expect(fleet.run).toMatchObject({ status: { how: "done" }, pauses: 4 });
});

/** `rows`: those of one fault. */
async function strike({ definition, text, build }: Table, rows: readonly Row[], isStopped: boolean) {
  const fleet = new Fleet<Hosts>(loadBundled(definition.product), text, build);
  const { muster } = await openCli(fleet);
  if (isStopped) await fleet.start("stop").then(() => fleet.settled());
  for (const [node, fault] of new Map(rows.map((row) => [row.node, row.fault])))
    if (fault === "dead-host") fleet.host(node).switchOff();
    else fleet.hosts.fault(`${node}:${fault}`);
  await fleet.pass(30_000);
  return { fleet, muster };
}

describe.each(Object.entries(TABLES))("%s", (product, table) => {
  test("the report of each fault that refuses a plan is refused by the same rules", LONG, async () => {
    const report = `${createTemporaryFolder()}/report`;
    let compared = 0;
    const faults = Map.groupBy(listRows(table), ({ fault }) => fault);
    for (const [fault, rows] of faults)
      for (const verbs of [["stop", "restart", "roll"], ["start"]]) {
        const { fleet, muster } = await strike(table, rows, verbs.includes("start"));
        writeFileSync(report, "");
        for (const verb of verbs) {
          const live = (await fleet.plan(verb)).refused.map(({ rule }) => rule);
          if (live.every((rule) => rule === "no-procedure")) continue;
          if (readFileSync(report).length === 0) await muster(`capture db --anonymize --to ${report}`);
          const { out } = await muster(`plan ${verb} --capture ${report} -o json`);
          const offline = JSON.parse(out).refused?.map(({ rule }: { rule: string }) => rule) ?? out;
          expect.soft(String(offline), `${verb} with ${fault}`).toEqual(String(live));
          compared += 1;
        }
      }
    console.log(`${product}: ${faults.size} faults, ${compared} refused plans`);
    expect(compared).toBeGreaterThan(5);
  });

  const examples = globSync("docs/examples/**/*.yaml").filter((file) =>
    readFileSync(file, "utf8").includes(`product: ${product}`),
  );
  test.for(examples)("no procedure of %s pauses on a healthy cluster", LONG, async (file) => {
    const text = readFileSync(file, "utf8").replace(/^needs:.*/m, "");
    const fleet = new Fleet<Hosts>(loadBundled(product), text, (site) => {
      const leader = site.cluster.nodes.find(({ roles }) => roles.includes("engine"))?.name;
      return leader ? new AtscaleHosts(site, { seed: 1, leader, start: "up" }) : table.build(site);
    });
    const { muster } = await openCli(fleet);
    const own = {
      ocient: [
        "restart db --graceful",
        "stop db --graceful",
        "start db",
        `quiesce db ${fleet.cluster.nodes.at(-1)?.name}`,
      ],
      singlestore: ["roll db --by-group"],
    }[product];
    for (const line of ["stop db", "start db", "restart db", "roll db", ...(own ?? [])]) {
      const { exit, out, err } = await muster(`${line.replace("db", fleet.cluster.name)} --yes --detach`);
      // AtScale has no roll, and the small examples have no node to spare.
      if (exit === 3 && /^(roll|quiesce)/.test(line) && (product === "atscale" || file.includes("fleet"))) continue;
      expect(exit, line + out + err).toBe(130);
      const { status, pauses } = await fleet.settled();
      expect({ status, pauses }, `${line}: ${fleet.sentence}`).toMatchObject({ status: { how: "done" }, pauses: 0 });
    }
    expect(fleet.hosts.harms).toEqual([]);
  });
});
