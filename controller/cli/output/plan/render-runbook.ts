/**
 * A plan as a runbook, to carry out by hand when Muster cannot. Every command is on a line of its own and never
 * wrapped, so that it can be copied.
 */
import { spelled } from "../../../../shared/duration-text.ts";
import { capitalize } from "../../../../shared/text.ts";
import type { HandWork } from "../../../../shared/wire/generated/muster/controller/v1/HandWork.ts";
import type { Plan } from "../../../../shared/wire/generated/muster/controller/v1/Plan.ts";
import type { PlannedPhase as Phase } from "../../../../shared/wire/generated/muster/controller/v1/PlannedPhase.ts";
import { type Numbered, numbered } from "../text/phase-number.ts";
import { sanitizeMessage } from "../text/sanitize-message.ts";
import type { TextStyle } from "../text/style.ts";
import { timeOfDay } from "../text/times.ts";
import { wrap, wrapUnder } from "../text/wrap.ts";
import { bindingLines } from "./binding-lines.ts";
import { isCheck, isRollCall } from "./phase-table.ts";
import { refusedBlock } from "./refusal-lines.ts";

export function renderRunbook(message: Plan, style: TextStyle): string {
  const plan = sanitizeMessage(message);
  const refused = plan.refused.length > 0;
  const steps = plan.phases.some((phase) => !isCheck(phase) || phase.byHand.length > 0);
  const end = refused
    ? "This is as far as the order may be followed: see the refusal above."
    : "That was the last step.";
  return [
    ...(refused ? [...refusal(plan, style), ""] : []),
    ...wrap(title(plan), style.width),
    ...(steps ? ["", ...howTo(plan, style)] : []),
    "",
    ...plan.warnings.flatMap((text) => wrapUnder("!  ", text, style.width)),
    ...bindingLines(plan.bindings, style),
    ...plan.notes.flatMap((note) => wrapUnder("Note  ", note, style.width)),
    ...(steps ? numbered(plan.phases).flatMap((each) => ["", ...step(each, style)]) : []),
    ...(steps ? ["", ...wrap(end, style.width)] : []),
  ].join("\n");
}

const howTo = ({ cluster }: Plan, style: TextStyle) =>
  [...HOW_TO, `Muster must not work on it meanwhile. Where it answers, see: muster runs ${cluster}`].flatMap((text) =>
    wrapUnder("- ", text, style.width),
  );

const HOW_TO = [
  "For doing this by hand, over ssh, without Muster. Log in to each host as a user who may use sudo.",
  "Do the steps in this order. Begin none before you have seen all that the one before it asks for.",
  "What stands under RUN changes something; every other command only shows.",
  "Where a node already shows what a step waits for, leave its RUN out.",
  "If you see anything else than what is written: stop there, change nothing, and ask for help.",
];

function title({ verb, cluster, title: product, product: name, nodes, id, madeMs }: Plan): string {
  const hosts = new Set(nodes.map(({ host }) => host)).size;
  const made = madeMs > 0 ? [`written ${new Date(madeMs).toISOString().slice(0, 10)} ${timeOfDay(madeMs)}`] : [];
  const parts = [`${nodes.length} nodes on ${hosts} hosts`, `plan ${id}`, ...made];
  return `RUNBOOK: ${verb} ${cluster} (${product || name}) by hand · ${parts.join(" · ")}`;
}

function refusal({ refused, verb, cluster }: Plan, style: TextStyle): string[] {
  const says = `Do not ${verb} ${cluster} by this runbook before what refuses it is resolved; then print it again.`;
  return [...refusedBlock(refused, style), ...wrap(says, style.width)];
}

function step({ phase, number, name }: Numbered<Phase>, style: TextStyle): string[] {
  const lead = `${number}. `;
  const indent = " ".repeat(lead.length);
  // Before the first step there is nothing that could take too long.
  const limit = phase.within === "" || isRollCall(phase) ? "" : ` Not so after ${spelled(phase.within)}: ask for help.`;
  return [
    ...wrapUnder(lead, `${name}${sourceOf(phase)}`, style.width),
    ...wrapUnder(indent, `${capitalize(phase.gate?.why ?? "")}.${limit}`, style.width),
    ...phase.byHand.flatMap((work) => ["", ...workLines(work, indent, style)]),
  ];
}

function sourceOf({ gate }: Phase): string {
  const source = gate?.source ?? "";
  return source === "" || source.startsWith("[") ? ` ${source}`.trimEnd() : ` [${source}]`;
}

function workLines({ where, nodes, lines }: HandWork, indent: string, style: TextStyle): string[] {
  return [
    ...wrapUnder(indent, `${where}:`, style.width),
    ...(nodes.length > 1 ? boxes(nodes, `${indent}  `, style) : []),
    ...lines.flatMap(({ kind, text }) => {
      switch (kind) {
        case "do":
          return [`${indent}  RUN`, `${indent}    ${text}`];
        case "run":
          return [`${indent}    ${text}`];
        case "see":
          return wrapUnder(`${indent}      must show: `, text, style.width);
        case "not":
          return wrapUnder(`${indent}      must NOT show: `, text, style.width);
        default:
          return wrapUnder(`${indent}  `, text, style.width);
      }
    }),
  ];
}

/** Checkboxes to tick off, as many per line as fit. */
function boxes(nodes: readonly string[], indent: string, style: TextStyle): string[] {
  const lines: string[] = [];
  for (const box of nodes.map((node) => `[ ] ${node}`)) {
    const joined = `${lines.at(-1) ?? ""}   ${box}`;
    if (lines.length > 0 && joined.length <= style.width) lines.splice(-1, 1, joined);
    else lines.push(`${indent}${box}`);
  }
  return lines;
}
