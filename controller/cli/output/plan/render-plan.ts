/** A plan for display: the bindings, what is done on which nodes in which order, and the gates in between. */

import { formatChange, formatPreview } from "../../../../shared/advice/format-request.ts";
import { age, between, readDuration, spelled, took } from "../../../../shared/duration-text.ts";
import { describeEstimate } from "../../../../shared/estimate-text.ts";
import { describePlaces, explainArguments } from "../../../../shared/plan-text.ts";
import { formatArgv, formatCount } from "../../../../shared/text.ts";
import { readVerb } from "../../../../shared/verbs.ts";
import type { Plan } from "../../../../shared/wire/generated/muster/controller/v1/Plan.ts";
import type { PlanOptions } from "../../../cluster/plan/plan-types.ts";
import { repeatRunRequest, selectRunFlags } from "../../../cluster/plan/repeat-request.ts";
import { shortList } from "../../../cluster/run/model/truncate-evidence.ts";
import { renderNextSteps } from "../next-lines.ts";
import { alike } from "../text/alike.ts";
import { sanitizeMessage } from "../text/sanitize-message.ts";
import type { TextStyle } from "../text/style.ts";
import { day, timeOfDay } from "../text/times.ts";
import { wrapInTone, wrapUnder } from "../text/wrap.ts";
import { bindingLines, LABEL, withoutVerdict } from "./binding-lines.ts";
import { foldPhases } from "./fold-phases.ts";
import { noteLines } from "./note-lines.ts";
import { isCheck, isRollCall, phaseTable } from "./phase-table.ts";
import { refusedBlock } from "./refusal-lines.ts";
import { listOwnNames, warningLines } from "./warning-lines.ts";

/** `footer`: lines that say what can be done with this plan. */
export function renderPlan(message: Plan, footer: readonly string[], style: TextStyle): string {
  const plan = sanitizeMessage(message);
  const approval = plan.needsApproval ? ["A second person must approve it before it starts."] : [];
  const isRefused = plan.refused.length > 0;
  // What is known of the nodes is incomplete then, and the refusal says why.
  const isOfAgents = isRefused && !style.isWide && plan.refused.every(({ rule }) => rule.startsWith("agent-"));
  const warnings = warningLines([plan], style);
  const hasEstimate = !isRefused && plan.madeMs > 0 && Boolean(plan.estimate) && !plan.phases.every(isCheck);
  const estimate = [
    ...(style.isWide || hasEstimate ? [describeEstimate(plan.estimate)] : []),
    ...describeUsual(plan),
    ...(style.isWide ? [describeTimeouts(plan).trim()] : []),
  ].join(" ");
  const blocks = [
    [...header(plan, style), ...warnings, ...(estimate ? wrapUnder("   ", estimate, style.width) : [])],
    [
      ...(style.isWide ? rollCall(plan, style) : []),
      ...(isOfAgents ? [] : bindingLines(isRefused ? plan.bindings.map(withoutVerdict) : plan.bindings, style)),
    ],
    style.isWide ? [...phaseTable(plan, style), ...commands(plan, style)] : isRefused ? [] : foldPhases(plan, style),
    isOfAgents ? [] : unclearNodes(plan, style),
    noteLines([plan], style, approval),
    isRefused ? [...refusedBlock(plan.refused, style, listOwnNames(plan)), ...renderNextSteps(plan.next, style)] : [],
  ];
  const text = blocks.flatMap((lines) => (lines.length === 0 ? [] : lines.join("\n"))).join("\n\n");
  return [text, ...footer.flatMap((line) => footerLine(line, style))].join("\n");
}

/** Commands are not wrapped here: the terminal wraps them so that they can still be copied as a whole. */
const footerLine = (line: string, style: TextStyle) => (/^ {2}/.test(line) ? [line] : wrapUnder("", line, style.width));

function header(plan: Plan, style: TextStyle): string[] {
  const hosts = new Set(plan.nodes.map((node) => node.host)).size;
  const ages = plan.nodes.map((node) => node.ageMs).filter((ms) => ms >= 0);
  const checked =
    ages.length > 0
      ? `oldest check ${age(Math.max(...ages))} ago`
      : plan.nodes.some((node) => node.isNow !== "unknown")
        ? "as recorded"
        : "nothing was checked";
  const made = plan.madeMs > 0 ? `${timeOfDay(plan.madeMs)}, ${checked}` : checked;
  const of = `${formatCount(plan.nodes.length, "node")}, ${formatCount(hosts, "host")}`;
  const text = `${plan.verb.toUpperCase()} ${plan.cluster} · ${plan.title || plan.product} · ${of} · ${made}`;
  return wrapInTone(style, "bold", "", text);
}

/** "Earlier runs: 6-8 min (last: 6:40, 14 Oct)." */
const describeUsual = ({ usual }: Plan): string[] =>
  usual
    ? [`Earlier runs: ${between(usual.lowMs, usual.highMs)} (last: ${took(usual.lastMs)}, ${day(usual.lastAtMs)}).`]
    : [];

