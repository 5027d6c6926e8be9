/** The only guard of versions: checks whether a patch or a task has brought a node back in another release series. Pure. */

import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { PATCH_JOB } from "../../plan/drain/drained-nodes.ts";
import { halfOf } from "../../plan/drain/roll-halves.ts";
import { readStepOrigin } from "../../plan/origin.ts";
import { findPendingRestart, groupNodes, listRunningProbes, readRelease } from "../../plan/pending-restart.ts";
import { resolveRollout } from "../../plan/rollout/rollout.ts";
import { listPhaseNodes } from "../../plan/tasks/task-phases.ts";
import { VERSION_RULE } from "../../plan/unfinished/job-fit.ts";
import { currentObservations } from "../base/current-observations.ts";
import { scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { watching } from "../base/timers.ts";
import { isOverridden } from "../model/is-overridden.ts";
import { listReturnedNodes } from "../model/returned-nodes.ts";
import type { Run } from "../model/run.ts";
import { findTurn } from "../model/run-turns.ts";
import { shortList } from "../model/truncate-evidence.ts";
import { isStopped } from "../nodes/evaluate-node.ts";

const READ_WITHIN_MS = 30_000;

interface Compared {
  /** Sentences for the verdict. */
  readonly says: readonly string[];
  readonly series: readonly string[];
}

const isOfPatch = ({ options }: Run): boolean => options?.job === PATCH_JOB;

/**
 * Whether versions are compared after this run's tasks. Tasks are meant for upgrades, so this applies only where the vendor has its own way
 * to upgrade.
 */
const isTaskGuarded = (run: Run, { definition }: DecisionInput): boolean =>
  definition.running?.upgradedBy !== undefined &&
  run.plan.tasks?.every(({ moment, isUndo }) => moment !== "byTask" && !isUndo) === true &&
  !isOverridden(run, VERSION_RULE, null);

/** Compares the nodes' releases at the end of a run with those in its plan. Returns a decision if the run must wait or pause. */
export function compareReleases(run: Run, input: DecisionInput): Compared | Decision {
  if (isOfPatch(run)) return compareNodes(run, input, listReturnedNodes(run));
  if (!isTaskGuarded(run, input)) return { says: [], series: [] };
  const acted = listPhaseNodes(run.plan.phases);
  const returned = listReturnedNodes(run).filter(({ name }) => acted.has(name));
  return compareNodes(run, input, returned);
}

/** Compares releases before the phase that follows a turn with tasks. Returns null if the run may go on. */
export function compareReleasesAfterTurn(run: Run, input: DecisionInput): Decision | null {
  if (halfOf(run) || !isTaskGuarded(run, input)) return null;
  const last = run.phases.findLast(({ state, isRetired }) => state === "done" && !isRetired);
  const turn = findTurn(run, last);
  if (!turn?.isFinished) return null;
  const returned = listReturnedNodes(run).filter(({ name }) => turn.nodes.includes(name));
  const compared = compareNodes(run, input, returned);
  return "effects" in compared ? compared : null;
}

function compareNodes(run: Run, input: DecisionInput, nodes: readonly ClusterNode[]): Compared | Decision {
  const { cluster, plan, options } = run;
  const { definition } = input;
  const before = plan.rollout?.releases ?? {};
  const snapshot = { cluster, definition, readObservation: currentObservations(run, input), baseline: plan.baseline };
  const returned = nodes.filter(({ name }) => Object.hasOwn(before, name) && !isStopped(run, input, name));
  const found = returned.map((node) => ({ node, was: before[node.name], now: readRelease(snapshot, node) }));
  const timers = watching(input.timers, `outcome/${run.watermark}`, input.now);
  if (
    found.some(({ now }) => now === null) &&
    input.now - timers.sinceMs < scaledDeadline(READ_WITHIN_MS, input.speed)
  ) {
    // With `listedBy`, a node's version may come from another node, so all nodes are probed.
    const effects = (definition.running?.listedBy ? cluster.nodes : returned).map(
      (node): Effect => ({
        do: "probe",
        node: node.name,
        probes: listRunningProbes(definition, node),
        watermark: run.watermark,
      }),
    );
    return { sentence: "Checking which version has come back.", timers, effects };
  }
  const changed = found.filter(({ was, now }) => now?.series !== was?.series);
  const says = groupNodes(
    changed.map(({ node, was, now }) => [node.name, `${was?.version} to ${now?.version ?? "an unknown version"}`]),
  ).map(([nodes, change]) => `${shortList(nodes)} went from ${change}`);
  const unexpected = changed.find(
    ({ now }) => !readStepOrigin(options)?.earlierTurns?.acceptedSeries.includes(now?.series ?? ""),
  );
  const { upgradedBy } = unexpected ? findPendingRestart(snapshot, unexpected.node, "up") : {};
  if (
    unexpected &&
    (upgradedBy || resolveRollout(cluster, options ?? {}).canary) &&
    !isOverridden(run, VERSION_RULE, null)
  ) {
    const notThis = isOfPatch(run)
      ? "A patch is for the operating system"
      : "This task was not meant to change the version";
    const why = upgradedBy
      ? `${notThis}: ${definition.title} is upgraded with ${upgradedBy}; see muster docs tasks`
      : "A step to another release series may need the vendor's upgrade procedure";
    return pause(input, VERSION_RULE, `${says.join("; ")}. ${why}`, unexpected.node.name, null, {
      passesWhen: "it runs its earlier release again; ask the vendor's manual whether its data allows that",
      override: VERSION_RULE,
      risk: "any remaining nodes get the same update, and the cluster runs mixed versions meanwhile",
    });
  }
  return { says: says.map((text) => `NEW RELEASE: ${text}`), series: changed.flatMap(({ now }) => now?.series ?? []) };
}
