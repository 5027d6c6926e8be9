/**
 * Makes a plan from a cluster, a procedure and observations. Pure. A refused plan is still a plan.
 * It must never change or request anything.
 */

import { createHash } from "node:crypto";
import { type Cluster, type ClusterNode, nodeOptions } from "../../../shared/cluster/cluster.ts";
import { evaluate } from "../../../shared/definition/conditions/expression.ts";
import { nameUtilityStep } from "../../../shared/definition/procedures.ts";
import { DATA_FOLDER } from "../../../shared/definition/schema/data-folder-preset.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { resolveTemplate, templateContext } from "../../../shared/definition/template.ts";
import type { Verb } from "../../../shared/verbs.ts";
import { encodeOptions } from "../codec/stored-options.ts";
import { candidates } from "../observations/bindings.ts";
import type { Baseline } from "../observations/condition-input.ts";
import { nodeScope, ROLL_CALL_PROBE } from "../observations/node-evaluation.ts";
import type { ObservationReader } from "../observations/observation-reader.ts";
import { resolveBindings } from "./bindings/resolve-bindings.ts";
import { refuseManualReboot, warnOfAttendance } from "./checks/attended-runs.ts";
import { evaluateBootChecks } from "./checks/boot-checks.ts";
import { evaluateLayout } from "./checks/layout-refusals.ts";
import { planNotes, unaskedNotes } from "./checks/notes.ts";
import { applyOverrides } from "./checks/overrides.ts";
import { CLUSTER_DOWN, refusals } from "./checks/refusals.ts";
import { mergeLoginRefusals } from "./checks/refused-logins.ts";
import { evaluateStartEvidence } from "./checks/start-evidence.ts";
import { evaluateChecks } from "./checks/stop-checks.ts";
import { refuseTwoLeaders } from "./checks/two-leaders.ts";
import { warnOfUncheckedRules } from "./checks/unchecked-rules.ts";
import { planWarnings, vendorWarnings } from "./checks/warnings.ts";
import { listDrainedLeftOut, listDrainedNodes, staysStopped, warnOfDrains } from "./drain/drained-nodes.ts";
import { procedureOf, renameOwnProcedure } from "./drain/roll-halves.ts";
import { listFoundOptions, withFound } from "./found-options.ts";
import { type ClusterSnapshot, evaluateState, goalOf, nodeStateNow } from "./node-states.ts";
import { isHostStep, readStepOrigin } from "./origin.ts";
import { explainChoice, recordVersions } from "./pending-restart.ts";
import { issuesCommands } from "./phase-kinds.ts";
import { addGivenValues } from "./phases/given-values.ts";
import { evaluateGroups } from "./phases/group-turns.ts";
import { omitPassedChecks } from "./phases/passed-checks.ts";
import { buildPhases, knownOrder, partsOf } from "./phases/phases.ts";
import { selectFirstSteps } from "./phases/rolling-phases.ts";
import { evaluateUncheckedPhases } from "./phases/unchecked-phases.ts";
import type { ClusterRecord, Part, Plan, PlannedNode, PlannedPhase, PlanRequest, Refusal } from "./plan-types.ts";
import { planProxySteps } from "./proxies/proxy-steps.ts";
import { probesOf } from "./required-probes.ts";
import { addCanary } from "./rollout/canary.ts";
import { describeRollout, planRollout, warnOfUnknownVersions, warnOfUnseenCrashes } from "./rollout/rollout.ts";
import { addSoaks } from "./rollout/soak-phases.ts";
import { listOpenTrials, refuseOpenTrials } from "./rollout/trials.ts";
import { warnOfUnusedOptions } from "./run-options.ts";
import { recordLimits } from "./server-limits.ts";
import { recordNodeDetails } from "./tasks/node-details.ts";
import { describeChangeChecks, recordChangedNodes } from "./unfinished/changed-nodes.ts";
import { evaluateUnfinished } from "./unfinished/evaluate-unfinished.ts";
import { evaluateJobFit } from "./unfinished/job-fit.ts";
import { findHostDrain } from "./unfinished/unfinished.ts";
import { evaluateOrder } from "./walk/evaluate-order.ts";
import { arrangeCluster } from "./walk/members.ts";
import { evaluateWayBack } from "./way-back/evaluate-way-back.ts";

