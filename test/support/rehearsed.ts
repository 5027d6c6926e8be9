/**
 * A rehearsal for a test: the stage, a client of its controller, and functions that wait for conditions with a deadline.
 */

import { execFile } from "node:child_process";
import { join } from "node:path";
import { setTimeout as after } from "node:timers/promises";
import { promisify } from "node:util";
import type { Assessment } from "../../controller/rehearsal/judge.ts";
import {
  COMMANDS,
  type CommandName,
  installRoot,
} from "../../controller/rehearsal/simulator/products/atscale/paths.ts";
import { type Stage, setStage } from "../../controller/rehearsal/stage.ts";
import { readCluster } from "../../shared/cluster/load-cluster.ts";
import { BUNDLED_PRODUCTS } from "../../shared/config/parts.ts";
import { channel } from "../../shared/grpc/channel.ts";
import { silentLogger } from "../../shared/log.ts";
import { loadProducts } from "../../shared/products/load-products.ts";
import { FleetClient } from "../../shared/wire/fleet-client.ts";
import type { Plan as PlanView } from "../../shared/wire/generated/muster/controller/v1/Plan.ts";
import type { Run as RunView } from "../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { StartRunResponse as Started } from "../../shared/wire/generated/muster/controller/v1/StartRunResponse.ts";
import type { Status as StatusView } from "../../shared/wire/generated/muster/controller/v1/Status.ts";
import { begunOf } from "./begun.ts";
import { eventsOf } from "./journal-files.ts";

/** A machine with two busy cores may be ten times slower than an idle one. */
const WITHIN_MS = 240_000;
/** Enough for a complete restart, with a takeover. */
const RUN_WITHIN_MS = 300_000;
/**
 * A scenario costs as much CPU time as it lasts, because its agents keep probing. No deadline gets shorter than 15 s of real time by this,
 * which a stalling machine needs.
 */
const SPEED = 60;
// Each look is a call of the controller or reads files: more frequent ones take a tenth of a scenario's CPU time.
const POLL_MS = 100;
/** Longer than a plan takes; a frozen controller never answers. */
const CALL_WITHIN_MS = 60_000;
const READ_WITHIN_MS = 10_000;

export interface Rehearsed extends Scene {
  readonly stage: Stage;
}

/** What works on real processes and in virtual time (test/scenarios/scenario.ts). */
export interface Scene extends AsyncDisposable {
  readonly stage: Pick<Stage, "restartAgent" | "restartController"> & {
    readonly controller: { kill(): Promise<void> };
    readonly agents: ReadonlyMap<string, { kill(): Promise<void> }>;
    judge(): Promise<Pick<Assessment, "commands" | "harm" | "twice">>;
  };
  readonly cluster: string;
  readonly until: typeof eventually;
  /** Lets simulated time pass. */
  pass(ms: number): Promise<void>;
  start(verb: string, options?: StartOptions): Promise<Started>;
  /**
   * The same if nothing is wrong: retries while it is refused, because a probe that times out on a busy machine briefly causes a refusal.
   */
  begin(verb: string, options?: StartOptions): Promise<Started>;
  /** The plan that this procedure would have now; executes nothing. */
  plan(verb: string, options?: StartOptions): Promise<PlanView>;
  status(): Promise<StatusView>;
  /** Sets or clears a fault. */
  fault(text: string, on?: boolean): Promise<void>;
  /** Somebody runs a vendor's command on the node, without Muster. Waits until it has ended. */
  byHand(node: string, command: CommandName): Promise<void>;
  run(): Promise<RunView>;
  /**
   * Waits until the run is done, failed, aborted or paused. On a stalling machine, a run rightly pauses at a deadline: then it is resumed,
   * as a person would do, unless `atDeadline` says that the test is about this pause.
   */
  settled(atDeadline?: "resume" | "stay"): Promise<RunView>;
  ask(what: "pause" | "abort"): Promise<RunView>;
  resume(accept?: string[]): Promise<RunView>;
  retry(node: string): Promise<RunView>;
  skip(node: string, reason: string): Promise<RunView>;
  /** Any other call of the API, by its name in the client. */
  call<T>(method: string, request: object): Promise<T>;
  /** Vendor commands in the order in which the simulator recorded them, as "node command"; simultaneous ones are sorted by node. */
  begun(): Promise<string[]>;
  /** The run's events from the controllers' own journal files: the longest copy. */
  events(run: string): Promise<Record<string, unknown>[]>;
}

