/**
 * The environment of a rehearsal: the real controller and one real agent per host as processes, a real nats-server, and the product's
 * simulator, all on loopback in one temporary directory. Everything is removed at the end, even if this process is killed.
 * It must never reach beyond this machine.
 */

import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import type { Definition } from "../../shared/definition/schema.ts";
import { MusterError } from "../../shared/errors.ts";
import type { Logger } from "../../shared/log.ts";
import { type Daemon, startDaemon } from "./daemon.ts";
import { type Assessment, judge } from "./judge.ts";
import { type NatsServers, startNatsServers } from "./nats-servers.ts";
import { freeNetwork } from "./network.ts";
import { startPacer } from "./pacer.ts";
import { neededProgram, PRODUCTS } from "./programs.ts";
import { writeRehearsedProxies } from "./proxies.ts";
import { followReboots } from "./reboots.ts";
import {
  firstOn,
  listFaultsOn,
  prepareTree,
  type Scene,
  type StagedCluster,
  sceneOf,
  scenesOf,
  sysrootOf,
  treesOf,
} from "./scenes.ts";
import { definitionFile, writeRehearsedDefinition } from "./simulator/any-product/rehearsed-definition.ts";
import { FENCE_AGENT, HOST_FAULTS, OFF_FILE } from "./simulator/calls/host-commands.ts";
import { parseFault } from "./simulator/world/faults.ts";
import { hasOwnSimulator, simulatorProgram } from "./simulators.ts";
import { startWatchdog } from "./watchdog.ts";

export interface StageOptions extends StagedCluster {
  /** More clusters for the same controller. */
  readonly beside?: readonly StagedCluster[];
  /** Needed for the proxies that the clusters name. */
  readonly definitions?: ReadonlyMap<string, Definition>;
  /** The names of the tasks that every host plays. */
  readonly tasks?: readonly string[];
  /** Hosts begin without power, and so without agents. */
  readonly poweredOff?: boolean;
  readonly speed: number;
  /** Time slows down while the machine cannot keep up. */
  readonly isPaced?: boolean;
  readonly seed: number;
  /** Number of controllers that share the journal; default one. */
  readonly controllers?: number;
  /** Three form a NATS cluster with three replicas; default one. */
  readonly natsServers?: 1 | 3;
  /** More keys of controller.yaml. */
  readonly settings?: Readonly<Record<string, unknown>>;
  readonly log: Logger;
  /** Aborts the setup. Once it is complete, dispose of the stage instead. */
  readonly signal: AbortSignal;
}

export interface Stage extends AsyncDisposable {
  readonly dir: string;
  /** The simulator's directory: its logs of harm and commands, and its state. */
  readonly worldDir: string;
  readonly scenes: readonly Scene[];
  /** The controller's address; survives restarts, as that of its HTTP API does. */
  readonly address: string;
  readonly nats: NatsServers;
  readonly agents: ReadonlyMap<string, Daemon>;
  readonly world: Daemon;
  readonly boundNodes: Readonly<Record<string, string>>;
  controller: Daemon;
  /** All controllers; the first is `controller`, until another one replaces it. */
  readonly controllers: Daemon[];
  /** Starts a new controller with the same directory and address after the last one died. */
  restartController(index?: number): Promise<void>;
  restartAgent(host: string): Promise<void>;
  /** Where a simulated host has its files and its ports. */
  placeOf(host: string): { readonly sysroot: string; readonly address: string };
  /** What the simulator's own files say; for the first cluster if none is named. */
  judge(cluster?: string): Promise<Assessment>;
}

/** Every process of a stage has its directory in the command line. */
const STAGE_PREFIX = "muster-rehearsal-";