export function plan(request: PlanRequest): Plan {
  const made = planProcedure(request);
  const stopsAll = request.verb === "restart" && made.phases[0]?.part === "stop" && !isHostStep(request.options);
  return stopsAll ? addCanary(request, made, planProcedure) : made;
}

function planProcedure(request: PlanRequest): Plan {
  const { cluster, definition, verb, options } = request;
  const own = renameOwnProcedure(request);
  if (own) {
    const made = plan(own);
    const phases = made.phases.map((phase) => (phase.part === own.verb ? { ...phase, part: verb as Part } : phase));
    return { ...made, verb, phases };
  }
  const snapshot: ClusterSnapshot = {
    cluster,
    definition,
    readObservation: request.readObservation,
    baseline: request.clusterRecord.baseline,
    restartedFirst: request.restartedFirst,
    forgiving: request.probing === "capture",
  };
  const nodes = cluster.nodes.map((node) => nodeStateNow(snapshot, node));
  const procedure = procedureOf(definition, verb);
  const parts = partsOf(definition, verb);
  const drained = [...listDrainedNodes(request), ...listDrainedLeftOut(request)];
  const bound = resolveBindings(request, snapshot, staysStopped(request, snapshot) ? [] : parts);
  const built = parts.flatMap((part, index) => buildPhases(snapshot, request, part, bound.boundNodes, index === 0));
  const { phases: allPhases, warnings: ofPassed } = omitPassedChecks(request, nodes, built);
  const { phases: ordered, notes } = knownOrder(definition, verb, allPhases, bound.boundNodes);
  const leader = Object.values(bound.bindings)[0]?.node;
  const { phases, ...proxied } = planProxySteps(request, addGivenValues(snapshot, request, ordered, leader), leader);
  const checked = evaluateChecks({ request, snapshot, boundNodes: bound.boundNodes }, nodes, allPhases);
  const ofBoot = evaluateBootChecks(request, allPhases);
  const ofGroups = evaluateGroups(request, allPhases);
  const ofLayout = evaluateLayout(request, snapshot, nodes, allPhases);
  const baseline = baselines(snapshot, nodes, request.clusterRecord);
  const ofStart = evaluateStartEvidence(request, { ...snapshot, baseline }, nodes, allPhases, bound.boundNodes);
  const unfinished = evaluateUnfinished(request, nodes, allPhases, bound.bindings);
  const fit = evaluateJobFit(request, snapshot, allPhases);
  const unchecked = evaluateUncheckedPhases(snapshot, request, bound.boundNodes);
  const ofRules = parts.length > 0 ? refusals(request, snapshot, nodes, allPhases, bound.boundNodes) : [];
  const order = arrangeCluster(request, bound.boundNodes, ofLayout.undeclared);
  const walked = ofRules.some(({ rule }) => rule === CLUSTER_DOWN) ? [] : allPhases;
  const ofOrder = evaluateOrder(
    { request, snapshot, order, nodes, phases: walked, refused: ofRules },
    ofLayout.undeclared,
  );
  const direct = [
    ...(procedure === undefined ? [unknownVerb(request)] : []),
    ...(procedure && "refused" in procedure ? [noSuchProcedure(verb, procedure.refused)] : []),
    ...refuseTwoLeaders(request, snapshot),
    ...fit.refused,
    ...bound.refused,
    ...refuseOpenTrials(request, allPhases),
    ...unfinished.refused,
    ...ofLayout.refused,
    ...ofRules,
    ...ofOrder.refused,
    ...checked.refused,
    ...unchecked.refused,
    ...ofStart.refused,
    ...ofBoot.refused,
    ...ofGroups.refused,
    ...proxied.refused,
    ...refuseManualReboot(request, phases),
  ];
  const wayBack = evaluateWayBack(
    { request, snapshot: { ...snapshot, baseline }, nodes, ...bound, phases: walked },
    direct,
  );
  const all = [...direct, ...wayBack.refused];
  const { refused, overridden, isRepetition } = mergeLoginRefusals(
    request,
    applyOverrides(oneRemedy(snapshot, all), options.overrides),
  );
  const choice = explainChoice(snapshot, request, nodes);
  const found = listFoundOptions(snapshot);
  const rollout = planRollout(request, snapshot);
  const soakMs = verb === "drain" ? 0 : (rollout?.soakMs ?? 0);
  const trials = listOpenTrials(request);
  const notChecked = [
    ...checked.unchecked,
    ...ofBoot.unchecked,
    ...proxied.unchecked,
    ...warnOfUncheckedRules({ request, snapshot, boundNodes: bound.boundNodes }, nodes, allPhases),
    ...ofLayout.unchecked,
    ...warnOfUnknownVersions(request, rollout),
  ];
  const notCheckedAfterChange = describeChangeChecks(request);
  const draft = {
    cluster: cluster.name,
    product: cluster.product,
    verb,
    warnings: [
      ...fit.warnings,
      ...ofOrder.warnings,
      ...warnOfAttendance(request),
      ...ofLayout.warnings,
      ...ofGroups.warnings,
      ...bound.warnings,
      ...checked.warnings,
      ...ofStart.warnings,
      ...wayBack.warnings,
      ...ofBoot.warnings,
      ...proxied.warnings,
      ...warnOfDrains(request, snapshot),
      ...selectFirstSteps(snapshot, request, bound.boundNodes).warnings,
      ...choice.warnings,
      ...ofPassed,
      ...unchecked.warnings,
      ...planWarnings(request, nodes, phases, bound.bindings, refused, proxied.pausesPooler),
      ...unfinished.warnings,
      ...notChecked,
      ...warnOfUnseenCrashes(request, rollout),
      ...warnOfUnusedOptions(request),
    ].filter((text) => !isRepetition(text)),
    outageWarning: vendorWarnings(request, phases, bound.bindings, proxied.pausesPooler)[0],
    ...(notChecked.length + notCheckedAfterChange.length > 0 && {
      unchecked: [...notChecked, ...notCheckedAfterChange],
    }),
    ...(ofOrder.risks.length > 0 && { risks: ofOrder.risks }),
    notes: [
      ...fit.notes,
      ...notes,
      ...describeRollout(rollout),
      ...notCheckedAfterChange,
      ...choice.notes,
      ...bound.notes,
      ...unaskedNotes(request, snapshot, phases),
      ...planNotes(request, snapshot, bound.boundNodes),
    ].filter((text) => !isRepetition(text)),
    rollCall: rollCallSummary(withFound(cluster, found), definition, phases, request.readObservation),
    refused,
    phases: addSoaks(snapshot, phases, soakMs, readStepOrigin(options)?.earlierTurns?.soaked ?? [], trials),
    ...(Object.keys(trials).length > 0 && { trials }),
    ...(rollout && { rollout }),
    bindings: bound.bindings,
    nodes,
    without: options.without,
    ...(drained.length > 0 ? { drained } : {}),
    ...recordVersions(snapshot, request),
    ...recordNodeDetails(snapshot, request),
    ...recordChangedNodes(snapshot, request),
    ...recordLimits(snapshot, request, phases),
    ...(Object.keys(found).length > 0 && { found }),
    ...(proxied.proxies.length > 0 && { proxies: proxied.proxies }),
    ...(options.manual && { mode: "manual" as const }),
    ...(options.step && { mode: "step" as const }),
    overridden,
    ...(options.overrides.length > 0 ? { overrides: options.overrides } : {}),
    ...(ofLayout.undeclared.length > 0 && { undeclared: ofLayout.undeclared }),
    ...(ofOrder.goesAheadOf.length > 0 && { goesAheadOf: ofOrder.goesAheadOf }),
    ...(ofOrder.spared.length > 0 && { spared: ofOrder.spared }),
    baseline,
  };
  return { id: planId(request, draft), ...draft };
}

