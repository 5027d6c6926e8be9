/** What to plan, as the page's address contains it, the API takes it, and a person types it. */

import { isHostVerb } from "../../../shared/advice/format-request.ts";
import { readDuration } from "../../../shared/duration-text.ts";
import { findJobNeed } from "../../../shared/job-need.ts";
import {
  collectOptions,
  dropUnset,
  nameFlag,
  OPTION_ROWS,
  type OptionName,
  type OptionValues,
  PLAN_OPTIONS,
  type PlanOption,
} from "../../../shared/plan-options.ts";
import type { Verb } from "../../../shared/verbs.ts";
import { encoded } from "../live/api.ts";

export interface PlanRequest {
  readonly verb: Verb;
  /** Empty for a drain, a return, and a patch of hosts. */
  readonly clusters: readonly string[];
  readonly options: OptionValues;
}

export const isJob = ({ verb, clusters, options }: PlanRequest): boolean =>
  findJobNeed({ ...options, verb, clusters, hasDeadline: options.withinSeconds !== 0 }) !== null;

/** Empty if no power is switched. */
export const namePower = ({ powerOff, powerOn }: Pick<OptionValues, "powerOff" | "powerOn">): string =>
  powerOff ? "power off" : powerOn ? "power on" : "";

export const nameSubjects = ({ verb, clusters, options }: PlanRequest): readonly string[] =>
  isHostVerb(verb) || clusters.length === 0 ? options.hosts : clusters;

export function addressRequest(request: PlanRequest, what: "plans" | "runs"): [path: string, body: object] {
  const { verb, clusters } = request;
  const options = dropUnset(request.options);
  if (isJob(request)) return [what === "plans" ? "/v1/orders/plans" : "/v1/orders", { verb, clusters, options }];
  return [`/v1/clusters/${encoded(clusters[0] ?? "")}/${what}`, { verb, options }];
}

/** An option's name in the address, and in the form. */
export function nameField(name: OptionName): string {
  const option: PlanOption = PLAN_OPTIONS[name];
  return option.query ?? nameFlag(option);
}

export function optionsIn(fields: URLSearchParams | FormData): OptionValues {
  const options = collectOptions((name, { kind }) => {
    const field = nameField(name);
    if (kind === "switch") return fields.has(field);
    if (kind === "text") return String(fields.get(field) ?? "").trim();
    const words = fields.getAll(field).flatMap((value) => String(value).match(/[^\s,]+/g) ?? []);
    return kind === "list" ? words : Number(words[0] ?? 0);
  });
  return {
    ...options,
    wholeSite: options.wholeSite && (options.powerOff || options.powerOn),
    // The form has `within`, the address `minutes`.
    withinSeconds: fields.has("within")
      ? readDeadline(String(fields.get("within")))
      : Math.round(options.withinSeconds * 60),
  };
}

/** In seconds; 0 for none. NaN, which the API refuses, for a text that `--within` refuses. */
export function readDeadline(text: string): number {
  if (text.trim() === "") return 0;
  const seconds = (readDuration(text)?.ms ?? 0) / 1000;
  return seconds > 0 && Number.isInteger(seconds) ? seconds : Number.NaN;
}

/** The address of the plan's page. */
export function linkPlan(verb: string, clusters: readonly string[], options: Partial<OptionValues> = {}): string {
  const only = clusters.length === 1 ? clusters[0] : undefined;
  const shown = { ...options, withinSeconds: (options.withinSeconds ?? 0) / 60 };
  const fields = OPTION_ROWS.map(([name]) => [nameField(name), shown[name]] as const);
  const query = new URLSearchParams(
    [["cluster", only ? [] : clusters] as const, ...fields].flatMap(([name, values]) =>
      [values].flat().flatMap((one) => (one ? [[name, String(one)] as [string, string]] : [])),
    ),
  );
  return `${only ? `/clusters/${encoded(only)}` : ""}/plan/${encoded(verb)}${query.size === 0 ? "" : `?${query}`}`;
}