export async function setStage(options: StageOptions): Promise<Stage> {
  const dir = await mkdtemp(join(tmpdir(), STAGE_PREFIX));
  const guard = startWatchdog(dir);
  const pace = findPaceFile(options.isPaced, dir);
  const pacer = pace === undefined ? null : startPacer(pace);
  const daemons = new Set<Promise<Daemon>>();
  const keep = (daemon: Promise<Daemon>): Promise<Daemon> => {
    daemons.add(daemon);
    return daemon;
  };
  let nats: NatsServers | null = null;
  let struck: Promise<void> | null = null;
  const striking = new AbortController();
  const reboots: Promise<void>[] = [];
  const strike = async () => {
    striking.abort();
    await Promise.allSettled(reboots);
    await Promise.allSettled([...daemons].map(async (daemon) => (await daemon).stop()));
    pacer?.[Symbol.dispose]();
    await nats?.stop();
    await rm(dir, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 });
    await guard.dismiss();
  };
  const strikeOnce = () => {
    struck ??= strike();
    return struck;
  };
  try {
    const scenes = scenesOf(options, options.beside ?? [], dir);
    const [main] = scenes;
    for (const { definition } of scenes)
      if (!hasOwnSimulator(definition.product)) await writeRehearsedDefinition(definition, productsIn(dir));
    const clusters = scenes.map(({ cluster }) => cluster);
    const folders = { products: productsIn(dir), state: join(dir, "proxies") };
    await writeRehearsedProxies(clusters, options.definitions ?? new Map(), folders);
    const network = await freeNetwork({ nodes: clusters.flatMap(({ nodes, proxies = [] }) => [...nodes, ...proxies]) });
    for (const host of network.keys()) await mkdir(sysrootOf(scenes, host), { recursive: true });
    const { worldDir, boundNodes } = main;
    const servers = await startNatsServers(options.natsServers ?? 1, { dir, log: options.log, signal: options.signal });
    nats = servers;
    const world = await keep(startWorld(options, dir, main, network));
    await Promise.all(scenes.slice(1).map((scene) => keep(startWorld(options, dir, scene, network))));
    await Promise.all(scenes.flatMap((scene) => treesOf(scene).map((tree) => prepareTree(scene, tree))));
    const agents = new Map<string, Daemon>();
    const hosts = [...network.keys()];
    const addresses = Object.fromEntries(
      hosts.map((host, index) => [host, `unix:${join(dir, `agent-${index}.sock`)}`]),
    );
    const agentOf = (host: string) =>
      keep(startAgent(options, dir, scenes, network, host, servers.urls, addresses[host] ?? ""));
    if (options.poweredOff) for (const host of hosts) await writeFile(join(sysrootOf(scenes, host), OFF_FILE), "");
    else
      for (const [host, agent] of await Promise.all(hosts.map(async (h) => [h, await agentOf(h)] as const)))
        agents.set(host, agent);
    const controllers: Daemon[] = [];
    const controllerAt = (index: number) =>
      keep(startController(options, dir, scenes, servers.urls, addresses, index, controllers[index]?.http));
    const many = Array.from({ length: options.controllers ?? 1 }, (_, index) => controllerAt(index));
    controllers.push(...(await Promise.all(many)));
    const [controller] = controllers;
    if (!controller) throw new MusterError("internal", "a rehearsal needs a controller");
    const stage: Stage = {
      dir,
      worldDir,
      scenes,
      nats: servers,
      agents,
      world,
      boundNodes,
      controller,
      controllers,
      address: controller.address,
      restartController: async (index = 0) => {
        const again = await controllerAt(index);
        controllers[index] = again;
        if (index === 0) stage.controller = again;
      },
      restartAgent: async (host) => {
        agents.set(host, await agentOf(host));
      },
      placeOf: (host) => ({ sysroot: sysrootOf(scenes, host), address: network.get(host) ?? "" }),
      judge: (name) => judge(sceneOf(scenes, name ?? main.cluster.name).worldDir),
      [Symbol.asyncDispose]: strikeOnce,
    };
    // A host with only a proxy never reboots.
    for (const host of hosts.filter((one) => clusters.some((cluster) => firstOn(cluster, one)))) {
      const sysroot = sysrootOf(scenes, host);
      const halt = async () => await agents.get(host)?.kill();
      const restart = async () => {
        await halt();
        await stage.restartAgent(host);
      };
      reboots.push(
        followReboots({ sysroot, restart, halt }, striking.signal).catch((error: unknown) =>
          options.log.error({ error, host }, "cannot start the agent of a rebooted host"),
        ),
      );
    }
    return stage;
  } catch (error) {
    await strikeOnce();
    throw error;
  }
}

async function startWorld(
  { speed, isPaced, seed, signal }: StageOptions,
  dir: string,
  { cluster, definition, start, faults, simulator, worldDir, boundNodes }: Scene,
  network: ReadonlyMap<string, string>,
): Promise<Daemon> {
  const nodes = Object.fromEntries(
    cluster.nodes.map((node) => [
      node.name,
      {
        roles: node.roles,
        address: network.get(node.host) ?? "127.0.0.1",
        member: node.member ?? node.name,
        host: node.host,
        ...(node.id === null ? {} : { id: node.id }),
        ...(node.port === null ? {} : { port: node.port }),
      },
    ]),
  );
  const name = basename(worldDir);
  const config = join(dir, `${name}.json`);
  await writeFile(
    config,
    JSON.stringify({
      cluster: cluster.name,
      dir: worldDir,
      speed,
      pace: findPaceFile(isPaced, dir),
      seed,
      nodes,
      start,
      faults: faults.filter((text) => !parseFault(HOST_FAULTS, text, Object.keys(nodes))),
      options: cluster.options,
      ...(hasOwnSimulator(definition.product)
        ? boundNodes
        : { boundNodes, definition: definitionFile(productsIn(dir), definition.product) }),
      ...simulator,
    }),
  );
  return await startDaemon({
    name: `${definition.product} simulator`,
    argv: [simulatorProgram(definition.product), "--config", config, "--until-stdin-ends"],
    dir,
    logName: name,
    signal,
  });
}

