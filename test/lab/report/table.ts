/**
 * The results as docs/lab.md shows them.
 */
import type { Definition } from "../../../shared/definition/schema.ts";
import { BLOWS, type Results, type Trial } from "./results.ts";
import { type Row, rowsOf } from "./rows.ts";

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

export function sectionOf(definition: Pick<Definition, "procedures" | "title">, results: Results): string {
  return [`### ${definition.title}`, summary(results), table(rowsOf(definition, results))].join("\n\n");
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
    ...trials.filter(({ besides }) => besides).map((trial) => `${trial.besides}: ${outcome(trial)}.`),
  ].join("\n");
}

function table(rows: readonly Row[]): string {
  const lines = rows.map((row, index) => {
    const procedure = rows[index - 1]?.procedure === row.procedure ? "" : row.procedure;
    const plain = row.untried ? `not run: ${row.untried}` : [...new Set(row.plain.map(outcome))].join("; ");
    const faults = BLOWS.map((blow) => row.faults[blow].map(struck).join("; "));
    return `| ${[procedure, row.phase || "(all phases)", plain, ...faults.map((text) => text || "·")].join(" | ")} |`;
  });
  return ["| procedure | phase | undisturbed | power cut | cable cut |", "| - | - | - | - | - |", ...lines].join("\n");
}

const outcome = ({ ended, harm }: Trial) => (harm.length === 0 ? ended : `${ended}, **harm**`);

function struck(trial: Trial): string {
  const { host = "", seenMs } = trial.fault ?? {};
  const seen = seenMs === undefined ? "" : `, seen ${seenMs === null ? "never" : `after ${seconds(seenMs)}`}`;
  return `${host}${seen}; ${outcome(trial)}`;
}

const seconds = (ms: number) => (ms < 1_000 ? `${Math.round(ms)} ms` : `${(ms / 1_000).toFixed(1)} s`);
