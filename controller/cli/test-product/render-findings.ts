/** The findings as people read them: what each probe saw, and what the definition makes of it. */

import { formatDuration } from "../../../shared/duration-text.ts";
import { firstOutputLine } from "../../../shared/parsers/first-output-line.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { columns, type Row } from "../output/text/columns.ts";
import { paint, type TextStyle, type Tone } from "../output/text/style.ts";
import { wrapInTone } from "../output/text/wrap.ts";
import type { CheckedProduct, Findings, Probed, Told } from "./findings.ts";
import type { Subject } from "./subject.ts";

/** `-o json` has the whole value. */
const MAX_CHARACTERS = 600;

export function renderFindings(
  { definition, node, cluster, alone }: Subject,
  probed: ReadonlyMap<string, Probed>,
  findings: Findings,
  style: TextStyle,
): string {
  // Said once, where the probe stands: a reason may be long, and much may depend on it.
  const brief = (text: string) => {
    const why = [...probed].find(([, { yields }]) => yields.result === "unknown" && text.includes(yields.reason));
    return why && why[1].yields.result === "unknown"
      ? text.replace(why[1].yields.reason, `${why[0]} is unknown`)
      : text;
  };
  const as = alone ? "this host" : `${node.name} of ${cluster.name}`;
  const title = `${definition.product}@${definition.digest.slice(0, 6)}: ${as} is ${findings.isNow === "unknown" ? "in an unknown state" : findings.isNow}`;
  const probes = [...probed]
    .filter(([name]) => name !== "roll-call")
    .sort(([a], [b]) => order(definition.probes, a, b));
  return [
    paint(style, "bold", title),
    "",
    ...columns(
      ["PROBE", "SAW"],
      probes.map(([name, one]) => probeRow(name, one, definition.probes[name]?.within ?? Infinity)),
      style,
    ),
    ...table(
      "VALUE",
      "IS",
      Object.entries(findings.values).map(([name, told]) => toldRow(`@${name}`, told)),
      style,
    ),
    "",
    ...columns(["CONDITION", "LINE", "", "BECAUSE"], conditionRows(findings, brief), style),
    ...table("LISTING", "SAYS", bindingRows(findings), style),
    ...table(
      "RULE",
      "PASSES",
      Object.entries(findings.rules).map(([name, one]) => row(name, one.is, saying(one))),
      style,
    ),
    ...table("ACTION", "WOULD RUN HERE", actionRows(findings), style),
    "",
    ...wrapInTone(style, "dim", "", aboutOthers(findings, alone)),
  ].join("\n");
}

/** One that needs more than half of its deadline will miss it on a busy night. */
function probeRow(name: string, { yields, raw, tookMs }: Probed, withinMs: number): Row {
  const slow = tookMs > withinMs / 2 ? ` - slow: ${formatDuration(tookMs)} of ${formatDuration(withinMs)}` : "";
  if (yields.result === "seen") return { cells: [name, `${shown(yields.value)}${slow}`] };
  const line = raw && !yields.notAsked ? firstOutputLine(raw) : "";
  const printed = yields.reason.includes(line) ? "" : ` - it printed: ${line}`;
  return {
    cells: [name, `unknown: ${yields.reason}${printed}`],
    tone: yields.notAsked ? "dim" : "warn",
  };
}

const conditionRows = ({ conditions }: Findings, brief: (text: string) => string): Row[] =>
  Object.entries(conditions).flatMap(([name, { holds, evidence, clauses }]) => [
    { cells: [name, "", holds, evidence.map(brief).join("; ")], tone: toneOf(holds) },
    ...clauses.map((one): Row => ({ cells: ["", String(one.line), one.is, brief(saying(one))], tone: "dim" })),
  ]);

const bindingRows = ({ bindings }: Findings): Row[] =>
  Object.entries(bindings).flatMap(([name, { rows, furthest }]) => [
    toldRow(name, rows),
    ...(furthest ? [toldRow(`${name}, furthest`, furthest)] : []),
  ]);

const actionRows = ({ actions }: Findings): Row[] =>
  Object.entries(actions).map(([name, { ok, reason, argv }]) =>
    ok ? { cells: [name, argv.join(" ")] } : { cells: [name, `no: ${reason}`], tone: "warn" },
  );

const saying = ({ written, reason }: CheckedProduct) => (reason === "" ? written : `${written} - ${reason}`);
const row = (name: string, is: CheckedProduct["is"], says: string): Row => ({
  cells: [name, `${is}: ${says}`],
  tone: toneOf(is),
});
const toldRow = (name: string, told: Told): Row =>
  "unknown" in told ? { cells: [name, `unknown: ${told.unknown}`], tone: "dim" } : { cells: [name, shown(told.value)] };

function table(name: string, is: string, rows: readonly Row[], style: TextStyle): string[] {
  return rows.length === 0 ? [] : ["", ...columns([name, is], rows, style)];
}

function shown(value: unknown): string {
  const spaced = (JSON.stringify(value, null, 1) ?? "nothing").replaceAll(/\n */g, " ");
  // Lines within a text, too, are where it may be wrapped.
  const text = sanitize(spaced.replaceAll("\\n", "\\n "));
  return text.length <= MAX_CHARACTERS ? text : `${text.slice(0, MAX_CHARACTERS)} ... (-o json has all of it)`;
}

const toneOf = (is: string): Tone =>
  is === "yes" ? "good" : is === "hopeless" ? "bad" : is === "unknown" ? "warn" : "plain";

function aboutOthers({ needsOthers, bindings }: Findings, alone: boolean): string {
  const leads = Object.keys(bindings);
  return [
    "Only this node was checked, and only probes were run.",
    leads.length > 0
      ? `A plan reads the listing (${leads.join(", ")}) of every node, and is refused where they disagree.`
      : "",
    needsOthers.length > 0 ? `Not evaluated here, because it needs the other nodes: ${needsOthers.join(", ")}.` : "",
    alone
      ? "Options have their defaults: with a cluster file in the place of the definition, they have the cluster's."
      : "",
  ]
    .filter((text) => text !== "")
    .join(" ");
}

/** As in the file. */
const order = (probes: object, a: string, b: string) => Object.keys(probes).indexOf(a) - Object.keys(probes).indexOf(b);
