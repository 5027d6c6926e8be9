/**
 * Ocient's simulator for real hosts: systemd starts, stops and kills rolehostd and LAT there; the model decides how they take it, and judges.
 * `node test/lab/ocient/simulator.ts --config FILE`, on a host of its own.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { runMain } from "../../../controller/rehearsal/simulator/main.ts";
import { acceptingServer } from "../../../controller/rehearsal/simulator/ports.ts";
import { logPath } from "../../../controller/rehearsal/simulator/products/ocient/paths.ts";
import {
  createStatisticsServer,
  latServer,
  performLog,
  simulator as rehearsed,
} from "../../../controller/rehearsal/simulator/products/ocient/start.ts";
import type { LogEffect } from "../../../controller/rehearsal/simulator/products/ocient/world/scene.ts";
import type { UnitName, World } from "../../../controller/rehearsal/simulator/products/ocient/world/state.ts";
import { wanted } from "../../../controller/rehearsal/simulator/products/ocient/world/wanted.ts";
import type { Machine, ProcessNews, Simulator } from "../../../controller/rehearsal/simulator/simulator.ts";
import { acceptParts, type Part } from "../stand-in/parts.ts";
import { hearingFaults, realEvents } from "../stand-in/real-events.ts";
import { HOST, listen } from "../stand-in/real-hosts.ts";

type Ocient = typeof rehearsed;
type Config = Parameters<Ocient["begin"]>[0];

const simulator: Simulator<World, Config, LogEffect> = hearingFaults({
  ...rehearsed,
  machine: machineOf,
  begin: (config, epochMs) => {
    const world = rehearsed.begin(config, epochMs);
    // The hosts' own systemd starts what is enabled.
    for (const { units } of Object.values(world.hosts))
      for (const unit of [units.rolehostd, units.lat]) if (unit) unit.enabled = false;
    return world;
  },
});

/** The model's clock runs faster than that of the hosts, with which Muster compares the ready line. */
const stampNow = (text: string) =>
  text.replaceAll(/^\[[\d-]{10}T[\d:]{8}/gm, `[${new Date().toISOString().slice(0, 19)}`);

function machineOf({ dir, nodes }: Config, world: () => World, news: ProcessNews): Machine<World, LogEffect> {
  const real = realEvents(news);
  /** By node and unit, with the run that the model gave it. */
  const parts = new Map<string, { readonly part: Part; run: number | null }>();
  const unitOf = ({ node, unit }: Part) => world().hosts[node]?.units[unit as UnitName];
  const isAlive = (part: Part) => ["active", "stopping"].includes(unitOf(part)?.state ?? "");
  const keyOf = ({ node, unit }: Pick<Part, "node" | "unit">) => `${node}/${unit}`;

  const began = (part: Part) => {
    if (part.unit === HOST) real.fault(part.node, "dead-host", false);
    else if (!isAlive(part) && part.unasked && part.unit === "rolehostd") real.fault(part.node, "booted-alone", true);
    else if (!isAlive(part)) real.command(part.node, "systemctl", "start", part.unit);
    const run = unitOf(part)?.run ?? null;
    parts.set(keyOf(part), { part, run });
    // Its answer lets systemd start the other units.
    if (part.unit === HOST) void part.lives();
    if (part.unit !== HOST && run !== null) news.spawned({ node: part.node, service: part.unit, run }, part.pid);
    see(world());
  };

  const ended = async (part: Part) => {
    const run = parts.get(keyOf(part))?.run;
    if (parts.get(keyOf(part))?.part === part) parts.delete(keyOf(part));
    if (part.unit === HOST) real.fault(part.node, "dead-host", true);
    if (part.unit === HOST || !isAlive(part) || unitOf(part)?.run !== run) return;
    // After a power cut all processes of a host are gone, one by one.
    const hasPower = await parts.get(keyOf({ node: part.node, unit: HOST }))?.part.lives();
    // Meanwhile the model may have ended it by itself, as at the end of a quiesce.
    if (!hasPower || !isAlive(part) || unitOf(part)?.run !== run) return;
    real.command(part.node, "systemctl", "kill", "-s", "SIGKILL", part.unit);
  };

  const see = (now: World) => {
    const { ports, processes } = wanted(now);
    for (const { part, run } of parts.values()) {
      const { node, unit } = part;
      if (unit === HOST) continue;
      const goesOn = processes.some(
        ({ service, ...one }) => one.node === node && service?.name === unit && service.run === run,
      );
      const serves = ports.filter((port) => port.node === node && (port.serves === "lat") === (unit === "lat"));
      if (goesOn)
        part.serve(
          Object.fromEntries(
            serves.map((port) => [port.port, join(dir, port.serves === "stats" ? `stats-${node}` : port.serves)]),
          ),
        );
      else part.exit(0);
    }
  };

  for (const node of Object.keys(nodes)) writeFileSync(logPath(dir, node), "");
  const closing: (() => Promise<void>)[] = [];
  const open = async () => {
    await listen(acceptingServer(), join(dir, "sql"));
    await listen(
      latServer(() => 0),
      join(dir, "lat"),
    );
    for (const node of Object.keys(nodes))
      await listen(createStatisticsServer(world, node), join(dir, `stats-${node}`));
    closing.push(await acceptParts(join(dir, "parts"), { began, ended, askedToStop: stop }));
  };
  const stop = ({ node, unit }: Part) => real.command(node, "systemctl", "stop", "--no-block", unit);
  let opened: Promise<void> | null = null;
  return {
    see: async (now) => {
      opened ??= open();
      await opened;
      see(now);
    },
    perform: (effect) => performLog(dir, "text" in effect ? { ...effect, text: stampNow(effect.text) } : effect),
    // Its caller has another host's process ids, and another loopback address.
    read: ({ node, argv, ...request }) => ({
      ...{ ...request, node, pid: 0 },
      argv: argv.map((word) => word.replace("ocient://127.0.0.1:", `ocient://${node}:`)),
    }),
    close: async () => {
      for (const close of closing) await close();
    },
  };
}

await runMain(simulator);