/** By node, the values that the next start must bring back: read now from nodes that run, and kept from an earlier stop for the others. */
function baselines(
  snapshot: ClusterSnapshot,
  nodes: readonly PlannedNode[],
  clusterRecord: ClusterRecord,
): Record<string, Baseline> {
  const kept: Record<string, Baseline> = { ...snapshot.baseline };
  const states = new Map(nodes.map((one) => [one.node, one]));
  for (const node of snapshot.cluster.nodes) {
    const now = states.get(node.name);
    if (now?.isNow !== "up" && now?.isNow !== "partial") continue;
    // If an earlier run stopped this node halfway, what still runs there is less than what must come back.
    const drain = findHostDrain({ cluster: snapshot.cluster, clusterRecord }, node.host);
    const wasStopped = clusterRecord.isStoppedOnPurpose || drain?.clusters[snapshot.cluster.name] !== undefined;
    if (wasStopped && Object.keys(snapshot.definition.baseline).some((name) => name in (kept[node.name] ?? {})))
      continue;
    const found = baselineOf(snapshot, node);
    if (Object.keys(found).length === 0) continue;
    // The data folder can be read even if the server does not answer. The values that an earlier stop found are then kept.
    const hasAnswered = Object.keys(found).some((name) => !Object.hasOwn(DATA_FOLDER.baseline, name));
    kept[node.name] = { ...(hasAnswered ? keptAnnotations(snapshot, kept[node.name]) : kept[node.name]), ...found };
  }
  return kept;
}

