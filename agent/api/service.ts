/**
 * The agent's gRPC service: decodes each call, checks its fence, and delegates it.
 * It must never act on a call whose fence was not checked.
 */

import { HOST_ACTIONS, isHostAction } from "../../shared/config/patching.ts";
import { parseJson } from "../../shared/document/parse-json.ts";
import { MusterError } from "../../shared/errors.ts";
import { streaming, unary } from "../../shared/grpc/handlers.ts";
import type { Service } from "../../shared/grpc/service.ts";
import { LIMITS } from "../../shared/limits.ts";
import type { Logger } from "../../shared/log.ts";
import { HOOK_POINTS } from "../../shared/tasks.ts";
import { AGENT_SERVICE, AgentClient } from "../../shared/wire/agent-client.ts";
import type { AgentHandlers } from "../../shared/wire/generated/muster/agent/v1/Agent.ts";
import type { CommandInput as WireCommand } from "../../shared/wire/generated/muster/agent/v1/Command.ts";
import type { CommandUpdateInput as WireUpdate } from "../../shared/wire/generated/muster/agent/v1/CommandUpdate.ts";
import type { DependentNodes } from "../../shared/wire/generated/muster/agent/v1/DependentNodes.ts";
import type { Fence as WireFence } from "../../shared/wire/generated/muster/agent/v1/Fence.ts";
import type { HostFactsResponse } from "../../shared/wire/generated/muster/agent/v1/HostFactsResponse.ts";
import type { Look as WireLook } from "../../shared/wire/generated/muster/agent/v1/Look.ts";
import type { RunningServers } from "../../shared/wire/generated/muster/agent/v1/RunningServers.ts";
import type { ServerPackages } from "../../shared/wire/generated/muster/agent/v1/ServerPackages.ts";
import type { Command, Outcome } from "../commands/command-outcome.ts";
import type { Commands } from "../commands/commands.ts";
import type { Fence, FenceToken } from "../commands/fence.ts";
import { decodeHostCommand, describeHostCommand } from "../commands/host-commands.ts";
import { ONLY_OBSERVES } from "../commands/node-guard.ts";
import { inspectTask, listOfferedTasks } from "../commands/tasks.ts";
import type { UnitHolds } from "../commands/unit-holds.ts";
import { decodeNode, type NodeRef } from "../node-ref.ts";
import type { TryLaunch } from "../probes/probe-dependencies.ts";
import type { AgentIdentity, ProbeRequest, ProbeService } from "./api-types.ts";

export interface AgentServiceDependencies {
  readonly identity: AgentIdentity;
  readonly fence: Fence;
  readonly commands: Commands;
  readonly holds?: UnitHolds | undefined;
  /** Those that a controller has named. */
  readonly listNodes?: () => readonly NodeRef[];
  readonly probes: ProbeService;
  readonly hostFacts: () => Promise<HostFactsResponse>;
  readonly controlUnits?: () => string[];
  readonly findServers?: () => Promise<RunningServers>;
  readonly findServerPackages?: () => Promise<ServerPackages>;
  /** Left out on a host whose nodes run without systemd. */
  readonly findDependents?: ((nodes: readonly NodeRef[]) => Promise<DependentNodes>) | undefined;
  readonly tryLaunch?: TryLaunch | undefined;
  readonly log: Logger;
  /** Gets the keys of removed controllers that an accepted call names. */
  readonly onRemovedControllers?: (keys: readonly string[]) => void;
  readonly onNatsGroup?: (servers: readonly string[], failed: readonly string[]) => void;
}

