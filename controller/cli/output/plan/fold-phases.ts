/** The phases of a plan in short: one row for each, and the turn of a roll once. `-o wide` prints phase-table.ts instead. */

import { formatNumbers, nameWithoutTurn, SOAK_ACTION } from "../../../../shared/plan-text.ts";
import { groupNeighbours, maskName } from "../../../../shared/text.ts";
import type { Plan } from "../../../../shared/wire/generated/muster/controller/v1/Plan.ts";
import type { PlannedPhase as Phase } from "../../../../shared/wire/generated/muster/controller/v1/PlannedPhase.ts";
import { listed, shortList } from "../../../cluster/run/model/truncate-evidence.ts";
import { columns, type Row } from "../text/columns.ts";
import { type Numbered, numbered } from "../text/phase-number.ts";
import type { TextStyle } from "../text/style.ts";
import { wrapInTone } from "../text/wrap.ts";
import { command, describeRemembered, isCheck, isRollCall } from "./phase-table.ts";

type Step = Numbered<Phase>;
type ShownStep = Step & { readonly numbers: string };
/** Neighbouring phases of one turn, or of none. */
type Steps = readonly [Step, ...Step[]];

const NODES_WIDTH = 24;
/** Of the column of commands. The one that gives the fewest lines is taken. */
const COMMAND_WIDTHS = [52, 44, 32, 28, 24];

export function foldPhases(plan: Plan, style: TextStyle): string[] {
  const steps = numbered(plan.phases).filter(({ phase }) => !isRollCall(phase));
  if (steps.every(({ phase }) => isCheck(phase))) return ["No phase has anything to do."];
  const turns = groupNeighbours(steps, ({ phase }) => phase.turn || "");
  const isRoll = steps.every(({ phase }) => phase.part === "roll");
  const shown = new Map<string, string>();
  const rows = groupNeighbours(turns, describeShape).flatMap((alike) => {
    const [first] = alike;
    if (!first[0].phase.turn) return selectTelling(first).flatMap((step) => listPhaseRows(plan, step, true));
    if (!isRoll) return [foldCanary(first)];
    const earlier = shown.get(describeShape(first));
    if (!earlier) shown.set(describeShape(first), formatNumbers(first.filter((step) => !isSoak(step))));
    const phases = earlier ? [] : selectTelling(first).filter((step) => !isSoak(step));
    return [
      introduceTurns(plan, alike, earlier),
      ...phases.flatMap((step) => listPhaseRows(plan, step, false)),
      ...listSoakRows(alike),
    ];
  });
  const hasNodes = rows.some(({ cells }) => cells[1]);
  const header = hasNodes ? ["", "NODES", "DOES", "WAITS FOR"] : ["", "DOES", "WAITS FOR"];
  const kept = hasNodes ? rows : rows.map((row) => ({ ...row, cells: row.cells.toSpliced(1, 1) }));
  const tables = COMMAND_WIDTHS.map((width) => columns(header, kept, style, { NODES: NODES_WIDTH, DOES: width }));
  const acted = new Set(
    steps.flatMap(({ phase }) => (isCheck(phase) || phase.part !== steps[0]?.phase.part ? [] : phase.nodes)),
  );
  const done = new Set(steps.flatMap(({ phase }) => phase.already.filter((node) => !acted.has(node))));
  const minor = new Set(
    steps.flatMap(({ phase }) =>
      phase.isMinor && phase.nodes.length > 0 ? command(phase, phase.does.slice(0, 1)) : [],
    ),
  );
  return [
    ...tables.reduce((best, table) => (table.length < best.length ? table : best)),
    ...[...minor].flatMap((text) => wrapInTone(style, "dim", "", `Where a node needs it, ${text} is run first.`)),
    ...(done.size > 0 ? wrapInTone(style, "dim", "", `No command is needed on ${shortList([...done])}.`) : []),
  ];
}

/** Leaves out housekeeping, a phase without a command for any node, and a check of what the phase before it has waited for. */
function selectTelling(steps: readonly Step[]): ShownStep[] {
  const telling = steps.filter(({ phase }, i) =>
    isCheck(phase)
      ? phase.gate?.condition !== steps[i - 1]?.phase.gate?.condition
      : (phase.isMinor ? 0 : phase.nodes.length) + phase.proxySteps.length > 0,
  );
  const minor = new Set(steps.flatMap(({ phase, number }) => (phase.isMinor ? number : [])));
  const findFirstNumber = ({ number }: Step): number => (minor.has(number - 1) ? number - 1 : number);
  // A row also stands for the phases that are left out beside it, so that no number is skipped.
  return telling.map((step, i) => {
    const next = telling[i + 1];
    const [from, until] = [
      i === 0 ? 0 : findFirstNumber(step),
      next ? findFirstNumber(next) : Number.POSITIVE_INFINITY,
    ];
    return { ...step, numbers: formatNumbers(steps.filter(({ number }) => number >= from && number < until)) };
  });
}

