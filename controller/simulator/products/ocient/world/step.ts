/**
 * The rules of the simulated system: what each event does to it. No clock, randomness or I/O.
 */
import { finishCall } from "../../../world/scene.ts";
import { stepBy } from "../../../world/step.ts";
import { beginCall } from "./calls.ts";
import { isDead } from "./faults.ts";
import { clear, inject } from "./inject.ts";
import { latStops } from "./lat-stop.ts";
import { BEAT, log } from "./log.ts";
import { finishPipelineStop } from "./pipelines.ts";
import { powerBack } from "./power.ts";
import { endQuery } from "./queries.ts";
import { considerQuiesces, mayQuiesce, stopTimesOut } from "./quiesce.ts";
import { initialised, quorumForms, rotates, segmentsBack } from "./rolehostd.ts";
import { hostOf, isAlive, type LogEffect, type Scene, schedule, unitOf } from "./scene.ts";
import type { Due, UnitName, World } from "./state.ts";
import { connect } from "./statements.ts";
import { answerShow } from "./systemctl.ts";
import { LOG_GROWS_MS } from "./timings.ts";
import { endUnit, KILLED, restartUnit } from "./units.ts";

export const step = stepBy<World, Due, LogEffect>({
  happen,
  called: beginCall,
  inject,
  clear,
  spawned: ({ world }, { node, service, run, pid }) => {
    const unit = unitOf(world, node, unitFor(service));
    if (unit?.run === run) unit.pid = pid;
  },
  died: (scene, { node, service, run }) => {
    if (unitOf(scene.world, node, unitFor(service))?.run === run) endUnit(scene, node, unitFor(service), KILLED);
  },
  probeGone: ({ world }, call) => {
    delete world.waiting[call];
  },
  settle: considerQuiesces,
});

const unitFor = (service: string): UnitName => (service === "lat" ? "lat" : "rolehostd");

function happen(scene: Scene, due: Due): void {
  const { world } = scene;
  // A dead host does not finish its output.
  if ("call" in due && isDead(world, world.calls[due.call]?.node ?? "")) return;
  switch (due.kind) {
    case "initialised":
      initialised(scene, due);
      break;
    case "quorum-forms":
      quorumForms(scene);
      break;
    case "rotates":
      rotates(scene, due);
      break;
    case "segments-back":
      segmentsBack(scene, due);
      break;
    case "may-quiesce":
      mayQuiesce(scene, due);
      break;
    case "stop-times-out":
      stopTimesOut(scene, due);
      break;
    case "lat-stops":
      latStops(scene, due);
      break;
    case "killed":
      if (unitOf(world, due.node, "rolehostd")?.run === due.run) endUnit(scene, due.node, "rolehostd", KILLED);
      break;
    case "lat-gone":
      hostOf(world, due.node).latLingers = false;
      break;
    case "restarts":
      restartUnit(scene, due);
      break;
    case "query-ends":
      endQuery(scene, due.query);
      break;
    case "pipeline-stops":
      finishPipelineStop(scene, due.name);
      break;
    case "boots":
      if (hostOf(world, due.node).dark) powerBack(scene, due.node);
      break;
    case "log-grows":
      for (const node of Object.keys(world.hosts)) if (isAlive(world, node)) log(scene, node, BEAT);
      schedule(scene, LOG_GROWS_MS, { kind: "log-grows" });
      break;
    case "connects":
    case "shows":
      answer(scene, due);
      break;
    case "end":
      finishCall(scene, due);
      break;
  }
}

function answer(scene: Scene, due: { kind: "connects" | "shows"; call: string }): void {
  const call = scene.world.calls[due.call];
  if (!call) return;
  if (due.kind === "connects") connect(scene, call);
  else answerShow(scene, call);
}
