/** `--parallel` in an outage, judged by what the simulated hosts did and by their record of harm. */

import { expect, onTestFinished, test } from "vitest";
import { readAdvice } from "../../simulation/advised-person.ts";
import { singlestoreScene } from "../../simulation/cases/scenes.ts";
import { recoverSite } from "../../simulation/histories/history-desk.ts";
import { countAtOnce, judgeOutage } from "../../simulation/outages/judge-outage.ts";
import {
  BOOT_MS,
  type OutageSetup,
  type OutageSite,
  openOutageSite,
  PATCH_MS,
  type Span,
} from "../../simulation/outages/outage-site.ts";
import { attachSite, openSharedSite } from "../unfinished/site.ts";

/** The simulated controller has the name of SingleStore's master, m1, so that host goes alone. */
const PATCH = "patch db --outage db --reboot always";

async function openSite(setup: OutageSetup): Promise<OutageSite> {
  const site = await openOutageSite(setup);
  onTestFinished(() => expect([...site.stage.world.harms, ...site.stage.witness.faults]).toEqual([]));
  return site;
}

const listSpans = ({ spans }: OutageSite, action: string) => spans.filter((one) => one.action === action);
const listHosts = (site: OutageSite, action: string): string[] => listSpans(site, action).map(({ host }) => host);

async function expectFinished(site: OutageSite): Promise<void> {
  await site.pass(BOOT_MS);
  await site.exits(0, "status db --check");
  expect(site.listRunning()).toEqual(site.nodes);
}

test("with --parallel 1 hosts and tasks go one by one, and the plan of a restart says what the flag would save", async () => {
  const site = await openSite({ product: "atscale" });
  await site.carryOut(`${PATCH} --while-down change --parallel 1`);
  expect([site.spans.length, countAtOnce(site.spans)]).toEqual([12, 1]);
  await expectFinished(site);
  expect(await site.exits(0, "plan restart db --while-down change")).toMatch(
    /once instead of 4 times, and be about 3 min[^,.]* shorter/,
  );
});

test.for([
  ["", 3],
  [" --no-canary", 4],
] as const)("the hosts of an outage that are patched together by default%s", async ([flags, together]) => {
  const site = await openSite({ product: "atscale" });
  await site.carryOut(`${PATCH}${flags}`);
  expect(["patch", "reboot"].map((action) => countAtOnce(listSpans(site, action)))).toEqual([together, together]);
  await expectFinished(site);
});

test("three patches of 20 s keep etcd down for under 30 s", async () => {
  const site = await openSharedSite();
  const atMs: number[] = [];
  site.world.onCommand = () => atMs.push(site.stage.clock.nowMs);
  await site.carryOut("patch keys --outage keys,db --reboot never --parallel 3");
  expect(site.world.patched.toSorted()).toEqual(["a", "b", "c"]);
  const lastStop = site.commands().findLastIndex((one) => one.endsWith(" stop"));
  expect((atMs[lastStop + 4] ?? Infinity) - (atMs[lastStop] ?? 0)).toBeLessThan(30_000);
});

test.for(["atscale", "ocient", "singlestore"] as const)(
  "%s is patched at once, and reboots in order if its nodes start at boot and cannot be held",
  async (product) => {
    const outage = { product, startsAtBoot: true, cannotHold: true, parallel: 10 };
    const site = await openSite(outage);
    await site.carryOut(`${PATCH} --parallel 10`);
    expect(countAtOnce(listSpans(site, "patch"))).toBe({ atscale: 4, ocient: 8, singlestore: 3 }[product]);
    expect(countAtOnce(listSpans(site, "reboot"))).toBe({ atscale: 1, ocient: 5, singlestore: 2 }[product]);
    expect(judgeOutage(site.spans, outage)).toEqual([]);
    await expectFinished(site);
  },
);

test.for([
  { cannotHold: false, flags: "", together: 4 },
  { cannotHold: true, flags: "", together: 1 },
  { cannotHold: true, flags: " --override reboot-order", together: 4 },
])("AtScale reboots together if no boot entry is found, or on a person's word: %o", async (row) => {
  const site = await openSite({ product: "atscale", cannotHold: row.cannotHold });
  await site.carryOut(`${PATCH} --parallel 4${row.flags}`);
  expect(countAtOnce(listSpans(site, "reboot"))).toBe(row.together);
  await expectFinished(site);
});

test("no further host reboots while a node is unseen after its reboot", async () => {
  const site = await openSite({ product: "atscale" });
  const isBack = () => listSpans(site, "reboot").some(({ host, hasSucceeded }) => host === "c1" && hasSucceeded);
  site.simulation.fate = (host, kind) => (host === "c1" && kind === "look" && isBack() ? "lost" : "through");
  await site.begin(`${PATCH} --parallel 2`);
  await site.until(isBack);
  await site.pass(5 * BOOT_MS);
  expect(listHosts(site, "reboot").toSorted()).toEqual(["c1", "e1"]);
  expect(await site.exits(0, "why db")).toMatch(/unknown\s+whether\s+c1\s+started\s+at\s+boot/);
  site.simulation.fate = () => "through";
  await site.settle();
  expect(listHosts(site, "reboot").toSorted()).toEqual(site.nodes.toSorted());
  await expectFinished(site);
});

