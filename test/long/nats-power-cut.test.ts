/** All NATS servers lose power at once, and with it different parts of what they had not synced. Real servers and their real files. */
import { randomInt } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, onTestFailed, onTestFinished, test, vi } from "vitest";
import { readJournalFolder } from "../../controller/journal/audit/journal-folder.ts";
import { ensureStreams, JOURNAL_STREAM } from "../../controller/journal/streams.ts";
import type { Bus } from "../../shared/bus/bus.ts";
import { ALL_JOURNAL, agentSubject, CONTROLLER_HEARTBEAT, journalSubject } from "../../shared/subjects.ts";
import { PATIENTLY, PRODUCT, TestFleet } from "../security/fleet.ts";
import { createNatsHosts, type NatsHosts } from "../support/nats-hosts.ts";

const canTrace = !(await execa("strace", ["true"], { reject: false })).failed;
const traced = test.skipIf(!canTrace);
const LIMIT = { timeout: 600_000 };
const STOP = `echo "$2" >>"$1/stops"
while [ -d "$1" ] && [ ! -e "$1/go-$2" ]; do sleep 0.2; done
rm "$1/$2"`;

traced.each([3, 1] as const)(
  "%i servers keep every acknowledged write through three power cuts",
  LIMIT,
  async (count) => {
    await using hosts = await createNatsHosts(count, { traced: true });
    await hosts.start();
    const bus = await hosts.connect();
    const acknowledged: string[] = [];
    for (let cut = 1; cut <= 3; cut += 1) {
      await vi.waitFor(() => ensureStreams(bus, count), PATIENTLY);
      await vi.waitFor(() => bus.put(CONTROLLER_HEARTBEAT, Buffer.from("beat")), PATIENTLY);
      acknowledged.push(...(await cutWhileWriting(hosts, bus, cut)));
      // After the last cut, only a majority returns.
      await Promise.all(hosts.all.slice(0, cut === 3 ? 2 : 3).map((host) => host.start()));
      expect(await listLost(bus, acknowledged)).toEqual([]);
    }
  },
);

traced("a site's own sync_interval is kept, and then the same cut loses acknowledged writes", LIMIT, async () => {
  await using hosts = await createNatsHosts(1, { traced: true, setting: 'sync_interval: "1h"' });
  await hosts.start();
  const bus = await hosts.connect();
  await vi.waitFor(() => ensureStreams(bus, 1), PATIENTLY);
  const acknowledged = await cutWhileWriting(hosts, bus, 1);
  await hosts.start();
  await vi.waitFor(() => ensureStreams(bus, 1), PATIENTLY);
  expect(await listLost(bus, acknowledged)).toEqual(acknowledged);
});

