/** The phases of a plan for `-o wide`: each node with its state, the action, the gate before the next phase, and its reason. */

import { basename } from "node:path";
import { isCheckAction, nameUtilityStep } from "../../../../shared/definition/procedures.ts";
import { formatNumbers, listTurns, nameWithoutNode, runsElsewhere, type Turn } from "../../../../shared/plan-text.ts";
import { nameTask, parseTaskAction } from "../../../../shared/tasks.ts";
import type { Plan } from "../../../../shared/wire/generated/muster/controller/v1/Plan.ts";
import type { PlannedNode } from "../../../../shared/wire/generated/muster/controller/v1/PlannedNode.ts";
import type { PlannedPhase as Phase } from "../../../../shared/wire/generated/muster/controller/v1/PlannedPhase.ts";
import { alike, MAX_ROWS, nameOfGroup } from "../text/alike.ts";
import { columns, type Row } from "../text/columns.ts";
import { type Numbered, numbered } from "../text/phase-number.ts";
import { paint, type TextStyle } from "../text/style.ts";
import { wrapUnder } from "../text/wrap.ts";

export function phaseTable(plan: Plan, style: TextStyle): string[] {
  const shown = numbered(plan.phases).filter(({ phase }) => !isRollCall(phase));
  const acting = shown.filter(({ phase }) => !isCheck(phase));
  // The order may depend on what the refusal is about.
  if (acting.length === 0)
    return [plan.refused.length > 0 ? "Its phases are not known yet." : "No phase has anything to do."];
  const severalParts = new Set(acting.map(({ phase }) => phase.part)).size > 1;
  const nodes = new Map(plan.nodes.map((node) => [node.node, node]));
  const turns = listTurns(shown);
  const rows = groupRepeats(turns, nodes).flatMap(([turn, ...others]) =>
    turn.repeats
      ? [repeatedRow(turn, turn.repeats, others, nodes)]
      : turn.steps.flatMap((each) => (isCheck(each.phase) ? [gateRow(each)] : phaseRows(plan, each, severalParts))),
  );
  const table = columns(["", "NODE", "IS NOW", "DOES", "WAITS FOR"], rows, style, { DOES: COMMAND_WIDTH });
  const explained = turns.flatMap(({ steps, repeats }) => (repeats ? [] : steps));
  const reasons = [...Map.groupBy(explained, explainPhase)].flatMap(([text, group]) =>
    wrapUnder(`${group.map(({ number }) => number).join(", ")}  `, text, style.width),
  );
  return [...table, "", ...reasons.map((line) => paint(style, "dim", line))];
}

/** A wider column would take room from the others: a longer command continues on the next line. */
const COMMAND_WIDTH = 32;

function explainPhase({ phase, name }: Numbered<Phase>): string {
  const how = isCheck(phase) ? "waits" : together(phase);
  return `${nameWithoutNode({ ...phase, name })} (${how}): ${phase.gate?.why ?? ""}`;
}

type NodeTurn = Turn<Numbered<Phase>>;
type Nodes = ReadonlyMap<string, PlannedNode>;

/** In a large cluster, neighbours that repeat the same turn from the same state share a row. */
function groupRepeats(turns: readonly NodeTurn[], nodes: Nodes): [NodeTurn, ...NodeTurn[]][] {
  const groups: [NodeTurn, ...NodeTurn[]][] = [];
  for (const turn of turns) {
    const last = turns.length > MAX_ROWS ? groups.at(-1) : undefined;
    const isAlike = (other: NodeTurn): boolean =>
      other.repeats === turn.repeats && isNow(nodes.get(other.node)) === isNow(nodes.get(turn.node));
    if (turn.repeats && last && isAlike(last[0])) last.push(turn);
    else groups.push([turn]);
  }
  return groups;
}

/** One row for a turn whose steps were shown for an earlier node, with the commands that read differently. */
function repeatedRow(turn: NodeTurn, first: NodeTurn, others: readonly NodeTurn[], nodes: Nodes): Row {
  const all = [turn, ...others];
  const listCommands = ({ steps }: NodeTurn): string[] => steps.map(({ phase }) => command(phase, phase.does));
  const known = listCommands(first);
  const own = all.flatMap(listCommands).filter((text) => !known.includes(text));
  const differences = own.length === 0 ? "" : `, with ${others.length > 0 ? "their own arguments" : own.join("; ")}`;
  return {
    cells: [
      formatNumbers(all.flatMap(({ steps }) => steps)),
      nameOfGroup(all.map(({ node }) => node)),
      isNow(nodes.get(turn.node)),
      `same as ${formatNumbers(first.steps)}${differences}`,
      others.length > 0 ? "same (one at a time)" : `same as ${formatNumbers(first.steps)}`,
    ],
  };
}

export const isCheck = (phase: Phase) => isCheckAction(phase.action);
/** Shown on a line of its own, above the table. */
export const isRollCall = (phase: Phase) => phase.action === "check-roll-call";

/** A phase that only waits: one row for all its nodes. */
function gateRow({ phase, number }: Numbered<Phase>): Row {
  const [only = ""] = phase.nodes;
  const who = phase.nodes.length === 1 ? only : `${phase.nodes.length} nodes`;
  return { cells: [String(number), who, "", "waits", phase.gate?.condition ?? ""] };
}

