/**
 * The subset of systemctl that is used here, with systemd's own output and exit codes.
 */

import { type Order, parseSystemctl, unitNamed } from "./arguments.ts";
import { faultOf, hasFault } from "./faults.ts";
import { judgeKill, judgeQuiesce, judgeReboot, judgeStart } from "./judge.ts";
import { beginLatStop } from "./lat-stop.ts";
import { reboot } from "./power.ts";
import { beginQuiesce } from "./quiesce.ts";
import { endCall, isAlive, type Scene, say, schedule, unitOf } from "./scene.ts";
import type { Call, Unit, UnitName, World } from "./state.ts";
import { BOOTED_FOR_MS, SHOW_MS, SYSTEMCTL_MS } from "./timings.ts";
import { endUnit, enter, giveUpRestart, KILLED, startUnit } from "./units.ts";

export function beginSystemctl(scene: Scene, call: Call): void {
  const job = parseSystemctl(call.argv);
  if (job === null) end(scene, call, 1, "", "Unknown command verb, or too few arguments.\n");
  else if (job.verb === "show" || job.verb === "is-active") schedule(scene, SHOW_MS, { kind: "shows", call: call.id });
  else if (job.verb === "reboot") rebootNow(scene, call);
  else if (job.verb === "daemon-reload") end(scene, call, 0, "", "");
  else change(scene, call, job);
}

/** `show` and `is-active` report the state at the time of the reply, not of the request. */
export function answerShow(scene: Scene, call: Call): void {
  const job = parseSystemctl(call.argv);
  if (!job) return;
  const name = unitNamed(scene.world, job.unit);
  const unit = name && unitOf(scene.world, call.node, name);
  if (job.verb === "show") {
    say(scene, call.id, "out", printUnit(scene.world, call.node, job.unit, job.properties));
    endCall(scene, call.id, 0);
    return;
  }
  const words = { active: "active", stopping: "deactivating", failed: "failed", inactive: "inactive" };
  say(
    scene,
    call.id,
    "out",
    `${!unit ? "inactive" : unit.state === "auto-restart" ? "activating" : words[unit.state]}\n`,
  );
  endCall(scene, call.id, !unit ? 4 : unit.state === "active" ? 0 : 3);
}

function change(scene: Scene, call: Call, job: Order): void {
  const name = unitNamed(scene.world, job.unit);
  const unit = name && unitOf(scene.world, call.node, name);
  if (!name || !unit) {
    const { exit, text } = unknownUnit(job);
    end(scene, call, exit, "", text);
    return;
  }
  switch (job.verb) {
    case "start":
      start(scene, call, name, unit);
      break;
    case "stop":
      stop(scene, call, { name, unit, waits: !job.noBlock });
      break;
    case "kill":
      kill(scene, call, name, job.signal);
      break;
    case "reset-failed":
      resetFailed(scene.world, unit);
      end(scene, call, 0, "", "");
      break;
    default:
      unit.enabled = job.verb === "enable";
      end(scene, call, 0, "", "");
  }
}

function start(scene: Scene, call: Call, name: UnitName, unit: Unit): void {
  judgeStart(scene, call.node, name);
  const started = startUnit(scene, call.node, name);
  end(scene, call, started ? 0 : 1, "", started ? "" : startLimitText(nameOf(scene.world, name)));
  if (!started) unit.stopWanted = false;
}

/** Without --no-block, `endUnit` ends it together with the unit. */
function stop(scene: Scene, call: Call, { name, unit, waits }: { name: UnitName; unit: Unit; waits: boolean }): void {
  const { world } = scene;
  if (name === "rolehostd") judgeQuiesce(scene, call.node);
  unit.startNext = false;
  giveUpRestart(world, unit);
  if (unit.state === "active") {
    if (name === "rolehostd") beginQuiesce(scene, call.node);
    else beginLatStop(scene, call.node, unit);
  }
  if (!waits || !isAlive(world, call.node, name)) end(scene, call, 0, "", "");
}

function kill(scene: Scene, call: Call, name: UnitName, signal: string): void {
  if (!["SIGKILL", "KILL", "9"].includes(signal)) {
    end(scene, call, 1, "", `The simulator knows no signal but SIGKILL: ${signal}\n`);
    return;
  }
  if (name === "rolehostd") judgeKill(scene, call.node);
  const seconds = name === "rolehostd" && faultOf(scene.world, call.node, "kill-lingers")?.value;
  const run = unitOf(scene.world, call.node, name)?.run ?? 0;
  if (seconds) schedule(scene, seconds * 1_000, { kind: "killed", node: call.node, run });
  else endUnit(scene, call.node, name, KILLED);
  end(scene, call, 0, "", "");
}

function resetFailed(world: World, unit: Unit): void {
  unit.limited = false;
  unit.starts = [];
  if (unit.state !== "failed") return;
  enter(world, unit, "inactive");
  unit.result = "success";
}

function rebootNow(scene: Scene, call: Call): void {
  judgeReboot(scene, call.node);
  // The call ends before the power does: a dead host sends nothing.
  endCall(scene, call.id, 0);
  reboot(scene, call.node);
}