export interface StartOptions {
  readonly leader?: string;
  readonly overrides?: string[];
  readonly without?: string[];
  readonly nodes?: string[];
  /** Options of the product for this run only. */
  readonly set?: Record<string, unknown>;
  readonly onPause?: string;
}

export interface RehearsedOptions {
  readonly text: string;
  readonly start?: "up" | "stopped";
  readonly tasks?: readonly string[];
  readonly speed?: number;
  readonly faults?: string[];
  readonly leader?: string;
  readonly simulator?: Record<string, unknown>;
  /** Cluster files of further clusters with their own hosts, in the same initial state as the first. */
  readonly beside?: readonly string[];
  /** Number of controllers that share the journal, and of nats-servers that store it. */
  readonly controllers?: number;
  readonly natsServers?: 1 | 3;
  /** More keys of controller.yaml. */
  readonly settings?: Readonly<Record<string, unknown>>;
}

export async function rehearsed({
  text,
  start = "up",
  speed = SPEED,
  faults = [],
  leader,
  simulator = {},
  beside = [],
  tasks = [],
  controllers = 1,
  natsServers = 1,
  settings = {},
}: RehearsedOptions): Promise<Rehearsed> {
  const { definitions } = loadProducts([BUNDLED_PRODUCTS]);
  const { cluster, definition } = readCluster("test.yaml", text, definitions);
  const ending = new AbortController();
  const bearers = leader === undefined ? {} : { leader };
  const log = silentLogger();
  const others = beside.map((other) => ({
    ...readCluster("beside.yaml", other, definitions),
    text: other,
    start,
    faults: [],
    boundNodes: {},
  }));
  const stage = await setStage({
    beside: others,
    tasks,
    cluster,
    definition,
    text,
    start,
    speed,
    faults,
    boundNodes: bearers,
    simulator,
    log,
    seed: 1,
    controllers,
    natsServers,
    settings,
    signal: ending.signal,
  });
  const clients = stage.controllers.map(({ address }) => new FleetClient(...channel(address, undefined)));
  let at = 0;
  const call = <T>(method: string, request: object) =>
    patiently<T>(
      () => unary<T>(clients[at % clients.length] ?? clients[0], method, request),
      () => {
        at += 1;
      },
    );
  await eventually(
    "the controller leads",
    async () => (await call<{ clusters: unknown[] }>("listClusters", {})).clusters.length > beside.length,
  );
  return {
    ...operate(cluster.name, call, eventually),
    stage,
    pass: (ms) => after(ms / speed),
    fault: async (text, on = true) => {
      await promisify(execFile)(join(stage.worldDir, "fault"), on ? [text] : ["--clear", text]);
    },
    byHand: (node, command) => {
      const ended = promisify(execFile)(join(installRoot(stage.worldDir, node), COMMANDS[command])).then(() => {});
      // If a test fails before it awaits this, it has its own reason.
      ended.catch(() => {});
      return ended;
    },
    begun: async () => begunOf((await stage.judge()).commands),
    events: (id) => eventsOf(stage, id),
    [Symbol.asyncDispose]: async () => {
      for (const client of clients) client.close();
      await stage[Symbol.asyncDispose]();
      ending.abort();
    },
  };
}