async function startAgent(
  { speed, isPaced, signal, tasks = [] }: StageOptions,
  dir: string,
  scenes: readonly Scene[],
  network: ReadonlyMap<string, string>,
  host: string,
  nats: readonly string[],
  listen: string,
): Promise<Daemon> {
  const address = network.get(host);
  if (!address) throw new MusterError("internal", `host ${host} has no address in this rehearsal`);
  const state = join(dir, "agents", host);
  await mkdir(state, { recursive: true });
  const config = join(state, "agent.yaml");
  const [, ...others] = scenes.filter(({ cluster }) => firstOn(cluster, host));
  const sysroots = Object.fromEntries(others.map((scene) => [scene.cluster.name, sysrootOf([scene], host)]));
  const hasFault = (fault: string) => scenes.some((one) => listFaultsOn(one, host).includes(fault));
  const settings = {
    host,
    state,
    listen,
    nats: { servers: nats },
    runner: "detached",
    logLevel: "info",
    products: [PRODUCTS, productsIn(dir)],
    // Real time, in which a new agent process must start.
    patching: {
      rebootWithin: hasFault("never-reboots") ? "5s" : "15m",
    },
    power: { powerOffWithin: hasFault("shutdown-hangs") ? "5s" : "5m" },
    rehearsal: { speed, pace: findPaceFile(isPaced, dir), address, sysroot: sysrootOf(scenes, host), sysroots },
    tasks: Object.fromEntries(tasks.map((name) => [name, { run: ["/played"] }])),
  };
  await writeFile(config, JSON.stringify(settings));
  return await startDaemon({
    name: `agent of ${host}`,
    argv: [neededProgram("agent/main.ts"), "--config", config],
    dir,
    logName: `agent-${host}`,
    signal,
  });
}

async function startController(
  { speed, isPaced, signal, settings: more = {} }: StageOptions,
  dir: string,
  scenes: readonly Scene[],
  nats: readonly string[],
  addresses: Readonly<Record<string, string>>,
  index: number,
  /** Where the last one served HTTP: browsers look for the next one there. */
  http = "",
): Promise<Daemon> {
  const clusters = join(dir, "clusters");
  const name = index === 0 ? "controller" : `controller-${index + 1}`;
  const state = join(dir, name);
  await mkdir(clusters, { recursive: true });
  await mkdir(state, { recursive: true });
  for (const { cluster, text } of scenes) await writeFile(join(clusters, `${cluster.name}.yaml`), text);
  const config = join(dir, `${name}.yaml`);
  const devices = Object.keys(addresses).map((host) => [host, { agent: join(sysrootOf(scenes, host), FENCE_AGENT) }]);
  const settings = {
    name: index === 0 ? "rehearsal" : `rehearsal-${index + 1}`,
    listen: `unix:${join(dir, `${name}.sock`)}`,
    http: http === "" ? {} : { listen: http.replace("http://", "") },
    nats: { servers: nats, replicas: nats.length === 3 ? 3 : 1 },
    state,
    clusters,
    agents: { addresses },
    power: { devices: Object.fromEntries(devices) },
    products: [PRODUCTS, productsIn(dir)],
    rehearsal: {
      speed,
      pace: findPaceFile(isPaced, dir),
      worlds: Object.fromEntries(scenes.map(({ cluster, worldDir }) => [cluster.name, worldDir])),
    },
    logLevel: "info",
    ...more,
  };
  await writeFile(config, JSON.stringify(settings));
  return await startDaemon({
    name,
    argv: [neededProgram("controller/main.ts"), "--config", config],
    dir,
    logName: name,
    signal,
  });
}

const findPaceFile = (isPaced: boolean | undefined, dir: string) => (isPaced ? join(dir, "pace.json") : undefined);

/** Definitions of products without a simulator of their own. */
export const productsIn = (dir: string) => join(dir, "products");
