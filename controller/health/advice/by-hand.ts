/**
 * The advice for when no request passes: what a person does first, with a command that only shows the evidence or closes the matter. Pure.
 */

import { listNames } from "../../../shared/document/nearest.ts";
import { toSentence } from "../../../shared/text.ts";
import { TWO_LEADERS } from "../../cluster/plan/checks/two-leaders.ts";
import { describeUnfinished } from "../../cluster/plan/unfinished/describe-unfinished.ts";
import { adviseOnRivalry } from "../../cluster/plan/unfinished/evaluate-rivalry.ts";
import { findRivalry } from "../../cluster/plan/unfinished/unfinished.ts";
import { OUT_OF_ORDER } from "../../cluster/plan/walk/evaluate-order.ts";
import { evaluateStartWithout } from "../../cluster/plan/walk/start-without.ts";
import { adviseOnSilentHost } from "../../cluster/run/base/silent-commands.ts";
import { listRuns } from "../../store/jobs/job.ts";
import { explainRefusal } from "./evaluate-offers.ts";
import { type ClusterNow, type FleetState, isJob, type Work } from "./fleet-state.ts";
import { explainNeed, isRunningOn, listAiling, listSilent } from "./leave-out.ts";
import { type NextStep, type Offer, ONLY_WAITS, type RequestCheck, type Stage } from "./next-step.ts";

const AGENT_SILENT = "agent-silent";

/** Advises how to resolve two leaders. Returns undefined unless two leaders are on record. */
export function offerRebuild(now: ClusterNow): NextStep | undefined {
  const one = findRivalry(now);
  if (!one) return undefined;
  const { command, remedy } = adviseOnRivalry(now, one);
  return { command, says: `${describeUnfinished(one)}. ${remedy}`, needs: "repair" };
}

/** Advises what to repair so that the offer passes. Returns undefined if the offer has no refused request. */
export function offerRepair(now: ClusterNow, offer: Offer, check: RequestCheck): NextStep | undefined {
  const [first] = offer.requests;
  if (!first) return undefined;
  // A start without the silent hosts says more about what else is in the way.
  const request =
    offer.requests.find((one) => one.verb === first.verb && check(one).every(({ rule }) => rule !== AGENT_SILENT)) ??
    first;
  const step = explainRefusal({ ...offer, requests: [request] }, check);
  if (!step) return undefined;
  const { name } = now.cluster;
  const rules = check(request).flatMap(({ rule, cluster = name }) => (cluster === name ? rule : []));
  const ofRivals = rules.includes(TWO_LEADERS) ? offerRebuild(now) : undefined;
  const doubt = request === first ? undefined : doubtStartWithout(now, request, check);
  const ofSilent = rules.includes(AGENT_SILENT) || doubt ? offerSilentHosts(now, doubt) : undefined;
  const ofStart = request.verb === "start" ? (ofSilent ?? explainAiling(now, rules)) : undefined;
  const evidence = rules[0] === AGENT_SILENT ? "muster hosts" : `muster nodes ${request.clusters[0] ?? name}`;
  const cause = ofRivals ?? ofStart ?? explainFutilePowerOn(request, check);
  return cause ?? { ...step, command: evidence, says: `${step.says}. Then see the plan (${step.command})` };
}

/**
 * Advises checking a silent host before a power-on. No plan refuses a power-on for a silent host, so such a request would only lead to a
 * pause.
 */
function explainFutilePowerOn(request: Stage, check: RequestCheck): NextStep | undefined {
  const silent = request.options.powerOn ? check(request).find(({ rule }) => rule === AGENT_SILENT) : undefined;
  if (!silent) return undefined;
  const says = `${toSentence(silent.message, [])} First check its console and its power device. For a host that is lost for good, see muster docs guides/missing-host`;
  return { command: "muster hosts", says, needs: "repair" };
}

/**
 * Says why a start against the order may not finish if it is also refused for its choice of the leader. Without a leader its plan has no
 * phases, so it cannot show what they would wait for.
 */
function doubtStartWithout(now: ClusterNow, request: Stage, check: RequestCheck): string | undefined {
  const [breach] = request.verb === "start" ? evaluateStartWithout(now, request.options.without) : [];
  const bindings = Object.keys(now.definition.bindings);
  const refusal = check(request).find(({ rule }) => bindings.some((name) => rule.startsWith(`${name}-`)));
  return breach && refusal && `${breach.risk.says}. Besides, ${refusal.message.replace(/\.$/, "")}`;
}

/** Advises bringing back the silent hosts. Returns undefined unless the start of the other nodes needs one of them, or there is a `doubt`. */
export function offerSilentHosts(now: ClusterNow, doubt?: string): NextStep | undefined {
  const silent = listSilent(now);
  const nodes = silent.map(({ node }) => node);
  const need = nodes.length > 0 ? (explainNeed(now, nodes) ?? doubt) : undefined;
  if (!need) return undefined;
  const hosts = listNames([...new Set(silent.map(({ host }) => host))]);
  return {
    command: "muster hosts",
    says: `First bring back the silent agent on ${hosts}. Muster advises against a start without ${listNames(nodes)}, because ${need}. For a host that is lost for good, see muster docs guides/missing-host`,
    needs: "repair",
  };
}

/** Advises on an abort in this work that waits for a command on a silent host, which no waiting ends. Otherwise returns undefined. */
export function offerEndOfAbort(fleet: FleetState, open: Work): NextStep | undefined {
  for (const { id, cluster } of isJob(open) ? listRuns(open) : [open]) {
    const now = fleet.readCluster(cluster);
    const { awaitedHosts } = now?.runs.find((run) => run.id === id) ?? {};
    // The cluster file may have lost the host since the run began.
    const isShown = (host: string): boolean =>
      now?.nodes.some((node) => node.host === host && node.isNow !== "unknown") ?? false;
    const host = now && awaitedHosts?.find((one) => !now.isHeard(one) && !isShown(one));
    if (!host) continue;
    const says = `The abort of ${id} waits for the silent agent on ${host}. ${adviseOnSilentHost(host)}`;
    return { command: "muster hosts", says, needs: "repair" };
  }
  return undefined;
}

/**
 * Advises a repair by hand if nodes that run but are not up block a start. The start's own refusal names a restart, which would take down
 * the nodes that serve.
 */
function explainAiling(now: ClusterNow, rules: readonly string[]): NextStep | undefined {
  const ailing = listAiling(now).map(({ node }) => node);
  const isInTheWay = rules[0] === ONLY_WAITS || (rules[0] === OUT_OF_ORDER && isRunningOn(now));
  if (ailing.length === 0 || !isInTheWay) return undefined;
  const [runs, it] = ailing.length === 1 ? ["runs but is", "it"] : ["run but are", "them"];
  return {
    command: `muster nodes ${now.cluster.name}`,
    says: `${listNames(ailing)} ${runs} not healthy, and a start would not change that. Repair ${it} by hand`,
    needs: "repair",
  };
}
