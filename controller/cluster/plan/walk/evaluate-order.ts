/** Turns the walk (simulation) of a new plan into refusals and warnings about the order, and about steps that cannot pass. Pure. */

import { formatVerb } from "../../../../shared/advice/format-request.ts";
import { findNode } from "../../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { listNames } from "../../../../shared/document/nearest.ts";
import { isRunning, type MemberStates, type Verdict } from "../../interlock/interlock.ts";
import { type Circumstance, chooseResponse } from "../../interlock/responses.ts";
import {
  AHEAD_OF_ORDER,
  listOneWayRisks,
  listRisksOfOvertaking,
  listStatedRisks,
  type Risk,
  SECOND_CLUSTER,
} from "../../interlock/risks.ts";
import { describeUndeclared } from "../../observations/layout/differences.ts";
import type { ListedMember } from "../../observations/layout/read-layout.ts";
import { refuseDifference } from "../checks/layout-refusals.ts";
import { isHurried, readStepOrigin } from "../origin.ts";
import type { PlanRequest, Refusal, RiskWarning } from "../plan-types.ts";
import { listPhaseNodes } from "../tasks/task-phases.ts";
import { findHostDrain } from "../unfinished/unfinished.ts";
import { CANNOT_FINISH, type DeadEnd } from "./dead-ends.ts";
import { walkPlan } from "./walk-plan.ts";
import { describeStart, listEvaluatedRules, type PlanToWalk } from "./walk-start.ts";

/** The rule that refuses to start a node before one that must run first. Its override names the node that would be started. */
export const OUT_OF_ORDER = "out-of-order";

export interface OrderFindings {
  readonly refused: readonly Refusal[];
  readonly warnings: readonly string[];
  readonly risks: readonly RiskWarning[];
  /** The members that the run may go ahead of without asking again. */
  readonly goesAheadOf: readonly string[];
  /** The left-out nodes that keep running during the plan's stop. */
  readonly spared: readonly string[];
}

/** Whether the definition says that accepting one of these rules also accepts this risk. */
export const coversRisk = ({ risks = {} }: Definition, rules: readonly string[], { name }: Risk): boolean =>
  Object.values(risks).some(
    ({ accepting, codes }) => codes.includes(name) && accepting.some((one) => rules.includes(one)),
  );

/** Evaluates a plan against the order of its product. `undeclared` lists the members of `plan.order` that the cluster file lacks. */
export function evaluateOrder(plan: PlanToWalk, undeclared: readonly ListedMember[]): OrderFindings {
  const { request, phases, order } = plan;
  const start = describeStart(plan);
  const { states } = start;
  const { verdicts, deadEnd } = walkPlan(start, phases);
  const acted = listPhaseNodes(phases);
  const {
    tell = [],
    override = [],
    wait = [],
  } = Object.groupBy(
    verdicts.filter((verdict) => isKnowable(request, acted, verdict)),
    (verdict) => chooseResponse(verdict, nameCircumstance(request, states, verdict)),
  );
  const evaluated = listEvaluatedRules(plan);
  const { covered = [], asked = [] } = Object.groupBy(override, ({ risk }) =>
    coversRisk(request.definition, evaluated, risk) ? "covered" : "asked",
  );
  const refused = [
    ...asked.map((verdict) => refuseMove(plan, undeclared, verdict)),
    ...wait.map(refuseUnattended),
    ...(deadEnd && request.probing !== "none" ? [refuseDeadEnd(request, deadEnd)] : []),
  ];
  const stops = phases.some(({ part }) => part === "stop");
  const excludedRunning = request.options.without.filter((name) => stops && states.readState(name) === "up");
  const told = tell.filter(({ is, move }) => is === "blocked" || move === "start");
  const left = order.members.flatMap(({ name }) => (states.hasLeft(name) ? name : []));
  const ofAbsence = [...listCostsOfAbsence(plan, states), ...listCostsOfStart(plan, states)].filter(
    ({ risk, by }) => !asked.some((one) => one.risk.name === risk.name && one.by === by),
  );
  // A silent node is taken as down. That it might still run is only worth a warning where data is at stake.
  const ofSilent = tell.filter((one) => !told.includes(one) && one.risk.losesData);
  const risks = warnOfRisks([...told, ...covered, ...ofSilent, ...ofAbsence]);
  return {
    spared: excludedRunning,
    refused,
    risks,
    warnings: [
      ...excludedRunning.map(
        (name) => `${name} is UP, and keeps running while the others stop. Do not power its host off.`,
      ),
      ...risks.map(({ warning }) => warning),
    ],
    goesAheadOf: [...new Set([...told.map(({ by }) => by), ...left])],
  };
}

/**
 * Whether a verdict of the interlock counts for the plan. One about an unseen node counts if that node was probed in vain, or cannot be
 * probed. An unseen node that gets a command has a refusal of its own.
 */
function isKnowable(
  { options, cluster, probing }: PlanRequest,
  acted: ReadonlySet<string>,
  { is, by }: Verdict,
): boolean {
  if (is === "blocked" || options.without.includes(by)) return true;
  return findNode(cluster, by) ? probing === "live" && !acted.has(by) : probing !== "none";
}