function phaseRows(plan: Plan, { phase, number }: Numbered<Phase>, severalParts: boolean): Row[] {
  const sees = phase.gate?.condition ?? "";
  const there = new Set(phase.already);
  const nodes = new Map(plan.nodes.map((node) => [node.node, node]));
  const invocations = Map.groupBy(phase.does, ({ node }) => node);
  const ordered = [...phase.nodes, ...[...nodes.keys()].filter((name) => there.has(name))];
  const steps = ordered.map((name) => {
    const does = command(phase, invocations.get(name));
    const node = nodes.get(name);
    // A later part of a plan starts from the state in which the part before it ends, not from the current one.
    const now = phase.part === plan.phases[0]?.part && node ? isNow(node) : roleOf(node);
    const already = there.has(name);
    return { name, now, already, does: already ? "-" : severalParts ? `${phase.part}: ${does}` : does };
  });
  const groups = alike(steps, ({ name, now, does }) => `${now}\n${does.replaceAll(name, "NODE")}`);
  const rows = groups.flatMap((group, i): Row[] => {
    const [first] = group;
    if (!first) return [];
    const { now, does, already } = first;
    const same = i === 0 ? sees : `same (${together(phase)})`;
    const waits = already ? "nothing: already done" : same;
    return [
      {
        cells: [i === 0 ? String(number) : "", nameOfGroup(group.map(({ name }) => name)), now, does, waits],
        ...(already ? { tone: "dim" as const } : {}),
      },
    ];
  });
  const proxies = phase.proxySteps.map((step): Row => ({ cells: [], line: `   proxies: ${step}`, tone: "dim" }));
  const remembered = describeRemembered(plan, phase).map(
    (text): Row => ({ cells: [], line: `   ${text}`, tone: "dim" }),
  );
  return [...readAgain(plan, phase), ...rows, ...remembered, ...proxies];
}

/** Shown before a phase that depends on a binding: the run pauses if that has changed. */
function readAgain(plan: Plan, phase: Phase): Row[] {
  const binding = plan.bindings.find(({ name }) => name === phase.reads);
  if (!binding || binding.standing === "only") return [];
  const title = binding.title || binding.name;
  if (binding.standing === "provisional" && phase.part === "start")
    return [{ cells: [], line: `   The node with the newest copy becomes the ${title}.`, tone: "dim" }];
  const only =
    phase.part === "start"
      ? `continues unless a node other than ${binding.node} is seen as ${title}`
      : `continues only if ${binding.node} is still ${title}`;
  return [{ cells: [], line: `   Muster checks the roles again, and ${only}.`, tone: "dim" }];
}

/** A sentence about the role that the phase records, if it records one. */
export function describeRemembered(plan: Plan, phase: Phase): string[] {
  const binding = plan.bindings.find(({ name }) => name === phase.remembers);
  if (!binding) return [];
  const { name, node, detail } = binding;
  return [`Muster remembers ${node}${detail ? ` (${detail})` : ""} as the ${name} for the next start.`];
}

function together(phase: Phase): string {
  if (phase.mode !== "parallel") return "one at a time";
  if (phase.atOnce > 0 && phase.atOnce < phase.nodes.length) return `${phase.atOnce} at once`;
  return phase.staggerSeconds > 0 ? `together, ${phase.staggerSeconds} s apart` : "all together";
}

/** `invocations`: those of one node. */
export function command(phase: Phase, [first, ...more]: Phase["does"] = []): string {
  const task = parseTaskAction(phase.action);
  if (task) return nameTask(task);
  if (!first || first.argv.length === 0) return phase.action;
  const text = nameUtilityStep(phase.action, first.argv) ?? shortCommand(first.argv, first.each);
  return `${text}${more.length > 0 ? ` and ${more.length} more` : ""}${runsElsewhere(first) ? ` (on ${first.runsOn})` : ""}`;
}

function isNow(node: PlannedNode | undefined): string {
  return node ? `${roleOf(node)} ${node.isNow === "unknown" ? "NOT SEEN" : node.isNow}` : "";
}

const roleOf = (node: PlannedNode | undefined) => (node ? [node.roles.join("+"), ...node.bindings].join(" ") : "");

// Shortens a command line to the words that people know it by: the program without its folder, and what it does. The
// screen shows the whole line elsewhere.

/** `/usr/bin/systemctl stop --no-block rolehostd` -> `systemctl stop rolehostd`. For SQL clients, the statement. */
export function shortCommand([program = "", ...rest]: readonly string[], each: readonly string[] = []): string {
  const statement = rest.find((word) => /^[A-Z_]+ /.test(word));
  // The space lets a call with a long argument continue on the next line.
  if (statement !== undefined) return filled(statement.replaceAll("`", "").replaceAll("('", "( '"), each);
  // A command in JSON, as in `sql {"ping": 1}`, is shown without its punctuation.
  const command = rest[0] === "sql" ? rest.findLast((word) => word.startsWith('{"')) : undefined;
  if (command !== undefined) return command.replaceAll(/\{\w+\}|["{}:]/g, "").trim();
  const words = rest.filter((word, i) => /^[\w@.][\w@.:=-]*$/.test(word) && !ID_OPTION.test(rest[i - 1] ?? ""));
  return [basename(program), ...words].join(" ");
}

/** Its value says nothing to people: the row names the node. */
const ID_OPTION = /^--([\w-]+-)?id$/;

/** `SNAPSHOT DATABASE {database}` -> `SNAPSHOT DATABASE sales +2`: for sales and two more. */
function filled(statement: string, each: readonly string[]): string {
  const [first, ...others] = each;
  return statement.replaceAll(/\{([\w-]+)\}/g, (_, name: string) => {
    if (first === undefined) return `(each ${name})`;
    return others.length === 0 ? first : `${first} and ${others.length} more`;
  });
}