test("a canary goes first with its reboot, Muster's own host alone, and no more than asked at once", async () => {
  const outage = { product: "ocient", startsAtBoot: true, ownHost: "a3", parallel: 3, hasCanary: true } as const;
  const site = await openSite(outage);
  await site.carryOut(`${PATCH} --parallel 3 --canary`);
  expect(site.spans.slice(0, 2).map(({ host, action }) => `${action} ${host}`)).toEqual(["patch a1", "reboot a1"]);
  expect([countAtOnce(site.spans), ...judgeOutage(site.spans, outage)]).toEqual([3]);
  await expectFinished(site);
});

test("if the canary is skipped, the next host goes alone", async () => {
  const site = await openSite({ product: "singlestore" });
  const { perform } = site.work;
  site.work.perform = async (host) => (await perform(host)) + Number(host === "l1");
  await site.carryOut(`${PATCH} --parallel 4 --canary`);
  expect(listHosts(site, "patch")).toEqual(["l1"]);
  await site.exits(0, "skip order.1 l1 --reason broken");
  await site.settle();
  expect(judgeOutage(site.spans, { product: "singlestore", parallel: 4, hasCanary: true })).toEqual([]);
  expect(listHosts(site, "reboot").toSorted()).toEqual(["c1", "l2", "m1"]);
});

test("a failed patch lets the running ones end, begins no other and reboots no host; a resume repeats only that one", async () => {
  const site = await openSite({ product: "ocient" });
  const { perform } = site.work;
  site.work.perform = async (host) => (site.spans.length <= 3 && host === "a2" ? 1 : await perform(host));
  await site.carryOut(`${PATCH} --parallel 3`);
  await site.pass(2 * PATCH_MS);
  expect(site.spans.map(({ host, hasSucceeded }) => `${host} ${hasSucceeded}`).toSorted()).toEqual([
    "a1 true",
    "a2 false",
    "a3 true",
  ]);
  expect((await recoverSite(site)).findings).toEqual([]);
  expect(listHosts(site, "patch").toSorted()).toEqual([...site.nodes, "a2"].toSorted());
  await expectFinished(site);
});

test.for(["", " --parallel 4"])(
  "a resume between two reboots stops no node that the next host must follow:%s",
  async (flag) => {
    const site = await openSite({ product: "atscale", startsAtBoot: true, cannotHold: true });
    await site.begin(`${PATCH}${flag}`);
    await site.until(() => listHosts(site, "reboot").includes("e1"));
    await site.exits(0, "abort db");
    await site.pass(3 * BOOT_MS);
    expect(await site.exits(0, "resume db --yes")).toContain("this patch continues the outage of db");
    expect(site.commands().filter((one) => !one.startsWith("host"))).toEqual([
      "q1 stop",
      "e2 stop",
      "e1 stop",
      "c1 stop",
    ]);
    expect(listHosts(site, "reboot")).toEqual(["c1", "e1", "e2", "q1"]);
    await expectFinished(site);
  },
);

test("nodes that the packages have started are stopped again once, before any reboot", async () => {
  const site = await openSharedSite();
  for (const host of ["a", "b", "c"]) site.world.startsAtPatch.add(host);
  await site.carryOut("patch keys --outage keys,db --reboot always --parallel 3");
  expect(await site.exits(0, "watch order.1")).toContain("3 of 3 hosts patched, 3 rebooted");
  expect(site.ran.filter((one) => one === "stop keys-a")).toHaveLength(2);
  expect(site.stage.witness.faults).toEqual([]);
});

test("hosts that also carry a cluster that keeps serving go one by one", async () => {
  const site = await openSharedSite();
  await site.carryOut("patch db --outage db --reboot always --parallel 3");
  expect(await site.exits(0, "watch order.1")).toContain("3 of 3 hosts patched, 3 rebooted");
  expect(site.ran.filter((one) => /^st\w+ keys-/.test(one)).join()).toMatch(/^(stop keys-(.),start keys-\2,?){3}$/);
});

test("a stop with a deadline pauses the patch, and no host reboots afterwards", async () => {
  const site = await openSite({ product: "atscale" });
  await site.begin(`${PATCH} --parallel 2`);
  await site.until(() => site.spans.length === 2);
  expect(await site.exits(0, "stop db --within 30s --yes")).toContain("order.1 is still at work on c1, e1");
  await site.pass(3 * (PATCH_MS + BOOT_MS));
  expect(site.spans.map(({ action, hasSucceeded }) => `${action} ${hasSucceeded}`)).toEqual([
    "patch true",
    "patch true",
  ]);
  expect(site.listRunning()).toEqual([]);
});

