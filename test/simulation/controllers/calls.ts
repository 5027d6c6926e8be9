/**
 * Calls from a simulated controller to agents: the real service on the other side, and a network on which a call may be lost, late,
 * duplicated, or handled long after its caller gave up.
 */
import {
  type Agents,
  CALL_WITHIN_MS,
  type CommandUpdate,
  ENDS_WITHIN_MS,
  type HostFacts,
  type WireCommand,
} from "../../../controller/runtime/agents/agents.ts";
import { MusterError } from "../../../shared/errors.ts";
import { fromServiceError, KEEPALIVE_TIME_MS, KEEPALIVE_TIMEOUT_MS } from "../../../shared/grpc/channel.ts";
import type { DescribeResponse } from "../../../shared/wire/generated/muster/agent/v1/DescribeResponse.ts";
import type { FenceInput } from "../../../shared/wire/generated/muster/agent/v1/Fence.ts";
import type { SimHost } from "../hosts/host.ts";
import type { SimClock } from "../kernel/clock.ts";
import type { SimNetwork } from "../kernel/network.ts";
import type { SimProcess } from "../kernel/process.ts";

export interface CallPorts {
  readonly process: SimProcess;
  /** The controller's host. */
  readonly host: string;
  readonly clock: SimClock;
  readonly network: SimNetwork;
  readonly hosts: ReadonlyMap<string, SimHost>;
  readonly fence: () => FenceInput;
  readonly onSent: (id: string) => void;
  /** An agent has accepted a request, or answered one. */
  readonly onTaken: (host: SimHost, fence: FenceInput, id: string | null) => void;
  readonly onAnswered: (host: SimHost, fence: FenceInput) => void;
}

type Method = "Describe" | "Execute" | "Settle" | "Look" | "CloseRun" | "HoldUnits" | "LiftHolds";

export function simAgents(ports: CallPorts): Agents {
  const { process, fence } = ports;
  const call = <T>(host: string, method: Method, request: object): Promise<T> =>
    process.call(`agent.${method}`, () => reach<T>(ports, host, method, { fence: fence(), ...request }));
  return {
    describe: (host, _routine, asked) =>
      call<DescribeResponse>(host, "Describe", { ...asked }).then((answer) => ({
        ...answer,
        ...(ports.hosts.get(host)?.reportsDependents === false && { dependents: null }),
        controlUnits: ports.hosts.get(host)?.controlUnits ?? [],
      })),
    findServers: (host) => call<DescribeResponse>(host, "Describe", { withServers: true }),
    hostFacts: async (host) => {
      const { bootUnits, alive } = ports.hosts.get(host) ?? {};
      if (!bootUnits || !alive) throw new MusterError("internal", "this simulated host tells no facts");
      return { bootUnits } as HostFacts;
    },
    probe: (host, { looks, watch, ...order }) => {
      const floorMs = ports.hosts.get(host)?.watchFloorMs ?? null;
      return call(host, "Look", {
        watch: watch && floorMs !== null ? { ...watch, atLeastMs: Math.max(watch.atLeastMs ?? 0, floorMs) } : null,
        forget: [],
        ...order,
        looks: looks.map(({ node, probes }) => ({ node: onWire(node), probes: [...probes] })),
      });
    },
    execute: async (host, { id, node, action, parameters }) => {
      ports.onSent(id);
      const parametersJson = JSON.stringify(parameters);
      const request = { id, node: onWire(node), action, parametersJson, endsWithinMs: ENDS_WITHIN_MS };
      return whole((await call<{ command: WireCommand }>(host, "Execute", request)).command);
    },
    resolveCommands: async (host, ids) =>
      (await call<{ commands: WireCommand[] }>(host, "Settle", { ids: [...ids] })).commands.map(whole),
    closeRun: async (host, run) => {
      await call(host, "CloseRun", { run });
    },
    holdUnits: async (host, id, node) => {
      await call(host, "HoldUnits", { id, node: onWire(node) });
    },
    liftHolds: async (host, ids, running) => {
      await call(host, "LiftHolds", { ids: [...ids], running: running.map(onWire) });
    },
    watch: (host, id, offset, signal) => follow(ports, host, { fence: fence(), id, offset }, signal),
    end: () => undefined,
  };
}

function reach<T>(
  ports: CallPorts,
  name: string,
  method: Method,
  request: { fence: FenceInput; id?: string },
): Promise<T> {
  const { clock, network, hosts, host: from } = ports;
  const host = hosts.get(name);
  if (!host) return Promise.reject(new MusterError("agent-away", `no host ${name}`));
  return new Promise((resolve, reject) => {
    const giveUp = clock.after(CALL_WITHIN_MS, () => reject(new MusterError("agent-away", `${name} does not answer`)));
    const back = (how: () => void) =>
      network.send(name, from, () => {
        giveUp();
        how();
      });
    const away = method === "Execute" ? "sendCommand" : "send";
    network[away](from, name, () => {
      ports.onTaken(host, request.fence, request.id ?? null);
      host.handle(method, request).then(
        (answer) => {
          if (method !== "Describe") ports.onAnswered(host, request.fence);
          back(() => resolve(answer as T));
        },
        (error: unknown) => back(() => reject(fromServiceError(error, "agent-away"))),
      );
    });
  });
}

/** A cut cable sends no reset: keepalive detects it. */
const SILENCE_MS = KEEPALIVE_TIME_MS + KEEPALIVE_TIMEOUT_MS;

async function* follow(
  { process, clock, network, hosts, host: from }: CallPorts,
  name: string,
  request: object,
  signal: AbortSignal,
): AsyncIterable<CommandUpdate> {
  await process.call("agent.Watch", () => undefined);
  const host = hosts.get(name);
  if (!host || !network.joined(from, name)) {
    await process.clock.sleep(CALL_WITHIN_MS);
    throw new MusterError("agent-away", `${name} does not answer`);
  }
  const arrived: (CommandUpdate | "ended" | Error)[] = [];
  let wake = () => {};
  const take = (one: CommandUpdate | "ended" | Error) => {
    if (network.joined(from, name)) {
      arrived.push(one);
      wake();
    } else clock.after(SILENCE_MS, () => take(new MusterError("agent-away", `${name} fell silent`)));
  };
  const cancel = host.stream(request, {
    message: (message) => take(message as CommandUpdate),
    ended: () => take("ended"),
    broken: (error) => take(error),
  });
  const aborted = () => wake();
  signal.addEventListener("abort", aborted, { once: true });
  try {
    for (;;) {
      const one = arrived.shift();
      if (signal.aborted || one === "ended") return;
      if (one instanceof Error) throw fromServiceError(one, "agent-away");
      if (one) {
        await process.reached();
        yield { ...one, command: one.command ? whole(one.command) : null };
      } else
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
    }
  } finally {
    signal.removeEventListener("abort", aborted);
    cancel();
  }
}

/** Fills in missing fields like the decoder. */
const whole = (command: WireCommand): WireCommand => ({ ...BLANK_COMMAND, ...command });
export const BLANK_COMMAND = {
  ...{ id: "", outcome: "OUTCOME_UNSPECIFIED" as const, exitCode: 0, signal: "", reason: "", code: "" },
  ...{ startedMs: 0, endedMs: 0, outputBytes: 0, outputCapped: false, boot: "" },
};

const onWire = <T extends { keysJson?: string; optionsJson?: string }>(node: T) => ({ ...node });
