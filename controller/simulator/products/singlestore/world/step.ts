/**
 * The rules of the simulated cluster: what each event does to it. No clock, randomness or I/O.
 */
import type { WorldEvent } from "../../../model.ts";
import { stepBy } from "../../../world/step.ts";
import { answer, beginCall } from "./calls.ts";
import { attach, attached } from "./cluster.ts";
import { hasFault, isDead } from "./faults.ts";
import { boots, clear, inject } from "./inject.ts";
import { aggregatorOnline, crashed, gone, respawns, started, stopped } from "./life.ts";
import { replayed } from "./recovery.ts";
import { endCall, harm, nodeOf, type OwnEffect, type Scene, sameLife, say } from "./scene.ts";
import { answerSql } from "./sql/calls.ts";
import type { Due, World } from "./state.ts";

/** The shell's name for a service. */
export type Program = "memsqld" | "memsqld_safe";

export const step = stepBy<World, Due, OwnEffect>({
  happen,
  called: beginCall,
  inject,
  clear,
  spawned: ({ world }, { node: name, service, run, pid }) => {
    const node = nodeOf(world, name);
    if (service === "memsqld" && node.run === run) node.pid = pid;
    if (service === "memsqld_safe" && node.safeRun === run) node.safePid = pid;
  },
  died,
});

/** It was killed. Without memsqld_safe nothing restarts memsqld. */
function died(scene: Scene, { node: name, service, run }: Extract<WorldEvent, { type: "died" }>): void {
  const node = nodeOf(scene.world, name);
  if (service === "memsqld_safe") {
    if (node.safeRun === run) node.supervised = false;
    return;
  }
  if (node.run !== run) return;
  harm(scene, "killed", name, `memsqld of ${name} was killed`);
  crashed(scene, { node: name, life: node.life });
}

function happen(scene: Scene, due: Due): void {
  const { world } = scene;
  switch (due.kind) {
    case "answer":
      if (!isDead(world, world.calls[due.call]?.node ?? "")) answer(scene, due.call);
      break;
    case "sql":
      if (!isDead(world, due.node)) answerSql(scene, due);
      break;
    case "end":
      if (isDead(world, world.calls[due.call]?.node ?? "")) break;
      say(scene, due.call, "out", due.out);
      say(scene, due.call, "err", due.err);
      endCall(scene, due.call, due.exit);
      break;
    case "started":
      started(scene, due);
      break;
    case "stopped":
      if (!hasFault(world, due.node, "stop-hangs")) stopped(scene, due);
      break;
    case "gone":
      gone(scene, due);
      break;
    case "crashes":
      if (sameLife(world, due) && hasFault(world, due.node, "crash-loop")) crashed(scene, due);
      break;
    case "respawns":
      respawns(scene, due);
      break;
    case "aggregator-online":
      aggregatorOnline(scene, due);
      break;
    case "replayed":
      replayed(scene, due);
      break;
    case "attach":
      attach(scene, due.stability);
      break;
    case "attached":
      attached(scene, due.stability);
      break;
    case "boots":
      if (!isDead(world, due.node)) boots(scene, due.node);
      break;
  }
}