traced.each([3, 1] as const)("%i servers do not sync each report of an agent", LIMIT, async (count) => {
  await using hosts = await createNatsHosts(count, { traced: true });
  await hosts.start();
  const bus = await hosts.connect();
  await vi.waitFor(() => ensureStreams(bus, count), PATIENTLY);
  for (let i = 0; i < 1000; i += 1) bus.publish(agentSubject(`h${i}`), Buffer.from("report"));
  await vi.waitFor(() => bus.put(CONTROLLER_HEARTBEAT, Buffer.from("beat")), PATIENTLY);
  for (const host of hosts.all) expect(host.readCalls().match(/sync\(/g)?.length).toBeLessThan(250);
});

traced("a run loses no event and repeats no command, whichever controller leads after a power cut", LIMIT, async () => {
  // Twice one without any file, then one whose files are behind, then the same one again.
  const leaders = ["c2", "c3", "c1", "c1"];
  const nodes = leaders.map((_, i) => `n${i}`);
  await using hosts = await createNatsHosts(3, { traced: true });
  const fleet = await createFleet(nodes);
  const nats = { servers: hosts.urls, tls: false };
  const lead = (name: string) => fleet.startController(name, { config: { nats: { ...nats, replicas: 3 } } });
  const readStops = () => readFileSync(join(fleet.dir, "world/stops"), "utf8").trim().split("\n");
  await hosts.start();
  await Promise.all([lead("c1"), fleet.startAgent("h1", { config: { nats } })]);
  const [bus, root] = [await hosts.connect(), fleet.root()];
  const request = { cluster: "shop", verb: "stop", who: "test", reason: "test" };
  await vi.waitFor(async () => expect((await root.call("StartRun", request)).run).not.toBeNull(), PATIENTLY);

  let leader = "c1";
  for (const [i, next] of leaders.entries()) {
    await vi.waitFor(() => expect(readStops()).toEqual(nodes.slice(0, i + 1)), PATIENTLY);
    await Promise.all([fleet.stop(leader), cutPower(hosts)]);
    // An event is filed only after NATS has acknowledged it.
    const { events } = readJournalFolder(fleet.stateOf(leader));
    const acknowledged = events.map(({ log, n, body }) => `${journalSubject(log, n)} ${body}`);
    expect(acknowledged.filter((event) => event.includes('"command-issued"'))).toHaveLength(i + 1);
    await Promise.all([hosts.start(), lead(next)]);
    leader = next;
    expect(await listLost(bus, acknowledged)).toEqual([]);
    writeFileSync(join(fleet.dir, `world/go-${nodes[i]}`), "");
  }
  await vi.waitFor(async () => expect((await root.call("GetRun", { run: "shop.1" })).state).toBe("done"), PATIENTLY);
  expect(readStops()).toEqual(nodes);
});

/** Its nodes stop one after another, each when the test lets it. */
async function createFleet(names: readonly string[]): Promise<TestFleet> {
  const fleet = await TestFleet.create(["h1"]);
  onTestFinished(() => fleet.remove());
  for (const name of ["c2", "c3"]) await fleet.enrol("controller", name);
  const at = (path: string) => join(fleet.dir, path);
  const product = PRODUCT.replace(/\[rm,.*\]/, `[sh, ${at("stop.sh")}, "{root}", "{node}"]`);
  const nodes = Object.fromEntries(names.map((name) => [name, { id: name, host: "h1", roles: ["main"] }]));
  const cluster = { cluster: "shop", product: "door", nodes, options: { root: at("world") } };
  writeFileSync(at("stop.sh"), STOP);
  writeFileSync(at("products/door/product.yaml"), product.replace("within: 1m", "mode: serial, within: 10m"));
  writeFileSync(at("clusters/shop.yaml"), JSON.stringify(cluster));
  for (const name of names) writeFileSync(at(`world/${name}`), "");
  return fleet;
}

/** Returns the acknowledged messages. */
async function cutWhileWriting(hosts: NatsHosts, bus: Bus, run: number): Promise<string[]> {
  const acknowledged: string[] = [];
  let hasPower = true;
  const write = async (cluster: string) => {
    for (let n = 1; hasPower && bus.connected; n += 1) {
      const [subject, body] = [journalSubject(`${cluster}.${run}`, n), "x".repeat(randomInt(1, 2000))];
      bus.publish(agentSubject(cluster), Buffer.from(body));
      const outcome = await bus.create(subject, Buffer.from(body)).catch(() => "unknown");
      if (outcome === "created") acknowledged.push(`${subject} ${body}`);
    }
  };
  const writers = ["a", "b", "c"].map(write);
  try {
    await vi.waitFor(() => expect(acknowledged.length).toBeGreaterThan(30), PATIENTLY);
    await cutPower(hosts);
  } finally {
    hasPower = false;
  }
  await Promise.all(writers);
  return acknowledged;
}

async function cutPower(hosts: NatsHosts): Promise<void> {
  const losses = await hosts.cutPower();
  onTestFailed(() => console.log(losses));
  expect(losses.flat()).not.toEqual([]);
}

/** Each message is its subject, a blank and its body. */
async function listLost(bus: Bus, acknowledged: readonly string[]): Promise<string[]> {
  const messages = await vi.waitFor(() => Array.fromAsync(bus.readAll(JOURNAL_STREAM, ALL_JOURNAL)), PATIENTLY);
  const stored = new Set(messages.map(({ subject, bytes }) => `${subject} ${Buffer.from(bytes)}`));
  return acknowledged.filter((message) => !stored.has(message));
}