test("the tasks of a restart run on so many hosts at once, also after an abort", async () => {
  const site = await openSite({ product: "ocient" });
  const line = "restart db --while-down change --parallel 3";
  const { phases } = JSON.parse(await site.exits(0, `plan ${line} -o json`));
  expect(phases).toContainEqual(expect.objectContaining({ action: "task.change", mode: "parallel", atOnce: 3 }));
  expect(await site.exits(0, `plan ${line}`)).toMatch(
    /on up to 3 hosts at once.*run +muster restart [^\n]*--parallel 3/s,
  );
  await site.begin(line);
  await site.until(() => site.spans.length === 3);
  await site.exits(0, "abort db");
  await site.settle();
  await site.carryOut("resume db");
  expect([site.spans.slice(0, 3), site.spans.slice(3)].map(countAtOnce)).toEqual([3, 3]);
  expect(site.tasks.begun.toSorted()).toEqual(site.nodes.map((node) => `${node} task.change down`).toSorted());
  await expectFinished(site);
});

test.for([PATCH, "restart db --while-down change"])(
  "the second plan knows the time of: %s --parallel 3",
  async (line) => {
    const site = await openSite({ product: "ocient", startsAtBoot: true });
    await site.carryOut(`${line} --parallel 3`);
    await site.pass(BOOT_MS);
    const { estimate } = JSON.parse(await site.exits(0, `plan ${line} --parallel 3 -o json`));
    const beganMs = site.stage.clock.nowMs;
    await site.carryOut(`${line} --parallel 3`);
    expect(Math.abs(estimate.totalMs / (site.stage.clock.nowMs - beganMs) - 1)).toBeLessThan(0.2);
  },
);

test("after a blackout the pause names every interrupted task, and their retries run at once", async () => {
  const site = await openSite({ product: "atscale" });
  await site.begin("restart db --while-down change --parallel 4");
  await site.until(() => site.spans.length === 4);
  await site.cutPower(site.nodes, 2 * PATCH_MS);
  await site.exits(0, "retry db c1");
  await site.settle();
  expect((await site.muster("why db")).out).toMatch(
    /was not seen to succeed on e1: .*Nor has it succeeded on e2, q1: retry or skip each/,
  );
  for (const node of ["e1", "e2", "q1"]) await site.exits(0, `retry db ${node}`).then(site.settle);
  expect([site.spans.length, countAtOnce(site.spans.slice(4))]).toEqual([8, 4]);
  await expectFinished(site);
});

test("where no canary can restart, its task still goes first", async () => {
  const site = await openSite({ product: "atscale" });
  await site.carryOut("restart db --while-down change --parallel 4 --canary");
  expect([site.spans.slice(0, 2), site.spans].map(countAtOnce)).toEqual([1, 3]);
});

test("nodes that their tasks have started are stopped again when the other tasks have ended", async () => {
  const site = await openSite({ product: "singlestore" });
  const { perform } = site.work;
  const { phases } = await site.session.call("MakePlan", { cluster: "db", verb: "restart" });
  const starts = phases.find(({ action }) => action === "start-node")?.does ?? [];
  site.work.perform = (node) => {
    const start = starts.find((one) => one.node === node);
    return start ? site.world.run(node, "start-node", start.argv) : perform(node);
  };
  await site.carryOut("restart db --while-down change --parallel 4");
  expect(site.spans.map(({ hasSucceeded }) => hasSucceeded)).toEqual([true, true, true, true]);
  for (const leaf of ["l1", "l2"]) {
    expect(readAdvice((await site.muster("why db")).out)).toBe(`retry db.1 ${leaf}`);
    await site.exits(0, `retry db.1 ${leaf}`);
    await site.settle();
  }
  expect(site.spans).toHaveLength(4);
  await expectFinished(site);
});

test("the flag is refused or reported where it has no effect", async () => {
  const site = await openSite({ product: "singlestore" });
  expect(await site.exits(0, "plan restart db --parallel 2")).toContain("no effect on a restart without a task");
  expect(await site.exits(2, "plan roll db --parallel 2")).toContain("--parallel is for patch and restart");
});

test("two nodes of one host do not run their tasks at once", async () => {
  const text = `cluster: db
product: singlestore
nodes:
  m: { roles: [master-aggregator] }
  l1: { roles: [leaf], host: h, id: "${"A1".repeat(20)}", port: 3307 }
  l2: { roles: [leaf], host: h, id: "${"A2".repeat(20)}", port: 3308 }
`;
  const site = await attachSite(singlestoreScene({ text }).fleet, { change: {} });
  const spans: Span[] = [];
  site.tasks.perform = async (host) => {
    const fromMs = site.stage.clock.nowMs;
    spans.push({ host, action: "task", fromMs, toMs: fromMs + PATCH_MS, hasSucceeded: true });
    await site.stage.clock.sleep(PATCH_MS);
  };
  await site.carryOut("restart db --while-down change --parallel 3");
  expect([spans.length, countAtOnce(spans), countAtOnce(spans.filter(({ host }) => host !== "m"))]).toEqual([3, 2, 1]);
  expect(site.listRunning()).toHaveLength(3);
});
