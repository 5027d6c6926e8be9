/** Plans a drain, a return or a patch from new observations, and from what each agent says that it may run. Changes nothing. */

import { createHash } from "node:crypto";
import { findNode } from "../../../shared/cluster/cluster.ts";
import type { HostAction } from "../../../shared/config/patching.ts";
import { describeError } from "../../../shared/text.ts";
import type { DescribeResponse } from "../../../shared/wire/generated/muster/agent/v1/DescribeResponse.ts";
import type { Agents } from "../../agents/agents.ts";
import { type HostOrderVerb, listNodesOn, type OrderScope, selectRunOptions } from "../../orders/hosts/host-scope.ts";
import { ACTIONS_FOR, type PatchedCluster, sequenceDrain, sequencePatch } from "../../orders/hosts/sequence-hosts.ts";
import { unknownNeeds } from "../../orders/needs.ts";
import type { SequencedStep } from "../../orders/sequence.ts";
import { applyOverrides } from "../../plan/checks/overrides.ts";
import { clusterState } from "../../plan/cluster-state.ts";
import { canDrain } from "../../plan/drain/roll-halves.ts";
import type { Plan, PlannedPhase, Refusal } from "../../plan/plan-types.ts";
import { listed } from "../../run/model/truncate-evidence.ts";
import type { ClusterRegistry, KnownCluster } from "../../store/cluster-registry.ts";
import type { StoredState } from "../../store/projection.ts";
import { needsAmong } from "../planning/dependency-check.ts";
import type { PlannedOrder } from "../planning/order-planner.ts";
import type { Planner } from "../planning/planner.ts";
import { refuseStopped, refuseUnreadClusters } from "./reboot-check.ts";

export interface HostPlanDependencies {
  /** Of this controller: by default its host's. */
  readonly name: string;
  readonly clusters: ClusterRegistry;
  readonly planner: Planner;
  readonly agents: Agents;
  readonly store: { readonly state: StoredState };
}

/** `scope` is resolved. Throws needs-cycle, and planning errors. */
export async function planHostOrder(
  dependencies: HostPlanDependencies,
  scope: OrderScope & { readonly verb: HostOrderVerb },
): Promise<PlannedOrder> {
  const { verb } = scope;
  const { steps, plans, warnings } = await (verb === "patch"
    ? planPatch(dependencies, scope)
    : planDrain(dependencies, verb, scope));
  const decisive = JSON.stringify([steps, plans.map(({ id }) => id), scope.options.parallel]);
  const id = createHash("sha256").update(decisive).digest("hex").slice(0, 8);
  const unknown = unknownNeeds(needsAmong(dependencies.clusters.known), scope.clusters);
  const ofHosts =
    verb === "return"
      ? await refuseBusyHosts(dependencies, scope)
      : refuseUnreadClusters(dependencies.clusters, scope.options.overrides);
  return {
    id,
    verb,
    steps,
    plans: plans.map((plan) => ({ ...plan, refused: [...ofHosts, ...plan.refused] })),
    warnings: [...warnings, ...unknown],
  };
}

/** An aborted or skipped patch may still be running, and an accepted reboot may still come. */
async function refuseBusyHosts(
  { store, agents }: HostPlanDependencies,
  { options }: OrderScope,
): Promise<readonly Refusal[]> {
  const commands = [...store.state.orders.values()].flatMap((order) => [...(order.commands?.values() ?? [])]);
  const refusals = (options.hosts ?? []).map(async (host) => {
    const last = commands.findLast((command) => command.host === host);
    if (last?.life.is !== "running") return [];
    const agent = await agents.describe(host).catch(() => null);
    const isOpen =
      last.action === "reboot" || last.action === "power-off" || agent?.open.some(({ id }) => id === last.id);
    if (agent && (agent.boot !== last.boot || !isOpen)) return [];
    return {
      rule: "host-busy",
      message: `${last.action} on ${host} (${last.id}) has no result yet`,
      passesWhen: last.action === "reboot" ? "the host has rebooted" : "that command has ended",
      override: `host-busy:${host}`,
      risk: "its nodes count as up, and may go down at any moment",
    };
  });
  return applyOverrides((await Promise.all(refusals)).flat(), options.overrides).refused;
}

type Draft = Pick<PlannedOrder, "steps" | "plans" | "warnings">;

async function planDrain(
  { clusters, planner }: HostPlanDependencies,
  verb: "drain" | "return",
  scope: OrderScope,
): Promise<Draft> {
  const affected = scope.clusters.map((name) => clusters.get(name).cluster);
  const steps = sequenceDrain(verb, scope.options.hosts ?? [], affected, needsAmong(clusters.known));
  const plans = steps.map(({ cluster, nodes }) =>
    planner.plan(cluster, verb, selectRunOptions(scope, clusters.get(cluster).cluster, nodes), new Set(scope.clusters)),
  );
  return { steps, plans: await Promise.all(plans), warnings: [] };
}