function unknownUnit({ verb, unit }: Order): { exit: number; text: string } {
  const name = unit.includes(".") ? unit : `${unit}.service`;
  if (verb === "start") return { exit: 5, text: `Failed to start ${name}: Unit ${name} not found.\n` };
  if (verb === "stop") return { exit: 5, text: `Failed to stop ${name}: Unit ${name} not loaded.\n` };
  if (verb === "kill") return { exit: 1, text: `Failed to kill unit ${name}: Unit ${name} not loaded.\n` };
  if (verb === "reset-failed")
    return { exit: 1, text: `Failed to reset failed state of unit ${name}: Unit ${name} not loaded.\n` };
  return { exit: 1, text: `Failed to ${verb} unit: Unit file ${name} does not exist.\n` };
}

const startLimitText = (name: string) =>
  `Job for ${name} failed because start of the service was attempted too often.\n` +
  `See "systemctl status ${name}" and "journalctl -xeu ${name}" for details.\n` +
  `To force a start use "systemctl reset-failed ${name}"\nfollowed by "systemctl start ${name}" again.\n`;

const end = (scene: Scene, call: Call, exit: number, out: string, err: string) =>
  schedule(scene, SYSTEMCTL_MS, { kind: "end", call: call.id, exit, out, err });

// `systemctl show`: KEY=VALUE lines in systemd's own order, whatever order was requested; omits unknown properties.

/** If the shell reported no pid: a world without processes. */
export const SOME_PID = 4121;
/** systemd's default, for LAT. */
const DEFAULT_STOP_MS = 90_000;

/** `properties` null means all. */
function printUnit(world: World, node: string, asked: string, properties: readonly string[] | null): string {
  const name = unitNamed(world, asked);
  const unit = name && unitOf(world, node, name);
  const id = name ? nameOf(world, name) : asked.includes(".") ? asked : `${asked}.service`;
  const all = name && unit ? loaded(world, node, name, unit) : NOT_FOUND;
  return Object.entries({ ...all, Id: id })
    .filter(([key]) => properties === null || properties.includes(key))
    .map(([key, value]) => `${key}=${value}\n`)
    .join("");
}

/** The unit's full name. */
function nameOf(world: World, name: UnitName): string {
  const written = world.setup.units[name];
  return written.endsWith(".service") ? written : `${written}.service`;
}

const NOT_FOUND = {
  Type: "simple",
  Restart: "no",
  TimeoutStopUSec: "1min 30s",
  MainPID: "0",
  Result: "success",
  NRestarts: "0",
  ExecMainStartTimestamp: "",
  ExecMainStartTimestampMonotonic: "0",
  ExecMainPID: "0",
  ExecMainCode: "0",
  ExecMainStatus: "0",
  LoadState: "not-found",
  ActiveState: "inactive",
  SubState: "dead",
  UnitFileState: "",
  StateChangeTimestamp: "",
  StateChangeTimestampMonotonic: "0",
};

function loaded(world: World, node: string, name: UnitName, unit: Unit): typeof NOT_FOUND {
  const rolehostd = name === "rolehostd";
  const alive = unit.state === "active" || unit.state === "stopping";
  const pid = alive ? String(unit.pid ?? SOME_PID) : "0";
  const [active, sub] = STATES[unit.state];
  const endless = rolehostd && hasFault(world, node, "timeout-infinity");
  const stopMs = rolehostd ? world.setup.stopTimeoutMs : DEFAULT_STOP_MS;
  return {
    Type: "simple",
    Restart: rolehostd && hasFault(world, node, "restart-always") ? "always" : "no",
    TimeoutStopUSec: endless ? "infinity" : timespan(stopMs),
    MainPID: pid,
    Result: unit.result,
    NRestarts: String(unit.restarts),
    ExecMainStartTimestamp: timestamp(world, unit.startedMs),
    ExecMainStartTimestampMonotonic: monotonic(unit.startedMs),
    ExecMainPID: pid,
    ExecMainCode: String(unit.code),
    ExecMainStatus: String(unit.status),
    LoadState: "loaded",
    ActiveState: active,
    SubState: sub,
    UnitFileState: unit.enabled ? "enabled" : "disabled",
    StateChangeTimestamp: timestamp(world, unit.changedMs),
    StateChangeTimestampMonotonic: monotonic(unit.changedMs),
  };
}

const STATES: Readonly<Record<Unit["state"], readonly [active: string, sub: string]>> = {
  inactive: ["inactive", "dead"],
  active: ["active", "running"],
  stopping: ["deactivating", "stop-sigterm"],
  failed: ["failed", "failed"],
  "auto-restart": ["activating", "auto-restart"],
};

/** In systemd's format, `1h 30min`. */
export function timespan(ms: number): string {
  const seconds = Math.round(ms / 1_000);
  const parts = [
    [Math.floor(seconds / 3_600), "h"],
    [Math.floor(seconds / 60) % 60, "min"],
    [seconds % 60, "s"],
  ] as const;
  return (
    parts
      .filter(([count]) => count > 0)
      .map(([count, word]) => `${count}${word}`)
      .join(" ") || "0"
  );
}

/** `Wed 2026-11-25 18:11:25 UTC`; empty if it never happened. */
function timestamp(world: World, atMs: number | null): string {
  if (atMs === null) return "";
  const date = new Date(world.setup.epochMs + Math.floor(atMs));
  const [day = "", time = ""] = date.toISOString().split("T");
  return `${DAYS[date.getUTCDay()]} ${day} ${time.slice(0, 8)} UTC`;
}

const DAYS = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"];

/** Microseconds since the host booted. */
const monotonic = (atMs: number | null) => (atMs === null ? "0" : String(Math.round((atMs + BOOTED_FOR_MS) * 1_000)));
