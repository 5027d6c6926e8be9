/**
 * A plan as a runbook, to carry out by hand when Muster cannot. Every command is on a line of its own and never
 * wrapped, so that it can be copied.
 */
import { HOLD_FOLDER, HOLD_PREFIX } from "../../../../shared/boot-holds.ts";
import { spelled } from "../../../../shared/duration-text.ts";
import { capitalize, formatCount } from "../../../../shared/text.ts";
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
    ...(steps ? ["", ...howTo(plan, style), ...explainHolds(plan, style)] : []),
    "",
    ...plan.warnings.flatMap((text) => wrapUnder("!  ", text, style.width)),
    ...bindingLines(plan.bindings, style),
    ...plan.notes.flatMap((note) => wrapUnder("Note  ", note, style.width)),
    ...(steps ? numbered(plan.phases).flatMap((each) => ["", ...step(each, style)]) : []),
    ...(steps ? ["", ...wrap(end, style.width)] : []),
  ].join("\n");
}

const howTo = ({ cluster }: Plan, style: TextStyle) =>
  [...HOW_TO, `No Muster run may be open meanwhile. If the controller answers, check: muster runs ${cluster}`].flatMap(
    (text) => wrapUnder("- ", text, style.width),
  );

/** A runbook is printed long before it is used, so it cannot know of a hold on a unit. */
function explainHolds({ phases }: Plan, style: TextStyle): string[] {
  if (phases.every(({ part }) => part === "stop")) return [];
  const text =
    "After a task, a reboot or a power-off, Muster may have held a unit: systemd then skips its start without an error, and systemctl status says that a condition failed. Finish or undo the task first. Then, right before you start that node, lift the holds on its host:";
  return [
    ...wrapUnder("- ", text, style.width),
    `    sudo rm -f ${HOLD_FOLDER}/*.d/${HOLD_PREFIX}*`,
    "    sudo systemctl daemon-reload",
  ];
}

const HOW_TO = [
  "For doing this by hand, over ssh, without Muster. Log in to each host as a user who may use sudo.",
  "Do the steps in this order. Start a step only after every check of the previous one has passed.",
  "Commands under RUN make changes; the others are checks.",
  "Where a node already shows what a step waits for, skip its RUN command.",
  "If you see anything unexpected: stop, change nothing, and ask for help.",
];

function title({ verb, cluster, title: product, product: name, nodes, id, madeMs }: Plan): string {
  const hosts = new Set(nodes.map(({ host }) => host)).size;
  const made = madeMs > 0 ? [`written ${new Date(madeMs).toISOString().slice(0, 10)} ${timeOfDay(madeMs)}`] : [];
  const parts = [`${formatCount(nodes.length, "node")} on ${formatCount(hosts, "host")}`, `plan ${id}`, ...made];
  return `RUNBOOK: ${verb} ${cluster} (${product || name}) by hand · ${parts.join(" · ")}`;
}

function refusal({ refused, verb, cluster }: Plan, style: TextStyle): string[] {
  const says = `Do not ${verb} ${cluster} with this runbook until the refusals are resolved; then print it again.`;
  return [...refusedBlock(refused, { ...style, isWide: true }), ...wrap(says, style.width)];
}

function step({ phase, number, name }: Numbered<Phase>, style: TextStyle): string[] {
  const lead = `${number}. `;
  const indent = " ".repeat(lead.length);
  // Before the first step there is nothing that could take too long.
  const limit =
    phase.within === "" || isRollCall(phase) ? "" : ` Ask for help if this takes over ${spelled(phase.within)}.`;
  return [
    ...wrapUnder(lead, `${name}${sourceOf(phase)}`, style.width),
    ...wrapUnder(indent, `${capitalize(phase.gate?.why ?? "")}.${limit}`, style.width),
    ...phase.byHand.flatMap((work) => ["", ...workLines(work, indent, style)]),
  ];
}

/** Only a web address: a tag such as "S3" means nothing without the definition. */
function sourceOf({ gate }: Phase): string {
  const address = gate?.source.split(/[\s,;]/).find((word) => /^https?:|\.[a-z]{2,}\//.test(word));
  return address ? ` [${address.replace(/[.:]$/, "")}]` : "";
}

function workLines({ where, nodes, lines }: HandWork, indent: string, style: TextStyle): string[] {
  return [
    ...wrapUnder(indent, `${where}:`, style.width),
    ...(nodes.length > 1 ? boxes(nodes, `${indent}  `, style) : []),
    ...lines.flatMap(({ kind, text }, i) => {
      switch (kind) {
        case "do":
          return [`${indent}  RUN`, `${indent}    ${text}`];
        case "run":
          return [`${indent}    ${text}`];
        case "see":
          return wrapUnder(
            `${indent}      ${lines[i - 1]?.kind === "see" ? "      and" : "must show"}: `,
            text,
            style.width,
          );
        case "not":
          return wrapUnder(`${indent}      must NOT show: `, text, style.width);
        default:
          if (text.startsWith("- ")) return wrapUnder(`${indent}  - `, text.slice(2), style.width);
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