/** The baseline values that a condition has recorded for the node. They are kept, because a later stop cannot observe them again. */
function keptAnnotations({ definition }: ClusterSnapshot, known: Baseline = {}): Baseline {
  return Object.fromEntries(Object.entries(known).filter(([name]) => !Object.hasOwn(definition.baseline, name)));
}

function baselineOf(snapshot: ClusterSnapshot, node: ClusterNode): Baseline {
  const readings = probesOf(snapshot.definition, node).map((probe) => ({
    probe,
    reading: snapshot.readObservation(node.name, probe),
  }));
  const scope = nodeScope({ ...snapshot, node, baseline: {} }, readings);
  const found: Record<string, unknown> = {};
  for (const [name, expression] of Object.entries(snapshot.definition.baseline)) {
    const result = evaluate(expression, scope);
    const empty = Array.isArray(result.known && result.value) && (result as { value: unknown[] }).value.length === 0;
    if (result.known && !empty) found[name] = result.value;
  }
  return found;
}

function planId(request: PlanRequest, draft: Omit<Plan, "id">): string {
  const decisive = {
    file: request.cluster.fileDigest,
    definition: request.definition.digest,
    verb: draft.verb,
    phases: draft.phases.map((p) => [p.part, p.name, p.action, p.nodes, p.already]),
    bindings: Object.entries(draft.bindings).map(([name, b]) => [name, b.node, b.identity]),
    options: { ...encodeOptions(request.options), nodes: request.options.nodes ?? [], set: request.options.set ?? {} },
  };
  return createHash("sha256").update(JSON.stringify(decisive)).digest("hex").slice(0, 8);
}

function unknownVerb({ definition, verb }: PlanRequest) {
  const known = Object.keys(definition.procedures).join(", ");
  return {
    rule: "no-procedure",
    message: `${definition.title} has no procedure "${verb}"`,
    passesWhen: `one of: ${known}`,
    override: null,
  };
}

const noSuchProcedure = (verb: Verb, why: string) => ({
  rule: "no-procedure",
  message: `there is no ${verb}: ${why.replace(/\.$/, "")}`,
  passesWhen: "the vendor publishes one and the definition carries it",
  override: null,
});

/**
 * Reduces refusals with one cause to one. Where a node is blocked, only its remedy helps, so other refusals with the same cause are
 * dropped, along with their suggestions for avoiding it.
 */
function oneRemedy(snapshot: ClusterSnapshot, refused: readonly Refusal[]): readonly Refusal[] {
  const blocked = refused.filter(({ rule }) => rule === "blocked");
  if (blocked.length === 0) return refused;
  const remedies = new Map(blocked.toReversed().map((refusal) => [refusal.passesWhen, refusal]));
  const unborne = bornByNobodyYet(snapshot);
  return refused.filter((refusal) => {
    const first = remedies.get(refusal.passesWhen);
    return first === undefined ? !unborne.has(refusal.rule) : first === refusal;
  });
}

