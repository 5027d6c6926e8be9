/**
 * The stage of an AtScale scenario. `npm test` runs it in virtual time, with the real API handlers, controller, agents and model, so that the
 * machine's load cannot change the result. `npm run long` runs the same scenario on real processes.
 */
import { hash } from "node:crypto";
import { seen } from "../../agent/probes/probe-answer.ts";
import { fleetHandlers } from "../../controller/api/fleet-service.ts";
import { localCalls } from "../../controller/api/local-calls.ts";
import { findRepeated, type RecordedCommand } from "../../controller/rehearsal/judge.ts";
import { printConfig } from "../../controller/rehearsal/simulator/products/atscale/world/wanted.ts";
import type { ProbeDefinition } from "../../shared/definition/schema.ts";
import { LOCAL } from "../../shared/identity/caller.ts";
import { silentLogger } from "../../shared/log.ts";
import type { Yield } from "../../shared/state/observation.ts";
import type { UnaryMethod } from "../../shared/wire/fleet-methods.ts";
import { Fleet } from "../simulation/cases/fleet.ts";
import { AtscaleHosts, product } from "../simulation/products/atscale.ts";
import type { Site } from "../simulation/products/model.ts";
import type { Output } from "../simulation/products/running-model.ts";
import { begunOf } from "../support/begun.ts";
import { operate, type RehearsedOptions, rehearsed, type Scene } from "../support/rehearsed.ts";

const POLL_MS = 5_000;
const WITHIN_MS = 3_600_000;

export const scenario: (options: RehearsedOptions) => Promise<Scene> = process.env.MUSTER_LONG
  ? rehearsed
  : simulateScene;

async function simulateScene({ text, start = "up", faults = [], leader = "e1" }: RehearsedOptions): Promise<Scene> {
  const build = (site: Site) => new RecordingHosts(site, { seed: 1, leader, start });
  const fleet = new Fleet(product.definition, text, build, true);
  const { hosts, clock, controller } = fleet;
  for (const fault of faults) hosts.fault(fault);
  const wait = runClockWhileWaiting(fleet);
  const pass = (ms: number) => wait(clock.sleep(ms));
  const until: Scene["until"] = async (what, holds, last) => {
    for (const endMs = clock.nowMs + WITHIN_MS; !(await holds()); await pass(POLL_MS))
      if (clock.nowMs > endMs) throw new Error(`${what}: never. ${await last?.()}`);
  };
  const connect = async () => {
    await until("the controller leads", () => controller.leads);
    if (!controller.office) throw new TypeError("no controller leads");
    const handlers = fleetHandlers(
      controller.office,
      silentLogger(),
      new AbortController().signal,
      controller.process.clock,
    );
    return localCalls(
      () => {},
      (method) => handlers[method],
    );
  };
  let api = await connect();
  const call = <T>(name: string, request: object) => {
    const method = name.replace(/^./, (first) => first.toUpperCase()) as UnaryMethod;
    return wait(api.call(method, request, LOCAL)) as Promise<T>;
  };
  await call("apply", { file: "test.yaml", text, who: "test" });
  return {
    ...operate(fleet.cluster.name, call, until),
    stage: {
      controller: { kill: async () => fleet.crash() },
      agents: new Map(fleet.cluster.nodes.map(({ host }) => [host, { kill: async () => fleet.cutOff(host) }])),
      restartController: async () => {
        fleet.takeOver();
        api = await connect();
      },
      restartAgent: async (host) => {
        fleet.host(host).killAgent();
        fleet.cutOff(host, false);
      },
      judge: async () => ({ commands: [...hosts.commands], harm: [...hosts.harms], ...findRepeated(hosts.commands) }),
    },
    pass,
    fault: async (fault, on) => hosts.fault(fault, on),
    byHand: async (node, command) => void (await wait(hosts.call(node, command))),
    begun: async () => begunOf(hosts.commands),
    events: async (run) => {
      const all = fleet.events();
      const from = all.findIndex((event) => event.type === "run-created" && event.run === run);
      const to = all.findIndex((event, at) => at > from && event.type === "run-created");
      return all.slice(from, to < 0 ? undefined : to).map((event) => ({ ...event }));
    },
    [Symbol.asyncDispose]: async () => {},
  };
}

/** Time passes while the test waits for something, also for several things at once. A wait rejects at a fault that the witness finds. */
export function runClockWhileWaiting(fleet: Pick<Fleet, "until">): <T>(work: Promise<T>) => Promise<T> {
  const waiting = new Set<(error: unknown) => void>();
  let isRunning = false;
  const runClock = async () => {
    isRunning = true;
    try {
      while (waiting.size > 0) await fleet.until(() => waiting.size === 0, "what the test waits for");
    } catch (error) {
      for (const reject of waiting) reject(error);
    }
    isRunning = false;
  };
  return (work) =>
    new Promise((resolve, reject) => {
      waiting.add(reject);
      work.finally(() => waiting.delete(reject)).then(resolve, reject);
      if (!isRunning) void runClock();
    });
}

/** Keeps the same log of commands as a rehearsal's simulator. */
class RecordingHosts extends AtscaleHosts {
  readonly commands: RecordedCommand[] = [];

  protected override async execute(node: string, argv: readonly string[], withinMs?: number): Promise<Output> {
    const n = this.begun.length;
    const running = super.execute(node, argv, withinMs);
    const command = this.begun[n]?.command;
    if (command === undefined) return await running;
    const call = { n, node, command, at: "", pid: 1 };
    this.commands.push({ ...call, event: "began", simMs: this.clock.nowMs, exit: null });
    const output = await running;
    this.commands.push({ ...call, event: "ended", simMs: this.clock.nowMs, exit: output.exit });
    return output;
  }

  protected override observe(node: string, probe: ProbeDefinition): Yield {
    if (!("file" in probe)) return super.observe(node, probe);
    return seen({ exists: true, sha256: hash("sha256", printConfig(this.world, node)) });
  }
}
