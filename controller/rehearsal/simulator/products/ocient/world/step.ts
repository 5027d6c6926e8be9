/**
 * The rules of the simulated system: what each event does to it. No clock, randomness or I/O.
 */

import type { Request } from "../../../model.ts";
import { finishCall, openCall } from "../../../world/scene.ts";
import { stepBy, withCall } from "../../../world/step.ts";
import { parsePyocient, systemctlInWords } from "./arguments.ts";
import { hasFault, isDead } from "./faults.ts";
import { clear, inject } from "./inject.ts";
import { latStops } from "./lat-stop.ts";
import { BEAT, log } from "./log.ts";
import { finishPipelineStop } from "./pipelines.ts";
import { powerBack } from "./power.ts";
import { endQuery } from "./queries.ts";
import { considerQuiesces, mayQuiesce, stopTimesOut } from "./quiesce.ts";
import { initialised, quorumForms, rotates, segmentsBack } from "./rolehostd.ts";
import { hostOf, isAlive, type LogEffect, type Scene, schedule, unitOf } from "./scene.ts";
import { parseStatement } from "./sql.ts";
import type { Call, Due, UnitName, World } from "./state.ts";
import { beginStatements, connect } from "./statements.ts";
import { answerShow, beginSystemctl, SOME_PID } from "./systemctl.ts";
import { LOG_GROWS_MS, SHOW_MS } from "./timings.ts";
import { endUnit, failLat, failStart, KILLED, restartUnit } from "./units.ts";

export const step = stepBy<World, Due, LogEffect>({
  scheduled: {
    initialised: (scene, due) => (hasFault(scene.world, due.node, "start-fails") ? failStart : initialised)(scene, due),
    crashes: (scene, due) => {
      if (hasFault(scene.world, due.node, "crashes-later")) failStart(scene, due);
    },
    "quorum-forms": quorumForms,
    rotates,
    "segments-back": segmentsBack,
    "may-quiesce": mayQuiesce,
    "stop-times-out": stopTimesOut,
    "lat-stops": latStops,
    "lat-fails": failLat,
    killed: (scene, { node, run }) => killUnit(scene, node, "rolehostd", run),
    "lat-gone": ({ world }, { node }) => {
      hostOf(world, node).latLingers = false;
    },
    restarts: restartUnit,
    "query-ends": (scene, { query }) => endQuery(scene, query),
    "pipeline-stops": (scene, { name }) => finishPipelineStop(scene, name),
    boots: (scene, { node }) => {
      if (hostOf(scene.world, node).dark) powerBack(scene, node);
    },
    "log-grows": (scene) => {
      for (const node of Object.keys(scene.world.hosts)) if (isAlive(scene.world, node)) log(scene, node, BEAT);
      schedule(scene, LOG_GROWS_MS, { kind: "log-grows" });
    },
    connects: withCall(connect),
    shows: withCall(answerShow),
    end: finishCall,
  },
  isDead,
  called: beginCall,
  inject,
  clear,
  spawned: ({ world }, { node, service, run, pid }) => {
    const unit = unitOf(world, node, unitFor(service));
    if (unit?.run === run) unit.pid = pid;
  },
  died: (scene, { node, service, run }) => killUnit(scene, node, unitFor(service), run),
  probeGone: ({ world }, call) => {
    delete world.waiting[call];
  },
  settle: considerQuiesces,
});

const unitFor = (service: string): UnitName => (service === "lat" ? "lat" : "rolehostd");

function killUnit(scene: Scene, node: string, name: UnitName, run: number): void {
  if (unitOf(scene.world, node, name)?.run === run) endUnit(scene, node, name, KILLED);
}

// Handles an arriving command.

/** Name of rolehostd in ps. */
const PROCESS = "rolehostd";

function beginCall(scene: Scene, request: Request): void {
  const { world } = scene;
  const command = inWords(world, request);
  const n = world.callCount + 1;
  const call: Call = openCall(scene, { ...request, command, n, changes: command !== request.command });
  if (isDead(world, call.node)) return; // never replies
  if (request.command === "systemctl") beginSystemctl(scene, call);
  else if (request.command === "pyocient") beginStatements(scene, call);
  else if (request.command === "ps") beginPs(scene, call);
  else schedule(scene, 0, { kind: "end", call: call.id, exit: 127, out: "", err: "no such command\n" });
}

/** The logged name: commands in words, probes by their program. */
function inWords(world: World, { command, argv }: Request): string {
  if (command === "systemctl") return systemctlInWords(world, argv);
  const asked = command === "pyocient" ? parsePyocient(argv) : null;
  for (const text of asked?.kind === "sql" ? asked.statements : []) {
    const statement = parseStatement(text);
    if (statement.kind === "end-query" && !statement.quoted) return `${statement.how}-unquoted ${statement.id}`;
    if (statement.kind === "end-query") return `${statement.how === "kill" ? "kill-query" : "cancel"} ${statement.id}`;
    if (statement.kind === "pipeline") return `${statement.how}-pipeline ${statement.name}`;
  }
  return command;
}

/**
 * `ps [-o pid=] -o etimes= -C NAME`: the age in seconds of each process with that name, one per line; prints nothing and exits
 * with 1 if there is none.
 */
function beginPs(scene: Scene, call: Call): void {
  const { world } = scene;
  const { node, argv } = call;
  const unit = unitOf(world, node, "rolehostd");
  const rows: (readonly [pid: number, seconds: number])[] = [];
  if (hasFault(world, node, "other-container")) rows.push([SOME_PID - 1, 86_400]);
  if (isAlive(world, node) && unit?.startedMs != null)
    rows.push([unit.pid ?? SOME_PID, Math.floor((world.nowMs - unit.startedMs) / 1_000)]);
  if (hasFault(world, node, "outside-unit")) rows.push([SOME_PID + 1, 0]);
  const lines = rows.map((row) => row.slice(argv.includes("pid=") ? 0 : 1).map((one) => String(one).padStart(7)));
  const out = argv[argv.indexOf("-C") + 1] === PROCESS ? lines.map((line) => `${line.join(" ")}\n`).join("") : "";
  const told = { exit: out === "" ? 1 : 0, out };
  schedule(scene, SHOW_MS, { kind: "end", call: call.id, ...told, err: "" });
}
