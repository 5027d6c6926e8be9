/**
 * A controller of this version opens the journal of autostart and proxies that d380e60 left: see test/fixtures/released/README.md.
 * @module-tag long
 */
import { readFileSync } from "node:fs";
import { brotliDecompressSync } from "node:zlib";
import { expect, test } from "vitest";
import { decodeEvent } from "../../controller/cluster/codec/stored-events.ts";
import { decodeBody } from "../../controller/journal/journal-entry.ts";
import { JOURNAL_STREAM, SNAPSHOT_STREAM } from "../../controller/journal/streams.ts";
import { isKnown } from "../../controller/store/known-events.ts";
import { readDefinition } from "../../shared/definition/load-definition.ts";
import { judgeSnapshots } from "../simulation/judge/snapshots.ts";
import { loadReleased } from "../support/released-definitions.ts";
import { describeKnown, openProxiedSite, PROXIED_RECORDING, type ProxiedRecording } from "./proxied-site.ts";

const recording: ProxiedRecording = JSON.parse(brotliDecompressSync(readFileSync(PROXIED_RECORDING)).toString());
const definition = readDefinition("patroni.yaml", recording.definition);
const others = Object.keys(recording.proxies).map(loadReleased);

function openRecording(streams = [JOURNAL_STREAM, SNAPSHOT_STREAM]) {
  const site = openProxiedSite(definition, others);
  for (const stream of streams) {
    site.stage.nats.ensure(stream, false);
    for (const [subject, message] of recording.streams[stream] ?? [])
      site.stage.nats.put(stream, subject, Buffer.from(message, "base64"));
  }
  for (const server of site.proxies.servers)
    server.drained = recording.drained.includes(`${server.backend}/${server.name}`);
  return site;
}

test("every event is understood, and the snapshot leads to the same state as all events", async () => {
  const { stage } = openRecording();
  const events = stage.nats
    .all(JOURNAL_STREAM, "muster.journal.>")
    .map(({ bytes }) => decodeEvent(decodeBody(Buffer.from(bytes).toString()).event));
  expect(events.filter((event) => !isKnown(event))).toEqual([]);
  const ofBoots = ["nodes-seen", "nodes-forgotten", "autostart-tried"];
  const ofProxies = ["proxy-command-issued", "proxy-command-ended", "proxies-drained", "proxies-routed"];
  expect(events.map((event) => (event as { type: string }).type)).toEqual(
    expect.arrayContaining([...ofBoots, ...ofProxies]),
  );
  expect(stage.nats.all(SNAPSHOT_STREAM, ">")).not.toEqual([]);
  await judgeSnapshots(stage);
  expect(stage.witness.faults).toEqual([]);
});

test.each([[[JOURNAL_STREAM, SNAPSHOT_STREAM]], [[JOURNAL_STREAM]]])(
  "from %j a controller knows what the release knew",
  async (streams) => {
    const { stage, desk } = openRecording(streams);
    // No agent answers, so nothing changes.
    for (const host of stage.hosts.values()) host.switchOff();
    // An alarm's command now comes from the advice.
    const autostart = { ...Reflect.get(recording.known, "autostart"), command: "" };
    expect(await desk.call(describeKnown)).toMatchObject({ ...recording.known, autostart });
    expect(stage.leader?.office?.cluster("db").cluster.nodes[0]?.options).toEqual({ config: "/etc/patroni/a.yml" });
  },
);

test("the paused roll finishes, and puts the drained server back", async () => {
  const { stage, desk, proxies } = openRecording();
  expect(proxies.listDrained()).toHaveLength(1);
  stage.world.beginRun?.("roll");
  await stage.pass(30_000);
  await desk.call((office) => office.request("db.3", { do: "resume", who: "ann", accept: [] }));
  await desk.until(() => stage.leader?.office?.openRuns("db")[0]?.run.status.is !== "running");
  expect((await desk.call((office) => office.run("db.3"))).run.status).toMatchObject({ is: "ended", how: "done" });
  const stopped = stage.witness.starts.flatMap(({ id }) => /\/(\w+)\/stop\//.exec(id)?.[1] ?? []);
  expect(stopped.toSorted()).toEqual(["a", "b", "c"]);
  expect([proxies.listDrained(), proxies.harms, stage.leader?.office?.readClusterRecord("db").debts]).toEqual([
    [],
    [],
    [],
  ]);
});
