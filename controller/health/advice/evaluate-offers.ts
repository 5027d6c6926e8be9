/** Chooses among offers by checking their requests against the planner's rules, and words the result as a next step. Pure. */

import { formatChange, formatPreview, formatSteering } from "../../../shared/advice/format-request.ts";
import { listNames } from "../../../shared/document/nearest.ts";
import { type Candidate, chooseSuggestion } from "../../cluster/plan/chooser.ts";
import { WINDOW_RULE } from "../../cluster/windows/window-rule.ts";
import type { NextStep, Offer, RequestCheck, Stage } from "./next-step.ts";

/**
 * The rules whose override may be advised, because it is only a matter of timing. Any other override may cost data, so it is named with its
 * risk, and never put in the command.
 */
const ADVISABLE_OVERRIDES: readonly string[] = ["host-drained", "drained-by-other", WINDOW_RULE];

/** Chooses the first request that is accepted as it is, or else the first that an advisable override lets pass. */
export function choosePassing(offers: readonly Offer[], check: RequestCheck): NextStep | undefined {
  return chooseSuggestion<NextStep | undefined>(listCandidates(offers, check), () => undefined);
}

function* listCandidates(offers: readonly Offer[], check: RequestCheck): Generator<Candidate<NextStep>> {
  const all = offers.flatMap((offer) => offer.requests.map((request) => [offer, request] as const));
  for (const [offer, request] of all)
    yield { suggestion: buildStep(offer, request), findBlocker: () => check(request)[0]?.message };
  for (const [offer, request] of all) {
    const refused = check(request);
    if (!refused.every(({ rule, override }) => override !== null && ADVISABLE_OVERRIDES.includes(rule))) continue;
    const overrides = [...new Set(refused.flatMap(({ override }) => override ?? []))];
    const waived = { ...request, options: { ...request.options, overrides } };
    const step = buildStep(offer, waived);
    const risks = refused.flatMap(({ rule, risk }) =>
      rule === WINDOW_RULE ? "acts outside the maintenance windows" : (risk ?? []),
    );
    const suggestion: NextStep = {
      ...step,
      command: overrides.includes(WINDOW_RULE) ? `${step.command} --reason "..."` : step.command,
      says: `This needs an override, because ${refused[0]?.message}. ${step.says}`,
      needs: "override",
      risk: `This ${[...new Set(risks)].join(", and ")}`,
    };
    yield { suggestion, findBlocker: () => check(waived)[0]?.message };
  }
}

/** Explains why the offer's first request is refused, if it is. The advised command only shows the plan, with every refusal. */
export function explainRefusal(offer: Offer, check: RequestCheck): NextStep | undefined {
  const [preview] = offerPreview(offer);
  const request = preview?.request;
  const [refusal] = request ? check(request) : [];
  if (!request || !refusal) return undefined;
  const { message, passesWhen } = refusal;
  return {
    ...preview,
    says: `The ${request.verb} is refused for now: ${message.replace(/\.$/, "")}. It passes when ${passesWhen}`,
    needs: "repair",
    ...(refusal.override && refusal.risk && { risk: `Overriding ${refusal.rule} instead ${refusal.risk}` }),
  };
}

export function offerPreview({ requests: [request], steering }: Offer): NextStep[] {
  if (!request) return [];
  const command = steering ? `${formatSteering(steering)} --dry-run` : formatPreview(request);
  return [
    {
      command,
      says: `Shows the plan for ${describeStage(request)}, and whether a rule refuses it. Nothing is executed`,
      needs: "",
      request,
    },
  ];
}

function buildStep({ steering, describe, risk }: Offer, request: Stage): NextStep {
  const { overrides } = request.options;
  const command = steering ? formatSteering({ ...steering, overrides }) : formatChange(request);
  return { command, says: describe(request), needs: "", request, ...(risk && { risk }) };
}

/** Describes a request, such as "the roll of b, c" or "the start of db, then the patch". */
export function describeStage({ verb, clusters, options, afterwards, includes }: Stage): string {
  const subjects = [options.nodes, options.hosts, clusters].find((names) => names?.length) ?? [];
  const what = options.undo ? `undo, by a ${verb}` : verb;
  const more = includes ? `, now including ${listNames(includes)}, whose data may be the newest` : "";
  return `the ${what} of ${listNames(subjects)}${more}${afterwards ? `, then ${afterwards}` : ""}`;
}
