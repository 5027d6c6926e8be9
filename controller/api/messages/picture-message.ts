/** What the console draws of a cluster besides its status: tiers, quorums, neighbours, and where its open run is. */

import type { BindingStatusInput } from "../../../shared/wire/generated/muster/controller/v1/BindingStatus.ts";
import type { PictureInput } from "../../../shared/wire/generated/muster/controller/v1/Picture.ts";
import type { PictureRunInput } from "../../../shared/wire/generated/muster/controller/v1/PictureRun.ts";
import type { RelatedClusterInput } from "../../../shared/wire/generated/muster/controller/v1/RelatedCluster.ts";
import { isVerified } from "../../../shared/wire/step-states.ts";
import { agentPresence } from "../../cluster/observations/agent-presence.ts";
import { readNotes } from "../../cluster/plan/checks/shown-notes.ts";
import { listStopTiers } from "../../cluster/plan/phases/stop-tiers.ts";
import { isRolling } from "../../cluster/plan/phases/turns.ts";
import { isVouchedFor } from "../../cluster/run/model/evolve-manual.ts";
import { currentPhase, type Run } from "../../cluster/run/model/run.ts";
import { countShownBefore, listRunTurns } from "../../cluster/run/model/run-turns.ts";
import { skippedIn } from "../../cluster/run/model/skipped-nodes.ts";
import { listDrainedNodes, listQuorums, listStoppingNodes, listTolerances } from "../../health/quorums.ts";
import type { RunRecord } from "../../runtime/run-requests.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import { NO_AGE } from "./age.ts";
import { statusBindings } from "./bindings-message.ts";
import { currentCluster } from "./cluster-state.ts";
import { stateOf } from "./run-message.ts";
import { stepViews } from "./step-message.ts";

/** Throws MusterError("not-found"). */
export function buildPicture(orchestrator: OrchestratorApi, name: string, wallMs: number): PictureInput {
  const { snapshot, nodes, open } = currentCluster(orchestrator, orchestrator.cluster(name));
  const { cluster, definition } = snapshot;
  const { observations } = orchestrator;
  const clusterRecord = orchestrator.readClusterRecord(name);
  const observed = statusBindings(snapshot, clusterRecord.bindings, wallMs, observations.speed);
  const bindings = observed.map((binding) => (open ? fillFromRun(binding, open.run) : binding));
  const boundNodes = Object.fromEntries(bindings.map((binding) => [binding.name, binding.node || undefined]));
  const options = { ...cluster.options, ...open?.run.cluster.options };
  const dependents = orchestrator.clusters().filter((other) => other.cluster.needs.includes(name));
  const leaving = [...listDrainedNodes(snapshot, clusterRecord), ...(open ? listStoppingNodes(open) : [])];
  return {
    tiers: listStopTiers({ ...cluster, options }, definition, boundNodes),
    bindings,
    quorums: [...listQuorums(snapshot, leaving), ...listTolerances(snapshot, leaving, nodes)],
    notes: readNotes(snapshot, "status").flatMap(({ texts }) => texts),
    proxies: (cluster.proxies ?? []).map((proxy) => ({
      name: proxy.name,
      product: proxy.product,
      host: proxy.host,
      agentReports: agentPresence(observations, proxy.host, orchestrator.now()).is === "present",
    })),
    needs: cluster.needs.map((needed) => describeRelated(orchestrator, needed)),
    neededBy: dependents.map((other) => describeRelated(orchestrator, other.cluster.name)),
    run: open && locateRun(orchestrator, open),
  };
}

/** Nobody is seen leading while the leader stops or starts. A roll moves the leader, so its plan says nothing of the present. */
function fillFromRun(binding: BindingStatusInput, run: Run): BindingStatusInput {
  const bound = run.bound[binding.name ?? ""];
  const isObserved = binding.standing === "seen" || binding.standing === "disagreed";
  if (!bound || isObserved || isRolling(run.plan)) return binding;
  return { ...binding, node: bound.node, detail: bound.detail, standing: "planned", ageMs: NO_AGE };
}

function describeRelated(orchestrator: OrchestratorApi, name: string): RelatedClusterInput {
  const known = orchestrator.clusters().find(({ cluster }) => cluster.name === name);
  if (!known) return { name, state: "unknown" };
  const { state, nodes, open } = currentCluster(orchestrator, known);
  const up = nodes.filter(({ isNow }) => isNow === "up").length;
  const runState = open ? stateOf(open.run) : "";
  return { name, title: known.definition.title, state, runState, up, declared: nodes.length };
}

function locateRun(orchestrator: OrchestratorApi, { run, definition }: RunRecord): PictureRunInput | null {
  const current = currentPhase(run);
  if (!current) return null;
  const { phase, index } = current;
  const input = { run, definition, observations: orchestrator.observations, now: orchestrator.now() };
  const steps = stepViews(input, phase, index).filter(
    ({ state = "", reached }) => state !== "ahead" && !reached && !isVerified({ state }),
  );
  return {
    phase: countShownBefore(run, index),
    name: phase.plan.name,
    part: phase.plan.part,
    // The status has the evidence of every node already.
    steps: steps.map((step) => ({ ...step, says: "" })),
    pausedAt: run.status.is === "paused" ? (run.status.node ?? "") : "",
    skipped: [...new Set(run.phases.flatMap(({ skips }) => [...(skips?.keys() ?? [])]))],
    without: [...run.plan.without],
    finished: listFinished(run),
  };
}

/** In a roll a node is up before and after its turn, so its state does not show how far the run is. */
const listFinished = (run: Run): string[] =>
  listRunTurns(run)
    .flatMap(({ isFinished, nodes }) => (isFinished ? nodes : []))
    .filter((node) => !skippedIn(run).includes(node) && !isVouchedFor(run, node));