const isSoak = ({ phase }: Step): boolean => phase.action === SOAK_ACTION;

/** Turns of one shape differ only in their nodes, their arguments and their soak. */
function describeShape(steps: Steps): string {
  const { turn } = steps[0].phase;
  if (!turn) return "";
  const describe = ({ phase }: Step): unknown[] => [
    ...[nameWithoutTurn(phase), phase.action, phase.gate?.condition, phase.already.length > 0],
    phase.proxySteps.map((step) => maskName(step, turn, "NODE")),
  ];
  return JSON.stringify(steps.filter((step) => !isSoak(step)).map(describe));
}

/** "1-33  For leaf-1, leaf-2 and leaf-3 (leaf), one after the other:". `earlier`: the numbers of a turn with the same phases. */
function introduceTurns(plan: Plan, turns: readonly Steps[], earlier: string | undefined): Row {
  const steps = turns.flat();
  const nodes = [...new Set(steps.flatMap(({ phase }) => [...phase.nodes, ...phase.already]))];
  const names = turns.map(([{ phase }]) => phase.turn);
  const about = names.every((name) => nodes.includes(name)) ? describeRoles(plan, nodes) : shortList(nodes);
  const who = `For ${listed(names)} (${about})${turns.length > 1 ? ", one after the other" : ""}`;
  return { cells: [formatNumbers(steps)], line: `${who}:${earlier ? ` the same as ${earlier}` : ""}`, tone: "bold" };
}

/** One row for the soaks that follow these turns. */
function listSoakRows(turns: readonly Steps[]): Row[] {
  const soaks = turns.flat().filter(isSoak);
  const [first] = soaks;
  if (!first) return [];
  const nodes = listed(soaks.map(({ phase }) => phase.turn));
  return [{ cells: [String(first.number)], line: `soaks ${nodes}: ${first.phase.gate?.condition}` }];
}

function foldCanary(steps: Steps): Row {
  const parts = steps.flatMap((step) => {
    const { phase } = step;
    if (isSoak(step)) return `then ${phase.gate?.condition}`;
    return isCheck(phase) || phase.nodes.length === 0 ? [] : command(phase, phase.does);
  });
  return { cells: [formatNumbers(steps)], line: `Canary ${steps[0].phase.turn}: ${parts.join("; ")}` };
}

function listPhaseRows(plan: Plan, { phase, numbers }: ShownStep, withNodes: boolean): Row[] {
  const gate = phase.gate?.condition ?? "";
  const nodes = withNodes ? nameNodes(plan, phase) : "";
  const note = (line: string): Row => ({ cells: [""], line, tone: "dim" });
  const proxies = phase.proxySteps.length > 0 ? [note(`proxies: ${phase.proxySteps.join("; ")}`)] : [];
  if (isCheck(phase)) return [{ cells: [numbers, nodes], line: `waits for: ${gate}` }, ...proxies];
  if (phase.nodes.length === 0) return proxies;
  const does = command(
    phase,
    phase.does.filter(({ node }) => node === phase.nodes[0]),
  );
  return [{ cells: [numbers, nodes, does, gate] }, ...describeRemembered(plan, phase).map(note), ...proxies];
}

/** By name where they fit, and otherwise by their number. */
function nameNodes(plan: Plan, phase: Phase): string {
  const { nodes, mode } = phase;
  if (nodes.length === 1) return `${nodes[0]} ${isCheck(phase) ? "" : describeRoles(plan, nodes)}`.trim();
  const isSerial = mode !== "parallel" && !isCheck(phase);
  const names = nodes.join(isSerial ? ", then " : ", ");
  if (names.length <= NODES_WIDTH) return names;
  if (isCheck(phase)) return `${nodes.length} nodes`;
  const list = nodes.join(", ");
  const who = list.length < NODES_WIDTH ? list : `${nodes.length} ${describeRoles(plan, nodes)} nodes`;
  return `${who}${isSerial ? ", one at a time" : ""}`;
}

/** Bindings such as "leader" tell more than roles. */
function describeRoles(plan: Plan, names: readonly string[]): string {
  const byName = new Map(plan.nodes.map((node) => [node.node, node]));
  const nodes = names.flatMap((name) => byName.get(name) ?? []);
  return listed([...new Set(nodes.flatMap(({ roles, bindings }) => (bindings.length > 0 ? bindings : roles)))]);
}
