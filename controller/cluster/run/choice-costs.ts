/** What a choice at a pause can cost the database: the definition's risks, and what follows from the plan in any product. Pure. */

import type { Definition, RiskDefinition } from "../../../shared/definition/schema.ts";
import type { Verdict } from "../interlock/interlock.ts";
import { listDefinedChecks, MOVES_DATA } from "../plan/checks/identity.ts";
import { PROXY_RULE } from "../plan/proxies/proxy-steps.ts";
import { TASK_STARTED_NODE } from "../plan/tasks/unit-holds.ts";
import { VERSION_RULE } from "../plan/unfinished/job-fit.ts";
import { OUT_OF_TURN } from "./attended/out-of-turn.ts";
import type { DecisionInput } from "./base/decision.ts";
import { isOnDeadHost } from "./model/evolve-host-dead.ts";
import { evolve } from "./model/evolve-run.ts";
import { NEIGHBOUR_DOWN } from "./model/losses.ts";
import { currentPhase, type Run } from "./model/run.ts";
import { NODES_SKIPPED } from "./model/run-tasks.ts";
import { skippedIn } from "./model/skipped-nodes.ts";
import { listed } from "./model/truncate-evidence.ts";
import { walkRun } from "./nodes/walk-run.ts";
import { blocksRun } from "./preconditions/order-precondition.ts";
import {
  evaluateSkips,
  findSkipRisks,
  findUnreachableGate,
  listAwaitingCommand,
  listUnreachableGuards,
} from "./preconditions/skips-precondition.ts";
import { findFirstPhase } from "./skippable.ts";
import { LEFT_BEHIND } from "./tasks/follow-tool.ts";
import { NOT_HELD } from "./tasks/shared-holds.ts";

export type Paused = Extract<Run["status"], { is: "paused" }>;

const OLDER_COPY_LEADS = ["stale-copy-leads", "writes-lost"];

interface Cost {
  readonly says: string;
  readonly codes: readonly string[];
}

/** Lists what it costs to skip the node. Null if the run could not be finished without it. */
export function listSkipCosts(paused: Run, input: DecisionInput, node: string): Cost[] | null {
  const { definition } = input;
  // With the token 0, every recent observation counts.
  const run = evolve(paused, { type: "skipped", who: "", node, reason: "", token: 0, atMs: paused.lastAtMs });
  const ahead = run.phases.filter((phase) => listAwaitingCommand(phase).length > 0);
  const refusals = ahead.flatMap((phase) => evaluateSkips(run, input, phase));
  const guards = [...new Set(ahead.flatMap((phase) => listUnreachableGuards(run, definition, phase)))];
  const isDeadEnd =
    findUnreachableGate(run, definition) !== undefined ||
    refusals.some(({ override }) => override === null) ||
    guards.some((name) => !definition.requirements[name]?.overridable);
  if (isDeadEnd) return null;
  const ofOrder = listVerdictsBy(run, input, node).flatMap((one) => (blocksRun(run, input, one) ? one.risk.name : []));
  const asked = [...new Set([...refusals.map(({ rule }) => rule), ...guards, ...ofOrder])];
  const isCertain = guards.length > 0 || refusals.some(({ rule }) => !Object.hasOwn(definition.rules, rule));
  const asks = `the run ${isCertain ? "pauses" : "may pause"} again before that, and asks for ${listed(asked.map((rule) => `--override ${rule}`))}`;
  const broken = new Set(refusals.flatMap(({ isBrokenRule, message }) => (isBrokenRule ? [message] : [])));
  const leads = `if another node takes the lead, the last writes of ${node} are lost`;
  return [
    { says: describeSkip(paused, node, ahead.length > 0), codes: [] },
    ...listRisksAhead(run, input, node),
    ...(definition.risks ? [] : [...broken].map((says) => ({ says, codes: [] }))),
    ...(findFirstPhase(paused, node) ? [{ says: leads, codes: ["failover", ...OLDER_COPY_LEADS] }] : []),
    ...(asked.length > 0 ? [{ says: asks, codes: [] }] : []),
  ];
}

function describeSkip(run: Run, node: string, othersFollow: boolean): string {
  const part = currentPhase(run)?.phase.plan.part;
  const left = `Muster no longer touches or checks ${node}`;
  if (part === "start") return `${left}. The cluster has to run without it`;
  if (part === "roll") return `${left}. It counts as down${othersFollow ? " while the next nodes are taken down" : ""}`;
  if (isOnDeadHost(run, node)) return left;
  return `${left}. It may keep running${othersFollow ? " while the run continues with the other nodes" : ""}`;
}

/** Lists the risks of a skip: those that the definition states, and the losses of data that the interlock sees in the remaining moves. */
function listRisksAhead(run: Run, input: DecisionInput, node: string): Cost[] {
  const stated = run.phases.flatMap((phase) => findSkipRisks(run, input.definition, phase, node));
  const ofOrder = listVerdictsBy(run, input, node).flatMap(({ risk }) => (risk.losesData ? risk : []));
  return [...new Map([...stated, ...ofOrder].map((risk) => [risk.name, risk])).values()];
}

