/** Records the journal that proxies.test.ts opens. Run it in a checkout of the release. See test/fixtures/released/README.md. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { brotliCompressSync } from "node:zlib";
import { JOURNAL_STREAM, SNAPSHOT_STREAM } from "../../controller/journal/streams.ts";
import { rehearsedDefinition } from "../../controller/rehearsal/simulator/any-product/rehearsed-definition.ts";
import { readDefinition } from "../../shared/definition/load-definition.ts";
import { dice } from "../simulation/kernel/dice.ts";
import { Operator } from "../simulation/operator.ts";
import { loadBundled } from "../simulation/products/model.ts";
import { describeKnown, openProxiedSite, PROXIED_RECORDING, type ProxiedRecording } from "./proxied-site.ts";

const definition = JSON.stringify(rehearsedDefinition(loadBundled("patroni")));
const others = ["haproxy", "pgbouncer"].map(loadBundled);
const { stage, desk, proxies } = openProxiedSite(readDefinition("patroni.yaml", definition), others);
const operator = new Operator(stage, dice(1));
const { text } = stage.scene;

async function finishRun(): Promise<void> {
  await desk.until(() => operator.open !== null);
  await desk.until(() => operator.open === null);
  await stage.pass(60_000);
}

for (const autostart of [true, false, true]) {
  await desk.apply(text.replace("autostart: true", `autostart: ${autostart}`));
  await stage.pass(60_000);
}
const replica = proxies.servers.find(({ backend, health }) => backend === "primary" && health === 0);
stage.hosts.get(replica?.name ?? "")?.losePower(5_000);
await finishRun();
await operator.start("restart", null);
await finishRun();

// The connections of the drained server hold up its stop.
proxies.lingerMs = 600_000;
await operator.start("roll", null);
await desk.until(() => proxies.listDrained().length > 0);
await stage.pass(2_000);
await operator.ask({ do: "pause", who: "ann", reason: "upgrade" });
await stage.pass(60_000);
assert.deepEqual(stage.witness.faults, []);

const readStream = (name: string) =>
  stage.nats
    .all(name, ">")
    .map(({ subject, bytes }): [string, string] => [subject, Buffer.from(bytes).toString("base64")]);
const recording: ProxiedRecording = {
  definition,
  proxies: Object.fromEntries(others.map(({ product, digest }) => [product, digest])),
  drained: proxies.listDrained(),
  known: await desk.call(describeKnown),
  streams: Object.fromEntries([JOURNAL_STREAM, SNAPSHOT_STREAM].map((name) => [name, readStream(name)])),
};
writeFileSync(PROXIED_RECORDING, brotliCompressSync(JSON.stringify(recording)));
