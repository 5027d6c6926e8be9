/** Compares the cluster file with the product again before a command that takes a node down. Pure. */
import type { Definition } from "../../../../shared/definition/schema.ts";
import { compareLayout, listTellers } from "../../observations/layout/compare-layout.ts";
import { hasEnded, type Reading } from "../../observations/observation-reader.ts";
import { refuseDifference, refusesPart } from "../../plan/checks/layout-refusals.ts";
import { takesDown } from "../../plan/checks/stop-checks.ts";
import { isDeadlineStep } from "../../plan/origin.ts";
import { findTask } from "../../plan/phase-kinds.ts";
import { probesReadBy } from "../../plan/required-probes.ts";
import { currentObservations } from "../base/current-observations.ts";
import { scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { countWaitedMs, keepWaiting } from "../base/waits.ts";
import { isOverridden } from "../model/is-overridden.ts";
import { readPauseRule } from "../model/pause-reasons.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { hasIssued } from "../model/run-turns.ts";
import { skippedIn } from "../model/skipped-nodes.ts";
import { precedesStopInRoll } from "../turns/check-turn.ts";

/** How long the product's listing is waited for. A product that has not answered by then cannot be asked, and that blocks no run. */
const ANSWER_WITHIN_MS = 20_000;
/** A listing up to this age is not waited for again. Agents repeat it this often during a run. */
const RECENT_MS = 5_000;

/** Whether the layout is compared before the commands of this phase. A stop with a deadline goes ahead whatever differs. */
export const comparesLayout = (run: Run, definition: Definition, phase: RunPhase): boolean =>
  !isDeadlineStep(run.options) &&
  phase.plan.part !== "start" &&
  (takesDown(definition, phase.plan) ||
    findTask(phase.plan)?.moment === "byTask" ||
    precedesStopInRoll(run, definition, phase));

export function checkLayout(run: Run, input: DecisionInput, { plan }: RunPhase): Decision | null {
  const { cluster } = run;
  const { definition } = input;
  const [readRecent, readFresh] = [currentObservations(run, input, 0), currentObservations(run, input)];
  const { differences } = compareLayout({
    cluster,
    definition,
    readObservation: readRecent,
    baseline: run.plan.baseline,
  });
  const difference = differences.find((one) => refusesPart(one, plan.part) && !isOverridden(run, one.rule, one.node));
  // In the middle of an outage the listing may hang, so what agents report by themselves must be enough.
  const isInOutage =
    plan.part === "stop" &&
    run.phases.some((phase) => phase.plan.part === "stop" && takesDown(definition, phase.plan) && hasIssued(phase));
  if (!difference && isInOutage) return null;
  const requests = listRequests(run, definition, difference !== undefined);
  const isRecent = (reading: Reading): boolean => reading.seen && (reading.ageMs ?? 0) <= RECENT_MS * input.speed;
  const hasListing = requests.some(({ node, probes }) =>
    probes.every((probe) => readFresh(node, probe).seen || isRecent(readRecent(node, probe))),
  );
  if (!difference && hasListing) return null;
  // A person may have undone the difference before resuming, so only new observations pause the run.
  const effects = requests.filter(({ node, probes }) => !probes.every((probe) => hasEnded(readFresh(node, probe))));
  if (effects.length > 0 && countWaitedMs(input, "layout") <= scaledDeadline(ANSWER_WITHIN_MS, input.speed)) {
    const sentence = `Before the next command: comparing the cluster file with ${definition.title}, waiting for ${effects[0]?.node}.`;
    return { sentence, timers: keepWaiting(input, "layout"), effects, objects: difference !== undefined };
  }
  if (!difference) return null;
  const { rule, message, passesWhen, override } = refuseDifference(difference);
  return pause(input, readPauseRule(rule), message, difference.node, null, {
    passesWhen: `that change is undone. Otherwise abort, and plan again once ${passesWhen}`,
    override,
  });
}

/**
 * Lists the probes to request for the comparison. `confirms` means that a difference was seen, so everything that can show one is read
 * again.
 */
function listRequests(run: Run, definition: Definition, confirms: boolean): (Effect & { do: "probe" })[] {
  const { members = "true", roles = "true", options = {} } = definition.layout ?? {};
  const tellers = listTellers(run.cluster, definition);
  const unavailable = new Set([...run.plan.without, ...skippedIn(run), ...(run.plan.drained ?? [])]);
  return (confirms ? run.cluster.nodes : tellers).flatMap((node) => {
    const ofTeller = tellers.includes(node) ? [members, ...(confirms ? Object.values(options) : [])] : [];
    const probes = probesReadBy(definition, node, [...ofTeller, ...(confirms ? [roles, "row"] : [])]);
    return probes.length === 0 || unavailable.has(node.name)
      ? []
      : { do: "probe", node: node.name, probes, watermark: run.watermark };
  });
}
