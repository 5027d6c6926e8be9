/**
 * The rules of the simulated cluster: what each event does to it. No clock, randomness or I/O.
 */

import type { WorldEvent } from "../../../model.ts";
import { finishCall } from "../../../world/scene.ts";
import { stepBy } from "../../../world/step.ts";
import { answer, beginCall } from "./calls.ts";
import { attach, attached } from "./cluster.ts";
import { hasFault, isDead } from "./faults.ts";
import { boots, clear, inject } from "./inject.ts";
import { aggregatorOnline, crashed, gone, respawns, started, stopped } from "./life.ts";
import { replayed } from "./recovery.ts";
import { bytesOf, harm, nodeOf, type OwnEffect, type Scene, sameLife } from "./scene.ts";
import { answerSql } from "./sql/calls.ts";
import type { Due, World } from "./state.ts";

/** The shell's name for a service. */
export type Program = "memsqld" | "memsqld_safe";

export const step = stepBy<World, Due, OwnEffect>({
  scheduled: {
    answer: (scene, { call }) => {
      if (isHeard(scene.world, call)) answer(scene, call);
    },
    sql: (scene, due) => {
      if (!isDead(scene.world, due.node)) answerSql(scene, due);
    },
    end: (scene, due) => {
      if (isHeard(scene.world, due.call)) finishCall(scene, { ...due, out: bytesOf(due.out), err: bytesOf(due.err) });
    },
    started,
    stopped: (scene, due) => {
      if (!hasFault(scene.world, due.node, "stop-hangs")) stopped(scene, due);
    },
    gone,
    crashes: (scene, due) => {
      const isFaulty = ["crash-loop", "crashes-later"].some((fault) => hasFault(scene.world, due.node, fault));
      if (sameLife(scene.world, due) && isFaulty) crashed(scene, due);
    },
    respawns,
    "aggregator-online": aggregatorOnline,
    replayed,
    attach: (scene, { stability }) => attach(scene, stability),
    attached: (scene, { stability }) => attached(scene, stability),
    boots: (scene, { node }) => {
      if (!isDead(scene.world, node)) boots(scene, node);
    },
  },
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

/** A dead host does not finish its output. */
const isHeard = (world: World, call: string): boolean => !isDead(world, world.calls[call]?.node ?? "");