function nameCircumstance(request: PlanRequest, states: MemberStates, { move, by, risk }: Verdict): Circumstance {
  const { options, cluster, verb } = request;
  if (move === "stop" && isHurried(options)) return "deadline";
  if (readStepOrigin(options)?.taskJob?.skipped?.includes(by) && options.without.includes(by)) return "skipped";
  const isDrained = findHostDrain(request, findNode(cluster, by)?.host ?? "") !== undefined;
  // A return of one host implicitly leaves the other hosts out. Only a risk to the data blocks that.
  const isLeftOut = options.without.includes(by) || (verb === "return" && !risk.losesData);
  if (!isLeftOut && !isDrained && !states.hasLeft(by)) return "unplanned";
  return isHurried(options) ? "unattended" : "left-out";
}

/** Lists the risks of stopping the whole cluster while left-out nodes keep running, even where the interlock lets each single move pass. */
function listCostsOfAbsence({ request, phases, order }: PlanToWalk, states: MemberStates): Cost[] {
  const stopped = listPhaseNodes(phases.filter(({ part, kind }) => part === "stop" && kind === "action"));
  const movers = order.tiers.stop.flatMap(({ members }) => members.find(({ name }) => stopped.has(name)) ?? []);
  const running = order.members.filter(
    ({ name }) => request.options.without.includes(name) && isRunning(states.readState(name)),
  );
  const findPlace = (name: string): number => order.places.stop.get(name) ?? Number.POSITIVE_INFINITY;
  return running.flatMap((member) =>
    movers.flatMap((node) => {
      const listRisks = findPlace(member.name) < findPlace(node.name) ? listRisksOfOvertaking : listOneWayRisks;
      return listRisks(order, member, node, "stop").map((risk): Cost => ({ move: "stop", by: member.name, risk }));
    }),
  );
}

/**
 * Lists the risks that the definition states for a start without a left-out node that is not up, apart from those about which node goes
 * first.
 */
function listCostsOfStart({ request, phases, order }: PlanToWalk, states: MemberStates): Cost[] {
  const started = listPhaseNodes(phases.filter(({ part, kind }) => part === "start" && kind === "action"));
  const nodes = order.members.filter(({ name }) => started.has(name));
  const absent = order.members.filter(
    ({ name }) => request.options.without.includes(name) && states.readState(name) !== "up",
  );
  return absent.flatMap((member) => {
    const place = order.places.start.get(member.name) ?? 0;
    const notLater = nodes.filter(({ name }) => (order.places.start.get(name) ?? 0) <= place);
    return listStatedRisks(order, member, notLater, "start").map(
      (risk): Cost => ({ move: "start", by: member.name, risk }),
    );
  });
}

type Cost = Pick<Verdict, "move" | "by" | "risk">;

function describeCost(costs: readonly Cost[]): string {
  const names = listNames([...new Set(costs.map(({ by }) => by))]);
  return `in a ${costs[0]?.move} without ${names}, ${costs[0]?.risk.says}`;
}

function warnOfRisks(costs: readonly Cost[]): RiskWarning[] {
  const explained = new Set(costs.flatMap(({ by, risk }) => (risk.name === AHEAD_OF_ORDER ? [] : by)));
  const told = costs.filter(({ by, risk }) => risk.name !== AHEAD_OF_ORDER || !explained.has(by));
  const byRisk = Map.groupBy(told, ({ move, risk }) => `${move} ${risk.name}`);
  return [...byRisk.values()].map((same) => ({
    name: same[0]?.risk.name ?? "",
    warning: `Risk: ${describeCost(same)}.`,
  }));
}

function refuseMove({ request, snapshot }: PlanToWalk, undeclared: readonly ListedMember[], verdict: Verdict): Refusal {
  const { node, move, by, risk } = verdict;
  const member = undeclared.find(({ name }) => name === by);
  if (member)
    return {
      ...refuseDifference(describeUndeclared(snapshot, member)),
      message: `${by} may still be a member, and is not a declared node: ${describeCost([verdict])}`,
      risk: `starts the cluster without ${by}, which can lose its last writes`,
    };
  const isRunningOn = move === "stop" || risk.name === SECOND_CLUSTER;
  if (!isRunningOn && !request.options.without.includes(by))
    return {
      rule: OUT_OF_ORDER,
      message: `${node} would be started, but ${by} must run first${risk.name === AHEAD_OF_ORDER ? "" : `: ${risk.says}`}`,
      passesWhen: `the cluster was started in its own order: ${formatVerb("start", request.cluster.name)}`,
      override: `${OUT_OF_ORDER}:${node}`,
      risk: "starts a node against the order of the product",
    };
  return {
    rule: risk.name,
    message: isRunningOn ? `${by} runs, and gets no command: ${risk.says}` : describeCost([verdict]),
    passesWhen: isRunningOn ? `${by} is stopped, or is not left out` : `a new start includes ${by}`,
    override: `${risk.name}:${by}`,
    risk: "can lose writes",
  };
}

const refuseUnattended = (verdict: Verdict): Refusal => ({
  rule: verdict.risk.name,
  message: describeCost([verdict]),
  passesWhen: `${verdict.by} can be started too`,
  override: null,
});

function refuseDeadEnd({ options }: PlanRequest, { missing, says }: DeadEnd): Refusal {
  const isLeftOut = missing.every((name) => options.without.includes(name));
  const [is, has] = missing.length === 1 ? ["is", "has"] : ["are", "have"];
  return {
    rule: CANNOT_FINISH,
    message: says,
    passesWhen: `${listNames(missing)} ${isLeftOut ? `${is} started too` : `${has} been started`}`,
    override: CANNOT_FINISH,
    risk: "does the earlier phases, and then waits in vain unless those nodes are started by hand",
  };
}
