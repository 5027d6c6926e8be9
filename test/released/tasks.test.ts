/**
 * A controller of this version opens the tasks and the patch that 5432805 left unfinished: see test/fixtures/released/README.md.
 * @module-tag long
 */
import { readFileSync } from "node:fs";
import { brotliDecompressSync } from "node:zlib";
import { expect, test } from "vitest";
import { openCli, wrapStage } from "../scenarios/drain/virtual-cli.ts";
import { openTaskSite, TASK_RECORDING, type TaskRecording } from "./task-site.ts";

const recording: TaskRecording = JSON.parse(brotliDecompressSync(readFileSync(TASK_RECORDING)).toString());

/** Of the simulated etcd's definition at that time. */
const RECORDED_DIGEST = "d5c150f9fedc";

async function openRecording() {
  const { world, stage, tasks } = openTaskSite();
  world.setWall(recording.wallMs);
  for (const [stream, messages] of Object.entries(recording.streams)) {
    stage.nats.ensure(stream, false);
    for (const [subject, message] of messages) stage.nats.put(stream, subject, Buffer.from(message, "base64"));
  }
  // An upgraded agent still has the definitions of earlier releases.
  for (const host of stage.hosts.values()) {
    host.onDisk = [...host.onDisk, { ...host.onDisk[0], digest: RECORDED_DIGEST }];
    host.killAgent();
  }
  for (const change of recording.changes) tasks.changes.add(change);
  const cli = await openCli(wrapStage(stage));
  // The runs know which server each node has had since its turn.
  for (const [node = ""] of recording.changes.map((change) => change.split(" ")))
    for (const action of recording.stopped.includes(node) ? ["stop"] : ["stop", "start"]) {
      await cli.byHand(node, action);
      await cli.pass(10_000);
    }
  await cli.pass(30_000);
  return { ...cli, tasks };
}

test("the holds stay, finished work raises no alarm, and each change can be undone", async () => {
  const { exits, tasks } = await openRecording();
  await exits(0, "status old --check");
  expect(await exits(3, "start half --yes")).toContain("task-unfinished");
  expect(await exits(3, "start patched --yes")).toContain("host-drained");
  for (const jobId of ["failed.1", "half.1", "order.3"]) await exits(0, `abort ${jobId} --undo`);
  expect([...tasks.changes].filter((change) => !change.startsWith("old-"))).toEqual([]);
  for (const cluster of ["failed", "half", "patched"]) await exits(0, `status ${cluster} --check`);
});

test("the paused roll and the paused patch finish, and repeat no task that was done", async () => {
  const { exits, tasks, session } = await openRecording();
  const { pause } = await session.call("GetRun", { run: "failed.1" });
  await exits(0, `retry failed.1 ${pause?.node}`);
  await exits(0, "watch failed.1");
  await exits(0, "resume order.3");
  await exits(0, "watch order.3");
  const begun = tasks.begun.map((line) => `${line.split(" ")[0]} change`);
  expect(begun.filter((change) => recording.changes.includes(change))).toEqual([`${pause?.node} change`]);
  expect([...tasks.changes].filter((change) => /^(failed|patched)-/.test(change))).toHaveLength(6);
});
