/**
 * The initial world: everything up for three days, or stopped an hour ago as the vendor's page says.
 */

import { uuid } from "../../../world/chance.ts";
import { beginState, RUNNING_FOR_MS, STOPPED_FOR_MS } from "../../../world/state.ts";
import { hostOf } from "./scene.ts";
import type { Host, Setup, Unit, World } from "./state.ts";
import { LOG_GROWS_MS } from "./timings.ts";

export function beginWorld(setup: Setup): World {
  const nodes = Object.keys(setup.nodes);
  return {
    ...beginState(),
    setup,
    hosts: Object.fromEntries(nodes.map((node) => [node, beginHost(setup, node)])),
    queries: [],
    pipelines: (setup.pipelines ?? []).map((pipeline) => ({ ...pipeline })),
    waiting: {},
    agenda: [{ atMs: LOG_GROWS_MS, order: 0, due: { kind: "log-grows" } }],
    queryCount: 0,
  };
}

function beginHost(setup: Setup, node: string): Host {
  const up = setup.start === "up";
  const hasLat = setup.lat && setup.nodes[node]?.roles.includes("loader") === true;
  const stopped = -STOPPED_FOR_MS;
  // The documented stop is a SIGKILL: rolehostd's unit stays failed. LAT was stopped by its own command.
  const killed: Unit = { ...newUnit(), state: "failed", result: "signal", code: 2, status: 9, changedMs: stopped };
  return {
    units: {
      rolehostd: up ? longRunning() : { ...killed, run: 1, startedMs: -RUNNING_FOR_MS },
      lat: hasLat ? (up ? longRunning() : newUnit()) : null,
    },
    daemon: up ? "ready" : "off",
    quiesced: false,
    latLingers: false,
    segments: up ? "there" : "away",
    dark: false,
    boot: 1,
  };
}

/** A unit that was never started since the host booted. */
export function newUnit(): Unit {
  return {
    state: "inactive",
    result: "success",
    code: 0,
    status: 0,
    run: 0,
    pid: null,
    changedMs: null,
    startedMs: null,
    restarts: 0,
    stopWanted: false,
    startNext: false,
    starts: [],
    limited: false,
    enabled: true,
  } satisfies Unit;
}

function longRunning(): Unit {
  return { ...newUnit(), state: "active", run: 1, changedMs: -RUNNING_FOR_MS, startedMs: -RUNNING_FOR_MS };
}

// The kernel's boot id of a host; it differs for each boot.

export const bootId = (world: World, node: string): string =>
  uuid(world.setup.seed, "boot", node, hostOf(world, node).boot);