const listVerdictsBy = (run: Run, input: DecisionInput, node: string): Verdict[] =>
  walkRun(run, input).verdicts.filter(({ by }) => by === node);

/** Lists the costs of continuing despite the rule, requirement or check that paused the run. */
export function listAcceptCosts(run: Run, input: DecisionInput, pause: Paused): Cost[] {
  const { definition } = input;
  const { rule, node, refusal } = pause;
  if (rule === OUT_OF_TURN) return [{ says: refusal?.risk ?? "", codes: ["failover", "quorum-lost"] }];
  if (rule === VERSION_RULE || rule === NODES_SKIPPED || rule === NEIGHBOUR_DOWN)
    return [{ says: refusal?.risk ?? "", codes: ["outage"] }];
  if ([LEFT_BEHIND, TASK_STARTED_NODE, NOT_HELD].includes(rule)) return [{ says: refusal?.risk ?? "", codes: [] }];
  if (refusal?.override === MOVES_DATA)
    return [
      {
        says: "a node loses the writes that its new folder lacks. All other checks stay in force",
        codes: ["writes-lost"],
      },
    ];
  if (run.changedNodes?.[node ?? ""]?.finding?.rule === rule)
    return [{ says: `${node} runs as it is configured now, which can lose or split data`, codes: ["writes-lost"] }];
  // Muster's own rules bring their risk with them. They are about a proxy, or about the copy that starts first.
  if (refusal?.risk && rule === PROXY_RULE) return [{ says: refusal.risk, codes: ["clients-fail"] }];
  if (refusal?.risk) return [{ says: `this ${refusal.risk}`, codes: OLDER_COPY_LEADS }];
  const part = currentPhase(run)?.phase.plan.part;
  const ofRule = Object.entries(definition.risks ?? {})
    .filter(([, { accepting, during }]) => accepting.includes(rule) && during.some((one) => one === part))
    .map((risk) => toCost(risk, node ?? "the node"));
  const ofSkip = node !== null && skippedIn(run).includes(node) ? listRisksAhead(run, input, node) : [];
  const ofOrder = listVerdictsBy(run, input, node ?? "").flatMap(({ risk }) => (risk.name === rule ? risk : []));
  const written = [...new Map([...ofRule, ...ofSkip, ...ofOrder].map((cost) => [cost.says, cost])).values()];
  if (written.length > 0) return written;
  // After a vendor's tool, the checks come last.
  if (part === undefined && listDefinedChecks(definition)[rule])
    return [{ says: `the run counts as done, although ${node} may not start again after its next stop`, codes: [] }];
  return [deriveCost(definition, pause)];
}

/** Derives the cost of overriding a rule for which the definition states no risk. */
function deriveCost(definition: Definition, { rule, reason, node }: Paused): Cost {
  const [requirement, check] = [definition.requirements[rule], listDefinedChecks(definition)[rule]];
  if (check?.interrupts) return { says: "the stop interrupts that work", codes: ["work-interrupted"] };
  if (check) return { says: `${node} is stopped, and may not start again`, codes: ["stays-down"] };
  if (!requirement) return { says: `the run continues although ${reason}`, codes: [] };
  const lacks = `the run no longer requires ${requirement.says}`;
  if (requirement.enough === "majority")
    return { says: `${lacks}, so the cluster can lose its quorum`, codes: ["quorum-lost"] };
  if (requirement.self === "counted" || requirement.self === "only") return { says: lacks, codes: [] };
  return { says: `${lacks}, so taking a node down can be an outage`, codes: ["outage"] };
}

/** Lists the costs of the work that continues on these nodes, whichever choice is made. */
export function listOngoingCosts(run: Run, { risks = {} }: Definition, nodes: readonly string[]): Cost[] {
  const plan = currentPhase(run)?.phase.plan;
  if (!plan || nodes.length === 0) return [];
  return Object.entries(risks)
    .filter(([, { unfinished, during }]) => unfinished === plan.action && during.includes(plan.part))
    .map((risk) => toCost(risk, listed(nodes)));
}

const toCost = ([name, { says, codes }]: [string, RiskDefinition], node: string): Cost => ({
  says: says.replaceAll("{node}", node),
  codes: [name, ...codes],
});

/** Joins costs into the text and the risk codes of a choice. A node's name at the start of a sentence is not capitalized. */
export function joinCosts({ cluster }: Run, costs: readonly Cost[]): { follows: string; risks: string[] } {
  const beginsWithNode = (text: string): boolean => cluster.nodes.some(({ name }) => text.startsWith(`${name} `));
  const sentences = costs.map(({ says }, i) =>
    i === 0 || beginsWithNode(says) ? says : says.charAt(0).toUpperCase() + says.slice(1),
  );
  return { follows: sentences.join(". "), risks: [...new Set(costs.flatMap(({ codes }) => codes))] };
}