async function planPatch(dependencies: HostPlanDependencies, scope: OrderScope): Promise<Draft> {
  const { clusters, planner, agents, name } = dependencies;
  const { hosts = [], reboot = "if-needed" } = scope.options;
  const previews = await Promise.all(scope.clusters.map((one) => previewCluster(planner, clusters.get(one), scope)));
  const inspected = await Promise.all(hosts.map((host) => inspectHost(agents, host, ACTIONS_FOR[reboot])));
  const control = inspected.flatMap(({ host, agent }) => (host === name || agent?.controlUnits.length ? [host] : []));
  const needs = needsAmong(clusters.known);
  const byHost = new Map(inspected.map((one) => [one.host, one]));
  const steps = sequencePatch({ hosts, clusters: previews, needs, reboot, controlHosts: new Set(control) }).map(
    (step) => {
      const argv = byHost.get(step.host ?? "")?.agent?.hostCommands.find(({ action }) => action === step.verb)?.argv;
      return argv ? { ...step, argv } : step;
    },
  );
  const plans = previews.map((one) => ({
    ...one.plan,
    phases: one.mode === "roll" ? sortPhases(one.plan, steps) : one.plan.phases,
    refused: [...one.plan.refused, ...one.hosts.flatMap((host) => byHost.get(host)?.refused ?? [])],
  }));
  const warnings = previews.flatMap(({ mode, cluster }) => (mode === "roll" ? [] : WARNINGS[mode](cluster.name)));
  if (control.length > 0 && reboot !== "never") warnings.push(WARNINGS.control(listed(control)));
  return { steps, plans, warnings };
}

const WARNINGS = {
  outage: (name: string) =>
    `OUTAGE: ${name} is stopped, and serves nothing until all its hosts are patched, one after the other.`,
  stopped: (name: string) => `${name} is stopped, and stays so.`,
  control: (hosts: string) =>
    `A controller or NATS runs on ${hosts}. During that reboot Muster may not answer, and no other host is patched; the order continues if both start at boot.`,
};

/** The plan that stands for all runs of a cluster: its roll or its restart. Each run is planned again in its turn. */
async function previewCluster(
  planner: Planner,
  { cluster, definition }: KnownCluster,
  scope: OrderScope,
): Promise<PatchedCluster & { readonly plan: Plan }> {
  const { hosts = [], outage = [] } = scope.options;
  const { roll, restart } = definition.procedures;
  const rolling = roll && "phases" in roll && canDrain(definition) && !outage.includes(cluster.name) ? roll : null;
  const options = selectRunOptions(scope, cluster, rolling ? listNodesOn(cluster, hosts) : []);
  const verb = rolling ? "roll" : restart && "parts" in restart ? "restart" : "stop";
  const plan = await planner.plan(cluster.name, verb, options, new Set(outage));
  const nodes = plan.phases.flatMap(({ kind, part, nodes }) => (kind === "act" && part !== "stop" ? nodes : []));
  const ordered = [...nodes.flatMap((node) => findNode(cluster, node) ?? []), ...cluster.nodes];
  const about = {
    cluster,
    hosts: [...new Set(ordered.map(({ host }) => host))],
    leaderHost: findNode(cluster, plan.bindings[rolling?.each?.last ?? ""]?.node ?? "")?.host ?? null,
    isNoticed: (rolling?.warns.length ?? 0) > 0,
  };
  if (clusterState(plan.nodes) === "stopped") {
    const judged = applyOverrides(
      scope.options.reboot === "never" ? [] : [refuseStopped(cluster.name)],
      options.overrides,
    );
    return { ...about, mode: "stopped", plan: { ...plan, phases: [], warnings: [], ...judged } };
  }
  const flag = `--outage ${cluster.name}`;
  if (rolling) {
    const offer =
      plan.refused.length > 0 ? [`If ${cluster.name} cannot spare a host, ${flag} stops, patches and starts it.`] : [];
    return { ...about, mode: "roll", plan: { ...plan, notes: [...plan.notes, ...offer] } };
  }
  const refusal = {
    rule: "cannot-roll",
    message: `${definition.title} has no rolling restart, so patching ${cluster.name} takes an outage: stop, patch, start`,
    passesWhen: `the outage is accepted: ${flag}`,
    override: null,
  };
  const refused = outage.includes(cluster.name) ? plan.refused : [refusal, ...plan.refused];
  return { ...about, mode: "outage", plan: { ...plan, refused } };
}

/** In the order of the hosts, which other clusters may have changed. */
function sortPhases({ cluster, phases }: Plan, steps: readonly SequencedStep[]): PlannedPhase[] {
  const drained = steps.flatMap((step) =>
    step.cluster === cluster && step.verb === "drain" ? (step.nodes ?? []) : [],
  );
  const places = new Map(drained.map((node, i) => [node, i]));
  const place = ({ nodes, already }: PlannedPhase) =>
    Math.min(...[...nodes, ...already].map((node) => places.get(node) ?? -1));
  return phases.toSorted((a, b) => place(a) - place(b));
}

/** Asks a host's agent whether it may run these actions. */
export async function inspectHost(
  agents: Agents,
  host: string,
  actions: readonly HostAction[],
): Promise<{ readonly host: string; readonly agent: DescribeResponse | null; readonly refused: Refusal[] }> {
  const refuse = (rule: string, why: string, passesWhen: string) => [
    { rule, message: `${host}: ${why}`, passesWhen, override: null },
  ];
  let agent: DescribeResponse;
  try {
    agent = await agents.describe(host);
  } catch (error) {
    return { host, agent: null, refused: refuse("agent-silent", describeError(error), "its agent answers") };
  }
  if (agent.hostCommands.length === 0)
    return {
      host,
      agent,
      refused: refuse("cannot-patch", `its agent ${agent.version} cannot patch`, "that agent is upgraded"),
    };
  const unusable = agent.hostCommands.filter(
    ({ action, problem }) => problem !== "" && actions.some((one) => one === action),
  );
  const otherwise = unusable.some(({ action }) => action === "patch") ? "" : ", or with --reboot never";
  const passesWhen = `that is corrected and its agent is restarted (muster docs patching)${otherwise}`;
  const problems = unusable
    .map(({ problem }) => problem)
    .join("; ")
    .replaceAll(/(?<=not set \S+); agent.yaml does not set/g, ",");
  return { host, agent, refused: problems === "" ? [] : refuse("cannot-patch", problems, passesWhen) };
}