/** How long the run waits before it asks a person. */
function describeTimeouts({ phases }: Plan): string {
  const limits = [...new Set(phases.filter((phase) => !isCheck(phase)).map(({ within }) => within))];
  const sorted = limits.filter((limit) => limit !== "").toSorted((a, b) => lengthOf(a) - lengthOf(b));
  const [shortest, longest] = [sorted.at(0), sorted.at(-1)].map((limit) => limit && spelled(limit));
  if (!shortest) return "";
  const range = shortest === longest ? shortest : `${shortest} to ${longest}, by phase`;
  return ` Step timeout: ${range}${limits.includes("") ? " (some phases have none)" : ""}; then the run pauses.`;
}

const lengthOf = (limit: string): number => readDuration(limit)?.ms ?? 0;

/** The result of the roll call. Without a live check, what it will ask. */
function rollCall(plan: Plan, style: TextStyle): string[] {
  const lead = "Roll call  ".padEnd(LABEL);
  if (plan.rollCall.length > 0) return wrapUnder(lead, plan.rollCall.join(" · "), style.width);
  return plan.phases
    .filter(isRollCall)
    .flatMap((phase) =>
      wrapUnder(
        `${phase.name}  `.padEnd(LABEL),
        `${formatCount(phase.nodes.length, "node")}: ${phase.gate?.condition ?? ""}`,
        style.width,
      ),
    );
}

/** The literal command lines, each once with the nodes that run it. */
export function commands(plan: Plan, style: TextStyle): string[] {
  const all = plan.phases.flatMap(({ does }) => does);
  const byLine = Map.groupBy(all, ({ argv, user, each }) => {
    const repeated = each.length === 0 ? "" : `   for ${each.join(", ")}`;
    return `${formatArgv(argv)}${user === "" ? "" : `   as ${user}`}${repeated}`;
  });
  const groups = alike([...byLine], ([line, [first, ...others]]) =>
    !first || others.length > 0 ? line : line.replaceAll(first.node, "NODE"),
  );
  const lines = groups.map((group) => {
    const [[line, same] = ["", []]] = group;
    const others = group.length > 1 ? `, and the same for ${group.length - 1} others, each with its own name` : "";
    const isEverywhere = new Set(same.map(({ node, runsOn }) => runsOn || node)).size === plan.nodes.length;
    return `${line}   on ${isEverywhere ? "every node" : describePlaces(same, shortList)}${others}`;
  });
  return [...lines, ...explainArguments(all)].flatMap((line, i) =>
    wrapUnder(i === 0 ? "Runs  " : "      ", line, style.width),
  );
}

/** The evidence of each node that is neither clearly up nor clearly stopped. */
function unclearNodes(plan: Plan, style: TextStyle): string[] {
  const odd = plan.nodes.filter(
    (node) => node.isNow === "partial" || node.isNow === "moving" || node.isNow === "unknown",
  );
  const told = odd.filter((node) => node.evidence !== "" && node.ageMs >= 0);
  const groups = [...Map.groupBy(told, ({ isNow, evidence }) => `${isNow}\n${evidence}`).values()];
  // A warning names the nodes that are left out.
  const unseen = odd.filter((node) => !told.includes(node) && !plan.without?.includes(node.node));
  // The wide table has each state, and the header says if nothing was checked.
  const listsUnseen = !style.isWide && (plan.madeMs > 0 || odd.length - told.length < plan.nodes.length);
  return [
    ...groups.map((group) => `${describeState(group)}: ${group[0]?.evidence}.`),
    ...[...Map.groupBy(listsUnseen ? unseen : [], ({ isNow }) => isNow).values()].map(
      (group) => `${describeState(group)}.`,
    ),
  ].flatMap((text) => wrapUnder("", text, style.width));
}

/** The nodes share their state, which is neither up nor stopped. */
function describeState(nodes: Plan["nodes"]): string {
  const names = shortList(nodes.map(({ node }) => node));
  const isNow = nodes[0]?.isNow;
  if (isNow === "unknown") return `The state of ${names} is unknown`;
  return `${names} ${nodes.length === 1 ? "is" : "are"} ${isNow === "moving" ? "starting or stopping" : "only partly up"}`;
}

// The exact commands that run a plan or do it by hand.

/** `options`: repeated in the commands. Returns lines, the first one empty. */
export function nextSteps(plan: Plan, options: PlanOptions): string[] {
  const request = repeatRunRequest(readVerb(plan.verb), plan.cluster, options);
  const preview = formatPreview({ ...request, options: { ...request.options, ...selectRunFlags(options) } });
  const byHand = plan.phases.some(({ nodes }) => nodes.length > 0);
  return [
    "",
    `Plan ${plan.id}. Nothing was executed.`,
    ...(plan.refused.length > 0 ? [] : [`  run      ${formatChange(request)} --plan ${plan.id} --reason "..."`]),
    ...(byHand ? [`  details  ${preview} -o wide    (by hand: -o runbook)`] : []),
  ];
}
