/** Adds the steps that switch hosts off or on to a planned stop or start, from what agents and power devices say now. Changes nothing. */

import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { listNames } from "../../../shared/document/nearest.ts";
import { MusterError } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import type { Verb } from "../../../shared/verbs.ts";
import { needsApproval } from "../../cluster/approvals/second-person.ts";
import { encodeSteps } from "../../cluster/codec/stored-events.ts";
import { applyOverrides } from "../../cluster/plan/checks/overrides.ts";
import { isUnattendedRequest } from "../../cluster/plan/origin.ts";
import type { Plan, PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";
import { listed } from "../../cluster/run/model/truncate-evidence.ts";
import { NOT_HELD } from "../../cluster/run/tasks/shared-holds.ts";
import { awaitWithin } from "../../runtime/await-within.ts";
import { refuseUnreadClusters } from "../../runtime/planning/reboot-check.ts";
import { needsAmong } from "../../runtime/planning/related-clusters.ts";
import { listNodesOn } from "../../store/jobs/scope.ts";
import { sequenceClusters } from "../clusters/sequence-clusters.ts";
import { refuse } from "../engine/begin-step.ts";
import type { JobContext } from "../engine/kind.ts";
import { digestPlan, type PlannedJob } from "../engine/planned-job.ts";
import { describeBlockers, findHoldBlockers } from "../hosts/boot-holds.ts";
import { findUnsafeBoots } from "../hosts/enabled-units.ts";
import {
  describeAgent,
  type InspectedHost,
  inspectPower,
  isControlHost,
  refusePowerOff,
  whyCannotPowerOff,
} from "./inspect-power.ts";
import { type PoweredHost, sequencePowerOff, sequencePowerOn } from "./sequence-power.ts";
import { holdsAutostart, holdsByDefault, refuseUnsafeBoots } from "./unsafe-boots.ts";

/** The rules whose refusal of a start no boot can lift. The other rules are checked when the hosts are up. */
const LASTING = ["no-procedure", "no-such-node", "no-selection", "definition-invalid", "host-drained", "needs-down"];

/** In a job with a deadline, how long hosts get to say what starts at boot, in real time. The other checks run meanwhile. */
const UNITS_WITHIN_MS = 2_000;
const UNITS_UNREAD = "The hosts did not say in time whether a database starts at boot, so no unit is held.";

/** For each cluster whose units are to be held: why that is impossible, by host. */
type HoldBlockers = ReadonlyMap<string, ReadonlyMap<string, string>>;

interface Review {
  readonly step: PoweredHost;
  readonly refused: readonly Refusal[];
  /** Each warning is printed after the host's name. */
  readonly warnings: readonly string[];
}

/** Checks each host, and adds the steps that switch it, with their refusals and warnings. Throws bad-input, not-found. */
export async function addPowerSteps(
  context: JobContext,
  planned: PlannedJob,
  options: PlanOptions,
): Promise<PlannedJob> {
  const names = await listHosts(context, planned, options);
  // With a deadline, a device that does not answer must not delay the stop.
  const asksDevice = options.withinMs === undefined;
  const hosts = await Promise.all(names.map((host) => inspectPower(context, host, asksDevice)));
  const review = options.powerOff ? reviewPowerOff : reviewPowerOn;
  const isByDefault = holdsByDefault(options);
  const [reviews, holds] = await Promise.all([
    Promise.all(hosts.map((host) => review(context, planned, options, host))),
    isByDefault
      ? awaitWithin(planDefaultHolds(context, planned, options, hosts), UNITS_WITHIN_MS, context.realTime)
      : planHolds(context, planned.plans, (cluster) => Boolean(options.powerOff) && holdsAutostart(options, cluster)),
  ]);
  const powered = reviews.map(({ step }) => {
    const held = step.clusters.filter((name) => holds?.get(name)?.size === 0);
    return held.length > 0 ? { ...step, holds: held } : step;
  });
  const unsafeBoots = await refuseUnsafeBoots(context, powered, options);
  const { steps, plans } = options.powerOff
    ? planStops(context, planned, hosts, powered)
    : planStarts(context, planned, hosts, powered, options);
  const said = reviews.flatMap(({ step, warnings }) => warnings.map((text) => ({ host: step.host, text })));
  const warnings = [...Map.groupBy(said, ({ text }) => text)].map(
    ([text, some]) => `${listed(some.map(({ host }) => host))}: ${text}.`,
  );
  const unread = options.powerOff && asksDevice ? refuseUnreadClusters(context.clusters, options.overrides) : [];
  const shownWith = Map.groupBy(
    reviews,
    ({ step }) => plans.find(({ cluster }) => step.clusters.includes(cluster)) ?? plans[0],
  );
  return {
    ...planned,
    id: digestPlan(
      // Boot ids and default holds are left out, so that one late answer from a host does not outdate a confirmed plan with a deadline.
      encodeSteps(steps).map((step) => ({ ...step, boot: undefined, ...(isByDefault && { holds: undefined }) })),
      plans.map(({ id }) => id),
    ),
    steps,
    plans: plans.map((plan) => {
      const ofHosts = shownWith.get(plan)?.flatMap(({ refused }) => refused) ?? [];
      const evaluated = applyOverrides(ofHosts.concat(unsafeBoots.get(plan.cluster) ?? []), options.overrides);
      const overridden = [...plan.overridden, ...evaluated.overridden];
      const refused = [...plan.refused, ...unread, ...evaluated.refused];
      return describeHold({ ...plan, overridden, refused }, holds?.get(plan.cluster), options);
    }),
    warnings: [...planned.warnings, ...warnings, ...(holds ? [] : [UNITS_UNREAD])],
  };
}

/** Plans the holds of the clusters whose power-off would be refused as `boot-unsafe` if it had no deadline. */
async function planDefaultHolds(
  context: JobContext,
  { plans }: PlannedJob,
  { keepOn = [] }: PlanOptions,
  hosts: readonly InspectedHost[],
): Promise<HoldBlockers> {
  const unsafe = await findUnsafeBoots(
    context,
    plans.map(({ cluster }) => cluster),
    hosts.flatMap(({ host, agent }) => (agent && !whyCannotPowerOff(agent) && !keepOn.includes(host) ? host : [])),
  );
  return await planHolds(context, plans, ({ name }) => unsafe.some(({ cluster }) => cluster === name));
}

async function planHolds(
  context: JobContext,
  plans: readonly Plan[],
  isToBeHeld: (cluster: Cluster) => boolean,
): Promise<HoldBlockers> {
  const { findPresence } = context.jobRegistry.readSituation();
  const found = plans.map(async ({ cluster: name, without }) => {
    const cluster = context.clusters.known.get(name)?.cluster;
    if (!cluster || !isToBeHeld(cluster)) return [];
    const { present = [], silent = [] } = Object.groupBy(
      cluster.nodes.filter((node) => !without.includes(node.name)),
      ({ host }) => (findPresence(host) === "present" ? "present" : "silent"),
    );
    // A silent host is not asked, which would delay a stop with a deadline. It may be off, and held already.
    const unheld = silent
      .filter((node) => !context.holds.isHeldAtBoot(name, node))
      .map(({ host }) => [host, "its agent is silent"] as const);
    return [[name, new Map([...unheld, ...(await findHoldBlockers(context, cluster, present))])] as const];
  });
  return new Map((await Promise.all(found)).flat());
}

/**
 * Adds a note to the plan if its units can be held on all hosts, and otherwise a refusal, because they are held on all hosts or on none. A
 * stop with a deadline gets only a warning, and goes on without the hold.
 */
function describeHold(plan: Plan, blockers: ReadonlyMap<string, string> | undefined, options: PlanOptions): Plan {
  if (!blockers) return plan;
  const held = `A boot starts no node of ${plan.cluster}, because Muster holds their units until it starts them.`;
  if (blockers.size === 0) return { ...plan, notes: [...plan.notes, held] };
  const message = `Muster cannot keep ${plan.cluster} from starting at boot. ${describeBlockers(blockers)}`;
  if (options.withinMs !== undefined) return { ...plan, warnings: [...plan.warnings, `${message}.`] };
  return {
    ...plan,
    refused: [...plan.refused, refuse(NOT_HELD, message, "that is corrected, or without --hold-autostart")],
  };
}

async function listHosts(context: JobContext, { plans }: PlannedJob, options: PlanOptions) {
  const ofNodes = plans.flatMap(({ nodes, without }) =>
    nodes.flatMap(({ node, host }) =>
      options.powerOn && options.without.length > 0 && without.includes(node) ? [] : host,
    ),
  );
  const hosts = [...new Set([...ofNodes, ...(options.wholeSite ? await listControlHosts(context, options) : [])])];
  const unknown = options.keepOn?.find((host) => !hosts.includes(host));
  if (unknown !== undefined)
    throw new MusterError("not-found", `--keep-on ${unknown}: the hosts of this stop are ${listNames(hosts)}`);
  if (hosts.length > LIMITS.hostsPerJob && !isUnattendedRequest(options))
    throw new MusterError(
      "bad-input",
      `${hosts.length} hosts are more than ${LIMITS.hostsPerJob}: name fewer clusters`,
    );
  return hosts;
}

/** Lists the hosts that run a controller or NATS but no node. For a start, these are the ones that Muster has powered off. */
async function listControlHosts(context: JobContext, { powerOff }: PlanOptions): Promise<string[]> {
  const { jobRegistry, observations, clusters, agents, power } = context;
  const isBare = (host: string) => clusters.listOn(host).length === 0;
  if (!powerOff)
    return jobRegistry
      .listTracedHosts()
      .filter((host) => jobRegistry.traceHost(host)?.switched?.last && isBare(host) && power.devices.programOf(host))
      .sort();
  const found = [...observations.agents.keys()]
    .filter(isBare)
    .map(async (host) => (isControlHost(context, host, await describeAgent(agents, host)) ? [host] : []));
  return (await Promise.all(found)).flat().sort();
}

async function reviewPowerOff(
  context: JobContext,
  planned: PlannedJob,
  options: PlanOptions,
  { host, clusters, agent, device }: InspectedHost,
): Promise<Review> {
  const step = { host, clusters, ...(agent && { boot: agent.boot }) };
  const leave = (leftOn: string) => ({
    step: { ...step, leftOn },
    refused: [],
    warnings: [`not powered off: ${leftOn}`],
  });
  const last = isControlHost(context, host, agent);
  if (options.keepOn?.includes(host)) return leave("--keep-on");
  if (!agent) return leave(device?.is === "off" ? "it is off already" : "its agent was silent when this was planned");
  if (last && isUnattendedRequest(options)) return leave("Muster needs it to start the site again");
  const isLeftOut = ({ nodes, without }: Plan) => nodes.some((one) => one.host === host && without.includes(one.node));
  if (planned.plans.some(isLeftOut)) return leave("a node there is left out of the stop");
  const others = listOthers(planned, clusters);
  const cannot = whyCannotPowerOff(agent);
  const running = await refusePowerOff(
    context,
    host,
    options,
    planned.plans.map(({ cluster }) => cluster),
  );
  const problems = [
    ...(cannot
      ? [refuse("cannot-power-off", cannot, "that is corrected and its agent is restarted (muster docs power)")]
      : []),
    ...running.map((one) =>
      one.rule === "not-stopped" ? refuse("host-shared", one.message, "that cluster is stopped or named too") : one,
    ),
    ...refuseUnapproved(context, others, "stop"),
    ...(device?.is === "off"
      ? [refuse("wrong-device", 'its agent answers, but its device says "off"', "power.devices names its own device")]
      : []),
  ];
  if (problems[0] && (options.withinMs !== undefined || clusters.length === 0)) return leave(problems[0].message);
  const argv = agent.hostCommands.find(({ action }) => action === "power-off")?.argv ?? [];
  const unmanaged = last ? listOthers(planned, [...context.clusters.known.keys()]) : [];
  return {
    step: { ...step, argv, ...(last && { last }) },
    refused: problems.map((one) => ({
      ...one,
      message: `${host}: ${one.message}`,
      passesWhen: `${one.passesWhen}, or with --keep-on ${host}`,
    })),
    warnings: [
      ...(last
        ? ["Muster depends on it, so it goes last, unconfirmed. Switch it on yourself before the next start"]
        : []),
      ...(unmanaged.length > 0 ? [`without it Muster may be unable to manage ${listed(unmanaged)}`] : []),
      ...(others.length > 0 ? [`also carries stopped nodes of ${listed(others)}`] : []),
      ...(device?.is === "unknown" && !last ? [`Muster cannot confirm "off" or power it on: ${device.reason}`] : []),
    ],
  };
}

function reviewPowerOn(
  context: JobContext,
  planned: PlannedJob,
  options: PlanOptions,
  { host, clusters, agent, device }: InspectedHost,
): Review {
  const program = context.power.devices.programOf(host);
  const step = { host, clusters, ...(agent && { boot: agent.boot }), ...(program && { argv: [program] }) };
  if (agent) return { step, refused: [], warnings: [describeHostOn(context, planned, host)] };
  const others = listOthers(planned, clusters);
  const warnings = others.length > 0 ? [`also carries nodes of ${listed(others)}, which may start at boot`] : [];
  const refused = isUnattendedRequest(options) ? [] : refuseUnapproved(context, others, "start");
  if (device?.is === "on") warnings.push("on already, but its agent is silent; Muster waits for it");
  if (device?.is === "unknown" && options.withinMs !== undefined) warnings.push(`not powered on: ${device.reason}`);
  else if (device?.is === "unknown")
    refused.push({
      rule: "cannot-power-on",
      message: `${host} is silent, and ${device.reason}`,
      passesWhen: `its agent answers, or power.devices.${host} in controller.yaml works (muster docs power)`,
      override: `cannot-power-on:${host}`,
      risk: "waits for you to switch it on",
    });
  return { step, refused, warnings };
}

/**
 * Returns the warning for a host that is on already. Hosts are powered on in their start order, so that enabled units keep it. A host that
 * is on with a stopped node does not boot, which breaks that order.
 */
function describeHostOn({ clusters }: JobContext, { plans }: PlannedJob, host: string): string {
  const isAtRisk = ({ cluster, nodes }: Plan): boolean => {
    const { start } = clusters.known.get(cluster)?.definition.procedures ?? {};
    const isStoppedHere = nodes.some((one) => one.host === host && one.isNow === "stopped");
    return (
      isStoppedHere && nodes.some(({ isNow }) => isNow === "unknown") && !(start && "adopts" in start && start.adopts)
    );
  };
  const risk = ", with a stopped node. An enabled unit on another host may start its own node before that one";
  return `on already${plans.some(isAtRisk) ? risk : ""}`;
}

const listOthers = ({ plans }: PlannedJob, clusters: readonly string[]) =>
  clusters.filter((name) => !plans.some(({ cluster }) => cluster === name));

const refuseUnapproved = ({ clusters }: JobContext, others: readonly string[], verb: Verb): Refusal[] =>
  others
    .filter((name) => needsApproval(clusters.get(name).cluster, verb))
    .map((name) =>
      refuse("host-shared", `${name} shares a host, and its ${verb} needs a second person`, `${name} is named too`),
    );

/**
 * Returns the steps and plans of a stop with a power-off. A cluster that an earlier attempt has left stopped and partly off gets no stop:
 * it needs none, and could not be probed for one.
 */
function planStops(
  { clusters }: JobContext,
  planned: PlannedJob,
  hosts: readonly InspectedHost[],
  powered: readonly PoweredHost[],
) {
  const needs = needsAmong(clusters.known);
  const off = new Set(hosts.flatMap(({ host, agent, device }) => (!agent && device?.is === "off" ? host : [])));
  const isDown = ({ nodes }: Plan) =>
    nodes.some(({ host }) => off.has(host)) && nodes.every(({ host, isNow }) => off.has(host) || isNow === "stopped");
  const overrides = planned.plans.filter(isDown).map(({ cluster }) => `needed-by:${cluster}`);
  const running = planned.plans.flatMap((plan) => (isDown(plan) ? [] : plan.cluster));
  const stops =
    overrides.length === 0
      ? planned.steps
      : sequenceClusters("stop", running, needs).map((step) => ({ ...step, overrides }));
  const notes = ["Nothing to stop: each node is stopped, or its host is off."];
  return {
    steps: sequencePowerOff(stops, powered, needs),
    plans: planned.plans.map((plan) =>
      isDown(plan) ? { ...plan, phases: [], refused: [], warnings: [], notes } : plan,
    ),
  };
}

function planStarts(
  { clusters, planner }: JobContext,
  planned: PlannedJob,
  hosts: readonly InspectedHost[],
  powered: readonly PoweredHost[],
  options: PlanOptions,
) {
  const silent = hosts.flatMap(({ host, agent }) => (agent ? [] : host));
  const plans = planned.plans.map((live): Plan => {
    const cluster = clusters.known.get(live.cluster)?.cluster;
    if (!cluster || listNodesOn(cluster, silent).length === 0) return live;
    const draft = planner.previewStart(live.cluster, options);
    const later = draft.refused.filter(({ rule }) => !LASTING.includes(rule));
    return {
      ...draft,
      refused: live.refused.filter(({ rule }) => LASTING.includes(rule)),
      notes: ["A preview: the start is planned again, with all checks, once the agents answer."],
      warnings: [
        ...draft.warnings,
        ...later.map(({ message }) => `The job pauses if this is still so after the boot: ${message}`),
      ],
    };
  });
  return { steps: sequencePowerOn(planned.steps, powered, plans), plans };
}
