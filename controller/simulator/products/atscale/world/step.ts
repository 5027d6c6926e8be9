/**
 * The rules of the simulated cluster: what each event does to it. No clock, randomness or I/O.
 */
import { finishCall } from "../../../world/scene.ts";
import { stepBy } from "../../../world/step.ts";
import { answerBalance, balanced } from "./balancer.ts";
import { beginCall } from "./calls.ts";
import { answerStatus, controlServices } from "./control.ts";
import { answerControldata } from "./controldata.ts";
import { settleCopies } from "./copies.ts";
import { considerElection, leaderKeyExpires } from "./election.ts";
import { isDead } from "./faults.ts";
import { clear, inject } from "./inject.ts";
import { answerListing, retryLine } from "./listing.ts";
import { postgresGone, postgresUp } from "./postgres.ts";
import { hostOf, postgresOf, type Scene } from "./scene.ts";
import { pingTurns, serviceExits, serviceSettles, serviceSpawns } from "./services.ts";
import type { Due, World } from "./state.ts";
import { stopNext } from "./stop.ts";

export const step = stepBy<World, Due>({
  happen,
  called: beginCall,
  inject,
  clear,
  spawned: ({ world }, { node, service, run, pid }) => {
    const started = hostOf(world, node).services[service];
    if (started?.run === run) started.pid = pid;
  },
  died: (scene, { node, service, run }) =>
    serviceExits(scene, { kind: "service-exits", node, life: hostOf(scene.world, node).life, service, run }),
  timePassed: ({ world }) => settleCopies(world),
});

function happen(scene: Scene, due: Due): void {
  const { world } = scene;
  // A dead host does not finish its output.
  if ("call" in due && isDead(world, world.calls[due.call]?.node ?? "")) return;
  switch (due.kind) {
    case "service-spawns":
      serviceSpawns(scene, due);
      break;
    case "service-settles":
      serviceSettles(scene, due);
      break;
    case "service-exits":
      serviceExits(scene, due);
      break;
    case "ping-opens":
    case "ping-warms":
      pingTurns(scene, due);
      break;
    case "stop-next":
      stopNext(scene, due);
      break;
    case "postgres-up":
      if (hostOf(world, due.node).life === due.life) postgresUp(scene, due.node);
      break;
    case "postgres-gone":
      if (hostOf(world, due.node).life === due.life) postgresGone(scene, due.node);
      break;
    case "leftover-gone":
      hostOf(world, due.node).leftover = null;
      break;
    case "row-back": {
      const postgres = postgresOf(world, due.node);
      if (postgres.phase === "running") postgres.row = { state: "running", expiresMs: null };
      break;
    }
    case "election":
      considerElection(scene);
      break;
    case "leader-key-expires":
      leaderKeyExpires(scene);
      break;
    case "balanced":
      balanced(scene, due);
      break;
    case "retry-line":
      retryLine(scene, due);
      break;
    case "service-controlled":
    case "answer":
      answer(scene, due);
      break;
    case "end":
      finishCall(scene, due);
      break;
  }
}

function answer(scene: Scene, due: { kind: "service-controlled" | "answer"; call: string }): void {
  const call = scene.world.calls[due.call];
  if (!call) return;
  if (due.kind === "service-controlled") controlServices(scene, call);
  else if (call.command === "postgres_nodes") answerListing(scene, call);
  else if (call.command === "lb_status") answerBalance(scene, call);
  else if (call.command === "pg_controldata") answerControldata(scene, call);
  else answerStatus(scene, call);
}