export function agentService(dependencies: AgentServiceDependencies): Service {
  const { commands, holds, fence, identity, probes: looker, log, onRemovedControllers } = dependencies;
  const pass = async (wire: WireFence | null): Promise<FenceToken> => {
    const { journal = "", epoch = 0, controller = "", removedControllers = [] } = wire ?? {};
    const token = { journal, epoch, controller };
    await fence.check(token);
    onRemovedControllers?.(removedControllers);
    if (wire?.natsServers?.length) dependencies.onNatsGroup?.(wire.natsServers, wire.failedNatsServers);
    return token;
  };
  const onError = (error: unknown) => {
    if (!(error instanceof MusterError) || error.code === "internal") log.error({ err: error }, "call failed");
    else log.warn({ code: error.code, why: error.message }, "call refused");
  };
  const handlers: AgentHandlers = {
    Describe: unary(async (request) => {
      await pass(request.fence);
      const { journal, epoch } = fence.followed ?? { journal: "", epoch: 0 };
      const { tasks = [], cluster } = request;
      atMost(tasks.length, HOOK_POINTS.length, "tasks");
      const asked = cluster && tasks.length === 0 ? (dependencies.listNodes?.() ?? []) : [];
      const nodes = asked.filter((node) => node.cluster === cluster);
      return {
        boots: holds ? await Promise.all(nodes.map((node) => holds.describeBoot(node))) : [],
        tasks: await Promise.all(
          tasks.map(async (action) => ({
            ...(await inspectTask(commands.patching, action, cluster, dependencies.tryLaunch)),
            canHold: holds !== undefined,
          })),
        ),
        offered: { tasks: listOfferedTasks(commands.patching) },
        ...identity,
        digests: { ...identity.digests },
        journal,
        epoch,
        hostCommands: HOST_ACTIONS.map((action) => describeHostCommand(commands.patching, action)),
        controlUnits: dependencies.controlUnits?.() ?? [],
        servers: (request.withServers && (await dependencies.findServers?.())) || null,
        serverPackages: (request.withPackages && (await dependencies.findServerPackages?.())) || null,
        dependents: request.withDependents
          ? ((await dependencies.findDependents?.(dependencies.listNodes?.() ?? [])) ?? { found: [], error: "" })
          : null,
        open: commands.open().map(encodeCommand),
      };
    }, onError),
    Execute: unary(async (request) => {
      const token = await pass(request.fence);
      const { id, action } = request;
      const given = parameters(request.parametersJson);
      const commandRequest =
        isHostAction(action) && !request.node?.cluster
          ? decodeHostCommand(id, action, given)
          : { id, action, node: decodeNode(request.node), parameters: given };
      const command = await commands.execute(token, commandRequest);
      const endsWithinMs = Math.min(request.endsWithinMs, LIMITS.answerWaitsMs);
      return { command: encodeCommand(endsWithinMs > 0 ? await commands.ending(command, endsWithinMs) : command) };
    }, onError),
    WatchCommand: streaming(async function* (request, signal): AsyncGenerator<WireUpdate> {
      await pass(request.fence);
      for await (const { offset, output, command } of commands.watch(request.id, request.offset, signal))
        yield { offset, output, command: encodeCommand(command) };
    }, onError),
    Settle: unary(async (request) => {
      const token = await pass(request.fence);
      atMost(request.ids.length, LIMITS.commandIds, "ids");
      return { commands: (await commands.settle(token, request.ids)).map(encodeCommand) };
    }, onError),
    Cancel: unary(async (request) => {
      await pass(request.fence);
      return { command: encodeCommand(await commands.cancel(request.id)) };
    }, onError),
    Look: unary(async (request) => {
      const asker = await pass(request.fence);
      const { token, beatMs, raw, once, light, forStart, forget } = request;
      atMost(forget.length, LIMITS.nodesPerHost, "clusters");
      const looks = decodeLooks(request.looks);
      const watch = request.watch ? { ...request.watch, looks: decodeLooks(request.watch.looks) } : null;
      const receipt = looker.request({ token, asker, looks, beatMs, raw, once, light, forStart, forget, watch });
      return { ...receipt, watching: watch !== null };
    }, onError),
    HostFacts: unary(async (request) => {
      await pass(request.fence);
      return await dependencies.hostFacts();
    }, onError),
    CloseRun: unary(async (request) => {
      await pass(request.fence);
      if (!request.run) throw new MusterError("bad-parameter", "the request has no run");
      return { forgotten: await commands.close(request.run) };
    }, onError),
    HoldUnits: unary(async (request) => {
      await pass(request.fence);
      if (commands.patching?.observeOnly) throw new MusterError("observe-only", ONLY_OBSERVES);
      if (!holds) throw new MusterError("bad-parameter", "only an agent with the runner systemd can hold units");
      await holds.hold(request.id, decodeNode(request.node));
      return {};
    }, onError),
    LiftHolds: unary(async (request) => {
      await pass(request.fence);
      atMost(request.ids.length, LIMITS.commandIds, "ids");
      if (commands.patching?.observeOnly) throw new MusterError("observe-only", ONLY_OBSERVES);
      atMost(request.running.length, LIMITS.commandIds, "nodes");
      await holds?.lift(request.ids);
      for (const node of request.running) void holds?.activateUnits(decodeNode(node));
      return {};
    }, onError),
  };
  return { name: AGENT_SERVICE, definition: AgentClient.service, handlers };
}

function decodeLooks(looks: readonly WireLook[]): ProbeRequest["looks"] {
  atMost(looks.length, LIMITS.nodesPerHost, "nodes");
  for (const { probes } of looks) atMost(probes.length, LIMITS.names, "probes of a node");
  return looks.map(({ node, probes }) => ({ node: decodeNode(node), probes }));
}

function atMost(count: number, max: number, what: string): void {
  if (count > max) throw new MusterError("bad-parameter", `the request has ${count} ${what}, more than ${max}`);
}

function parameters(json: string): Readonly<Record<string, unknown>> {
  atMost(json.length, LIMITS.optionsCharacters, "characters of parameters");
  try {
    const value = parseJson(json || "{}");
    if (typeof value === "object" && value !== null && !Array.isArray(value)) return value as Record<string, unknown>;
  } catch {
    // Reported below.
  }
  throw new MusterError("bad-parameter", `parameters are not a JSON object: ${json.slice(0, 200)}`);
}

/** Encodes commands for the wire (pure). */
function encodeCommand(command: Command): WireCommand {
  const { id, startedMs, endedMs, outputBytes, outputCapped, boot = "" } = command;
  return { id, startedMs, endedMs, outputBytes, outputCapped, boot, ...encodeOutcome(command.is) };
}

function encodeOutcome(is: Outcome): Partial<WireCommand> {
  switch (is.outcome) {
    case "running":
      return { outcome: "RUNNING" };
    case "exited":
      return { outcome: "EXITED", exitCode: is.exitCode, reason: is.reason ?? "" };
    case "signalled":
      return { outcome: "SIGNALLED", signal: is.signal };
    case "refused":
      return { outcome: "REFUSED", code: is.code, reason: is.reason };
    case "void":
      return { outcome: "VOID" };
    case "interrupted":
      return { outcome: "INTERRUPTED", reason: is.reason };
    case "unknown":
      return { outcome: "UNKNOWN", code: is.code ?? "", reason: is.reason };
  }
}
