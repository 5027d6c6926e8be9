/** Backs up and restores a long journal, and prints the figures of docs/controllers.md. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, onTestFinished, test } from "vitest";
import { ensureStreams } from "../../controller/journal/streams.ts";
import { restoreBackup } from "../../controller/runtime/backup/restore-backup.ts";
import { connect } from "../../shared/bus/nats.ts";
import { controllerConfigSchema } from "../../shared/config/controller.ts";
import { Certificates } from "../../shared/identity/certificates.ts";
import { silentLogger } from "../../shared/log.ts";
import { runMuster } from "../security/command-line.ts";
import { TestFleet } from "../security/fleet.ts";
import { fillJournal } from "../support/finished-runs.ts";

const RUNS = 200;

test("a long journal comes back byte for byte", { timeout: 600_000 }, async () => {
  const fleet = await TestFleet.create(["h1"]);
  onTestFinished(() => fleet.remove());
  const path = (name: string) => join(fleet.dir, name);
  await fleet.startNats();
  const certificates = new Certificates(fleet.certificateOf("c1"));
  const bus = await connect(
    { servers: [`nats://${fleet.addressOf("nats")}`], replicas: 1 },
    { log: silentLogger(), signal: new AbortController().signal, name: "test", certificates },
  );
  await ensureStreams(bus, 1);
  await fillJournal(bus, 1, RUNS, null);
  await bus.close();
  await fleet.startController();
  const before = await runMuster(fleet, "audit export bi");
  console.log(await runMuster(fleet, `backup ${path("saved")}`));
  await Promise.all([fleet.stop("c1"), fleet.stopNats()]);
  for (const name of ["c1", "jetstream"]) rmSync(path(name), { recursive: true });
  const began = performance.now();
  await restoreBackup(
    controllerConfigSchema.parse(JSON.parse(readFileSync(path("c1.yaml"), "utf8"))),
    path("saved"),
    {},
  );
  await fleet.startNats();
  // It first writes every event back to NATS, one at a time.
  await fleet.startController("c1", { leadsWithinMs: 400_000 });
  const { stdout } = await execa("du", ["-sk", "c1/journal", "jetstream", "saved"], { cwd: fleet.dir });
  console.log(`${RUNS} runs, leading after ${Math.round(performance.now() - began)} ms; KiB:\n${stdout}`);
  expect((await runMuster(fleet, "audit export bi")) === before).toBe(true);
});