/** The rules (`no-BINDING`) that fail for lack of a leader only because a node that could lead is blocked from starting or stopping. */
function bornByNobodyYet(snapshot: ClusterSnapshot): ReadonlySet<string> {
  const { cluster, definition } = snapshot;
  const goals = [goalOf(definition, "start"), goalOf(definition, "stop")];
  const isBlocked = (node: ClusterNode) =>
    goals.some((goal) => {
      const { verdict } = evaluateState(snapshot, node, goal);
      return verdict.holds === "hopeless" && verdict.passesWhen !== undefined;
    });
  const unborne = Object.entries(definition.bindings).filter(([, binding]) =>
    candidates(cluster, binding).some(isBlocked),
  );
  return new Set(unborne.map(([name]) => `no-${name}`));
}

// Summarizes the roll call of a plan in a few words. Pure. Problems are reported as refusals.

/** For example "5/5 agents", "5/5 may run systemctl as root", "etcd@7c1e0b on all". Empty if no agent was asked. */
function rollCallSummary(
  cluster: Cluster,
  definition: Definition,
  phases: readonly PlannedPhase[],
  readObservation: ObservationReader,
): string[] {
  const answers = new Map<string, Answer>();
  for (const node of cluster.nodes) {
    const reading = readObservation(node.name, ROLL_CALL_PROBE);
    if (reading.seen) answers.set(node.name, reading.value as Answer);
    else if (reading.why === "not-looked") return [];
  }
  const hosts = new Set(cluster.nodes.map((node) => node.host)).size;
  const present = new Set(cluster.nodes.filter(({ name }) => answers.has(name)).map(({ host }) => host)).size;
  return [
    `${present}/${hosts} agents`,
    ...new Set(actionsOf(phases).map(([action, names]) => mayRun(cluster, definition, action, names, answers))),
    digests(definition, [...answers.values()]),
  ];
}

interface Answer {
  readonly digest?: unknown;
  readonly actions?: Readonly<Record<string, { readonly ok?: unknown } | undefined>>;
}

/** Each action of the plan, with its nodes. */
function actionsOf(phases: readonly PlannedPhase[]): [string, readonly string[]][] {
  const nodes = new Map<string, Set<string>>();
  for (const { action, nodes: names } of phases.filter(issuesCommands)) {
    if (names.length === 0) continue;
    nodes.set(action, new Set([...(nodes.get(action) ?? []), ...names]));
  }
  return [...nodes].map(([action, names]) => [action, [...names]]);
}

function mayRun(
  cluster: Cluster,
  definition: Definition,
  action: string,
  names: readonly string[],
  answers: ReadonlyMap<string, Answer>,
): string {
  const may = names.filter((name) => answers.get(name)?.actions?.[action]?.ok === true).length;
  const named = new Set(names);
  const first = cluster.nodes.find((node) => named.has(node.name));
  return `${may}/${names.length} agents can run ${spoken(cluster, definition, action, first)}`;
}

/** Describes an action's command, such as "systemctl as root". Returns the action's name if its command is unknown. */
function spoken(cluster: Cluster, definition: Definition, action: string, node: ClusterNode | undefined): string {
  const defined = definition.actions[action];
  if (!defined || !node) return action;
  const { name, member, id, port } = node;
  try {
    const context = templateContext(
      definition,
      nodeOptions(cluster, node),
      { node: name, member, id, port },
      { parameters: {} },
    );
    const [program = action, ...rest] = defined.run.map((part) => resolveTemplate(part, context));
    const words = rest.filter((word) => /^[\w@.-]+$/.test(word) && !word.startsWith("-"));
    const command =
      nameUtilityStep(action, [program, ...rest]) ?? [program.split("/").at(-1) ?? action, ...words].join(" ");
    return defined.user === undefined ? command : `${command} as ${resolveTemplate(defined.user, context)}`;
  } catch {
    return action;
  }
}

function digests({ product, digest }: Definition, answers: readonly Answer[]): string {
  const same = answers.filter((answer) => answer.digest === digest).length;
  return `${same}/${answers.length} agents have the controller's definition (${product} ${digest.slice(0, 6)})`;
}
