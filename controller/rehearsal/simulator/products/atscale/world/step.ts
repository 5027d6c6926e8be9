/**
 * The rules of the simulated cluster: what each event does to it. No clock, randomness or I/O.
 */
import { finishCall } from "../../../world/scene.ts";
import { stepBy, withCall } from "../../../world/step.ts";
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
import type { Call, Due, World } from "./state.ts";
import { stopNext } from "./stop.ts";
import { reviewVoters } from "./voters.ts";

export const step = stepBy<World, Due>({
  scheduled: {
    "service-spawns": serviceSpawns,
    "service-settles": serviceSettles,
    "service-exits": serviceExits,
    "ping-opens": pingTurns,
    "ping-warms": pingTurns,
    "stop-next": stopNext,
    "postgres-up": (scene, { node, life }) => {
      if (hostOf(scene.world, node).life === life) postgresUp(scene, node);
    },
    "postgres-gone": (scene, { node, life }) => {
      if (hostOf(scene.world, node).life === life) postgresGone(scene, node);
    },
    "leftover-gone": ({ world }, { node }) => {
      hostOf(world, node).leftover = null;
    },
    "row-back": ({ world }, { node }) => {
      const postgres = postgresOf(world, node);
      if (postgres.phase === "running") postgres.row = { state: "running", expiresMs: null };
    },
    election: considerElection,
    "leader-key-expires": leaderKeyExpires,
    "voters-reviewed": ({ world }) => reviewVoters(world),
    balanced,
    "retry-line": retryLine,
    "service-controlled": withCall(controlServices),
    answer: withCall(answer),
    end: finishCall,
  },
  isDead,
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

function answer(scene: Scene, call: Call): void {
  if (call.command === "postgres_nodes") answerListing(scene, call);
  else if (call.command === "lb_status") answerBalance(scene, call);
  else if (call.command === "pg_controldata") answerControldata(scene, call);
  else answerStatus(scene, call);
}
