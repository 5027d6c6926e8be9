/**
 * The results as docs/internals/testing.md shows them.
 */
import { keptResults, type Results, type Trial } from "./results.ts";
import { formatVariantTable, loadVariantResults } from "./variant-results.ts";

/** All products in one table; "undone" are runs that did not end well. */
export function overviewOf(all: readonly Results[]): string {
  const lines = all.map(({ product, trials, writes }) => {
    const faults = trials.filter(({ besides, fault }) => fault !== null || besides !== "").length;
    const undone = trials.filter(({ ended }) => ended !== "done").length;
    const harm = trials.flatMap((trial) => trial.harm).length;
    const promised = writes ? [writes.acknowledged, writes.missing] : ["·", "·"];
    return `| ${[product, trials.length, faults, undone, ...promised, harm].join(" | ")} |`;
  });
  return [
    "| product | runs | disturbed | undone | acknowledged writes | missing | harm |",
    "| - | - | - | - | - | - | - |",
    ...lines,
  ].join("\n");
}

export function formatReport(): string {
  const drills = keptResults();
  return [formatVariantTable(loadVariantResults()), overviewOf(drills), ...drills.map(summary)].join("\n\n");
}

export function summary({
  again,
  cutShort,
  database,
  day,
  endSeenMs,
  judge,
  memory,
  minutes,
  trials,
  version,
  writes,
}: Results): string {
  const harm = trials.flatMap((trial) => trial.harm);
  return [
    `\`${again}\` on ${day}, Muster ${version}, ${minutes} minutes${cutShort ? ", then cut short" : ""}. On it: ${database}.`,
    `Judged by ${judge}: ${harm.length === 0 ? "no harm" : `**${harm.join("; ")}**`} in ${trials.length} runs.`,
    ...(writes ? [`Of ${writes.acknowledged} acknowledged writes ${writes.missing} are missing.`] : []),
    ...(endSeenMs === null ? [] : [`The end of a database process was seen after ${seconds(endSeenMs)}.`]),
    ...(memory ? [`Memory: ${memory.agentMB} MB an agent, ${memory.controllerMB} MB the controller.`] : []),
    ...trials.map(formatTrial),
  ].join("\n");
}

const outcome = ({ ended, harm }: Trial) => (harm.length === 0 ? ended : `${ended}, **harm**`);

function formatTrial(trial: Trial): string {
  const run = [trial.procedure, trial.flags, trial.besides].filter(Boolean).join(", ");
  if (!trial.fault) return `- ${run}: ${outcome(trial)}`;
  const { blow, host, phase, seenMs } = trial.fault;
  const seen = seenMs === undefined ? "" : `, seen ${seenMs === null ? "never" : `after ${seconds(seenMs)}`}`;
  return `- ${run}, ${blow} of ${host} cut in ${phase.name}${seen}: ${outcome(trial)}`;
}

const seconds = (ms: number) => (ms < 1_000 ? `${Math.round(ms)} ms` : `${(ms / 1_000).toFixed(1)} s`);