/** What an operator does through the API. */
export function operate(
  cluster: string,
  call: Scene["call"],
  until: Scene["until"],
): Omit<Scene, "stage" | "pass" | "fault" | "byHand" | "begun" | "events" | typeof Symbol.asyncDispose> {
  const run = () => call<RunView>("getRun", { run: cluster });
  const startRun = (verb: string, options: StartOptions = {}) => {
    const { onPause = "ask" } = options;
    return call<Started>("startRun", {
      cluster,
      verb,
      options: wireOptions(options),
      who: "test",
      reason: "test",
      onPause,
    });
  };
  return {
    until,
    cluster,
    start: startRun,
    begin: async (verb, options = {}) => {
      let last = await startRun(verb, options);
      await until(
        `a ${verb} is refused no more`,
        async () => {
          if (last.run === null) last = await startRun(verb, options);
          return last.run !== null;
        },
        () => last.plan?.refused.map(({ rule, message }) => `${rule}: ${message}`).join("; ") ?? "",
      );
      return last;
    },
    plan: (verb, options = {}) => call("makePlan", { cluster, verb, options: wireOptions(options), who: "test" }),
    status: () => call("getStatus", { cluster }),
    run,
    call,
    settled: async (atDeadline = "resume") => {
      let last: RunView | null = null;
      await until(
        "the run ends or pauses",
        async () => {
          last = await run();
          if (atDeadline === "resume" && isLate(last)) {
            await call("resume", { run: cluster, who: "test", accept: [] });
            return false;
          }
          return last.state !== "running" && last.state !== "aborting";
        },
        () => `${last?.state}: ${last?.sentence}`,
        RUN_WITHIN_MS,
      );
      return last ?? (await run());
    },
    ask: (what) => call(what, { run: cluster, who: "test", reason: "test" }),
    resume: (accept = []) => call("resume", { run: cluster, who: "test", accept }),
    retry: (node) => call("retry", { run: cluster, who: "test", node }),
    skip: (node, reason) => call("skip", { run: cluster, who: "test", node, reason }),
  };
}

/** Paused because of a deadline, and nothing else. */
export const isLate = ({ state, pause }: RunView): boolean => state === "paused" && pause?.rule === "deadline";

/** Calls this controller and no other. */
export async function direct<T>(scene: Rehearsed, index: number, method: string, request: object): Promise<T> {
  const client = new FleetClient(...channel(scene.stage.controllers[index]?.address ?? "", undefined));
  try {
    return await unary<T>(client, method, request);
  } finally {
    client.close();
  }
}

/** Index of the leading controller, according to itself; -1 if none of the called ones leads. */
export async function leaderOf(scene: Rehearsed, except: readonly number[] = []): Promise<number> {
  for (const index of scene.stage.controllers.keys()) {
    if (except.includes(index)) continue;
    // Requests something that does not exist: the leader says so, and a standby names the leader.
    const error = await direct(scene, index, "resume", { run: "nobody", who: "test" }).catch((e: unknown) => e);
    if ((error as { code?: number }).code === 5) return index;
  }
  return -1;
}

const wireOptions = ({ leader = "", overrides = [], without = [], nodes = [], set }: StartOptions) => ({
  leader,
  overrides,
  without,
  nodes,
  setJson: set === undefined ? "" : JSON.stringify(set),
});

export async function eventually(
  what: string,
  holds: () => Promise<boolean> | boolean,
  last: () => string | Promise<string> = () => "",
  withinMs = WITHIN_MS,
): Promise<void> {
  const until = performance.now() + withinMs;
  while (!(await holds())) {
    if (performance.now() > until) throw new Error(`${what}: not within ${withinMs / 1000} s. ${await last()}`);
    await after(POLL_MS);
  }
}

/** A controller that was just killed returns in a moment, and another one may lead meanwhile: `elsewhere` switches to it. */
export async function patiently<T>(work: () => Promise<T>, elsewhere: () => void = () => undefined): Promise<T> {
  const until = performance.now() + WITHIN_MS;
  for (;;) {
    try {
      return await work();
    } catch (error) {
      const code = (error as { code?: number }).code;
      const details = (error as { details?: string }).details ?? "";
      const passing = code === 14 || code === 4 || details.includes("does not lead");
      if (!passing || performance.now() > until) throw error;
      elsewhere();
      await after(POLL_MS);
    }
  }
}

export function unary<T>(
  client: InstanceType<typeof FleetClient> | undefined,
  method: string,
  request: object,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const methods = client as unknown as Record<
      string,
      (r: object, o: object, done: (e: Error | null, a: T) => void) => void
    >;
    methods[method]?.call(
      client,
      request,
      { deadline: Date.now() + (/^(get|list)/.test(method) ? READ_WITHIN_MS : CALL_WITHIN_MS) },
      (error: Error | null, answer: T) => (error ? reject(error) : resolve(answer)),
    );
  });
}
