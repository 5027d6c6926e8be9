/**
 * Quotes the errors that a node logs while it makes no progress, and those of its leader or donor. The quotes are for people: no decision
 * depends on them. Pure.
 */

import { isLarge, nodeNamed } from "../../../../shared/cluster/cluster.ts";
import type { ErrorsValue, Excerpt } from "../../../../shared/parsers/error-lines.ts";
import { hasEnded } from "../../observations/observation-reader.ts";
import { takesDown } from "../../plan/checks/stop-checks.ts";
import { listErrorProbes } from "../../plan/required-probes.ts";
import { currentObservations } from "../base/current-observations.ts";
import type { DecisionInput, Effect } from "../base/decision.ts";
import type { Run } from "../model/run.ts";
import { currentPhase } from "../model/run.ts";
import { isStopped } from "./evaluate-node.ts";

export const QUOTED_AFTER_MS = 15_000;
const RENEWED_AFTER_MS = 5_000;
/** Without a leader, any other node may be the donor. All other nodes count as sources if there are at most this many. */
const MAX_PEERS = 4;
const MAX_OF_NODE = 2;

/** The nodes from which this one gets its data while it rejoins. */
export function listSources(run: Run, input: DecisionInput, node: string): string[] {
  const plan = currentPhase(run)?.phase.plan;
  if (!plan || plan.part === "stop" || takesDown(input.definition, plan) || isLarge(run.cluster)) return [];
  const bound = Object.values(run.bound).map((one) => one.node);
  const single = run.cluster.nodes.flatMap(({ name, roles }) =>
    roles.some((role) => input.definition.roles[role]?.max === 1) ? name : [],
  );
  const peers = run.cluster.nodes.length <= MAX_PEERS + 1 ? run.cluster.nodes.map(({ name }) => name) : [];
  return [...new Set([...bound, ...single, ...peers])].filter(
    (name) => name !== node && !run.plan.without.includes(name) && !isStopped(run, input, name),
  );
}

const listProbes = (run: Run, { definition }: DecisionInput, node: string): string[] =>
  listErrorProbes(definition, nodeNamed(run.cluster, node));

/** Requests the logs of these nodes that were not read within the last `withinMs`. */
export function requestLogs(
  run: Run,
  input: DecisionInput,
  nodes: readonly string[],
  withinMs = RENEWED_AFTER_MS * input.speed,
): Effect[] {
  const read = currentObservations(run, input);
  return nodes.flatMap((node): Effect[] => {
    const probes = listProbes(run, input, node).filter((probe) => {
      const reading = read(node, probe);
      return reading.seen ? (reading.ageMs ?? 0) > withinMs : !hasEnded(reading);
    });
    return probes.length > 0 ? [{ do: "probe", node, probes, watermark: run.watermark }] : [];
  });
}

function readLogs(run: Run, input: DecisionInput, node: string): ErrorsValue[] {
  const readings = listProbes(run, input, node).map((probe) => currentObservations(run, input)(node, probe));
  return readings.flatMap((reading) => (reading.seen ? (reading.value as ErrorsValue) : []));
}

const formatTimes = (count: number): string => (count > 1 ? ` ${count} times` : "");

/**
 * Quotes the most telling recent error of each node from which this one gets its data. An error that several of them log is quoted once.
 */
export function quoteSources(run: Run, input: DecisionInput, node: string): Excerpt[] {
  const found = listSources(run, input, node).flatMap((source) => {
    const [error] = readLogs(run, input, source).flatMap(({ recent }) => recent);
    return error ? { source, ...error } : [];
  });
  return [...Map.groupBy(found, ({ text }) => text.replaceAll(/\d+/g, "0")).values()]
    .flatMap((same) => same.slice(0, 1))
    .map(({ source, text, count }) => ({ node: source, source: `meanwhile${formatTimes(count)}`, lines: [text] }));
}

/** Returns one sentence for each error that the node, or a source of its data, has logged. */
export function quoteErrors(run: Run, input: DecisionInput, node: string): string[] {
  const own = readLogs(run, input, node)
    .filter(({ command }) => command?.startsWith(`${run.id}/`) ?? true)
    .flatMap(({ counted }) => counted);
  return [
    ...own.slice(0, MAX_OF_NODE).map(({ text, count }) => `${node} logged${formatTimes(count)}: ${text}`),
    ...quoteSources(run, input, node).map((one) => `${one.node} logged ${one.source}: ${one.lines.join(" ")}`),
  ];
}
