/**
 * Prepares the evaluation of a definition's rule during a run: the same input as for a plan, limited to nodes that
 * still get a command, and the observations it needs.
 */
import { freeNames } from "../../../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../../../shared/definition/conditions/probe-variable.ts";
import type { RuleDefinition } from "../../../../shared/definition/schema.ts";
import { candidates } from "../../observations/bindings.ts";
import { observationKey } from "../../observations/observation-store.ts";
import { type RuleInput, ruleNodes } from "../../plan/checks/evaluate-rule.ts";
import { appliesTo } from "../../plan/drain/roll-halves.ts";
import { issuesCommands } from "../../plan/phase-kinds.ts";
import { select } from "../../plan/phases/select.ts";
import { EMPTY_CLUSTER_RECORD } from "../../plan/plan-types.ts";
import { probesOf } from "../../plan/required-probes.ts";
import { currentObservations } from "../base/current-observations.ts";
import { scaledDeadline } from "../base/deadlines.ts";
import type { DecisionInput } from "../base/decision.ts";
import { findRulingVerb } from "../model/evolve-rollout.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { listBoundNodes } from "../model/run.ts";
import { skippedIn } from "../model/skipped-nodes.ts";
import { isStopped } from "../nodes/evaluate-node.ts";

/** Whether a rule applies to this phase of the run. In a restart, a rule about stops does not apply to the start. */
export function appliesNow({ plan, parentJob }: Run, phase: RunPhase, rule: RuleDefinition): boolean {
  if (phase.plan.isCanary) return rule.verbs.includes("roll");
  const parts = new Set(plan.phases.flatMap(({ part, isCanary }) => (isCanary ? [] : part)));
  const about = rule.verbs.filter((verb) => parts.has(verb as typeof phase.plan.part));
  const applies = parentJob ? appliesTo(rule, plan.verb) : rule.verbs.includes(plan.verb);
  return applies && (parts.size === 1 || about.length === 0 || about.includes(phase.plan.part));
}

export function ruleInput(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  rules: readonly RuleDefinition[],
): RuleInput {
  const { cluster, plan } = run;
  const { definition } = input;
  const readObservation = currentObservations(run, input);
  const without = [...new Set([...plan.without, ...skippedIn(run)])];
  const boundNodes = listBoundNodes(run);
  const about = new Set(rules.flatMap(({ on }) => select(cluster, on, boundNodes)).map(({ name }) => name));
  return {
    request: {
      cluster,
      definition,
      readObservation,
      verb: findRulingVerb(run),
      probing: "live",
      clusterRecord: EMPTY_CLUSTER_RECORD,
      options: { overrides: [], without, leader: null },
    },
    snapshot: { cluster, definition, readObservation, baseline: plan.baseline },
    acted: new Set(stillActedOn(run, input, phase, about)),
    boundNodes,
  };
}

/** Lists the nodes among `about` that still get a command in this part of the run. In a stop, nodes that stopped by themselves get none. */
function stillActedOn(
  run: Run,
  input: DecisionInput,
  { plan: { part } }: RunPhase,
  about: ReadonlySet<string>,
): string[] {
  const ahead = run.phases
    .filter(({ plan }) => plan.part === part && issuesCommands(plan))
    .flatMap(({ state, plan, steps }) =>
      state === "ahead" ? plan.nodes : [...steps].flatMap(([node, step]) => (step.is === "ahead" ? [node] : [])),
    )
    .filter((node) => about.has(node));
  return part === "stop" ? ahead.filter((node) => !isStopped(run, input, node)) : ahead;
}

export interface NeededProbes {
  readonly node: string;
  readonly probes: readonly string[];
  /** Whether the observation of one of the probes was requested too early, or is too old. */
  readonly stale: boolean;
}

/**
 * Matches a field in an expression that may be a probe of a peer or of the bound node. The fields of `baseline` and `option` are not
 * probes, even if a probe has their name.
 */
const FIELD_OF_NODE = /(?<=\.)(?<!\b(?:baseline|option)\.)\w+/g;

/** The probes that the rule reads: of its own nodes, of listings, of the bound node, and of the others. */
export function neededProbes(
  question: RuleInput,
  rule: RuleDefinition,
  leaveOut: (node: string) => boolean,
): NeededProbes[] {
  const { cluster, definition, readObservation, options } = question.request;
  const source = rule.passes ?? rule.agree ?? "";
  const names = freeNames(source);
  const fields = new Set(source.match(FIELD_OF_NODE));
  const wanted = new Map<string, Set<string>>();
  const want = (node: string, probes: readonly string[]) => {
    if (probes.length > 0 && !options.without.includes(node))
      wanted.set(node, new Set([...(wanted.get(node) ?? []), ...probes]));
  };
  const about = ruleNodes(question, rule).filter(({ name }) => !leaveOut(name));
  if (about.length === 0) return [];
  for (const node of about)
    want(
      node.name,
      probesOf(definition, node).filter((probe) => names.has(variableOf(probe))),
    );
  if (names.has("row"))
    for (const binding of Object.values(definition.bindings))
      for (const { name } of candidates(cluster, binding)) if (question.acted.has(name)) want(name, [binding.probe]);
  const [boundNode] = Object.values(question.boundNodes);
  for (const node of cluster.nodes)
    if (names.has("peers") || (names.has("bearer") && node.name === boundNode))
      want(
        node.name,
        probesOf(definition, node).filter((probe) => fields.has(variableOf(probe))),
      );
  return [...wanted].map(([node, probes]) => {
    const needed = [...probes].map((probe) => readObservation(node, probe));
    return { node, probes: [...probes], stale: needed.some((look) => !look.seen && look.why === "stale") };
  });
}

/** How long a listing may be silent before that counts as lasting. */
const SILENT_FOR_MS = 60_000;

/**
 * Whether the run's own stop has silenced the listings that a rule needs. Near the end of a stop, no node may be left to answer the
 * product's listing: its store has lost its majority with the replicas that this run stopped. Then the observations from before the last
 * command stand, because nobody can change such a store either.
 */
export function silencedByStop(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  needed: readonly NeededProbes[],
): boolean {
  if (phase.plan.part !== "stop") return false;
  const listings = Object.values(input.definition.bindings).filter((binding) =>
    candidates(run.cluster, binding).some(({ name }) => run.achieved.get(name)?.part === "stop"),
  );
  const silent = needed.flatMap(({ node, probes }) =>
    probes.map((probe) => ({
      probe,
      since: input.observations.observations.get(observationKey(run.cluster.name, node, probe))?.unknownSince,
    })),
  );
  const forMs = scaledDeadline(SILENT_FOR_MS, input.speed);
  return (
    silent.length > 0 &&
    silent.every(
      ({ probe, since }) =>
        since !== undefined && input.now - since >= forMs && listings.some((binding) => binding.probe === probe),
    )
  );
}
