/** A request that Muster advises, and the one place where it becomes a command line. Pure. */

import { sanitize } from "../parsers/sanitize.ts";
import { dropUnset, OPTION_ROWS, type OptionName, type OptionValues, quoteWord, typeOptions } from "../plan-options.ts";
import type { Verb } from "../verbs.ts";

export type RequestOptions = { readonly [Name in OptionName]?: OptionValues[Name] | null | undefined } & {
  /** Options of the definition. */
  readonly set?: Readonly<Record<string, unknown>> | undefined;
};

/** It has a plan. A drain and a return name their hosts in `options.hosts`, and a quiesce its nodes in `options.nodes`. */
export interface ChangeRequest {
  readonly verb: Verb;
  readonly clusters: readonly string[];
  readonly options: RequestOptions;
}

/** `target`: a run, a job or a cluster. */
export type SteeringRequest =
  | { readonly do: "pause" | "abort"; readonly target: string }
  | { readonly do: "resume" | "undo"; readonly target: string; readonly overrides?: readonly string[] }
  | { readonly do: "retry" | "skip" | "hard-off"; readonly target: string; readonly node: string }
  | { readonly do: "accept-change"; readonly target: string; readonly job: string }
  | { readonly do: "host-dead"; readonly host: string };

const REASON = '--reason "..."';

export function formatSteering(request: SteeringRequest): string {
  switch (request.do) {
    case "pause":
    case "abort":
      return joinWords(request.do, request.target);
    case "resume":
      return joinWords("resume", request.target, ...typeOptions({ overrides: request.overrides }));
    case "undo":
      return joinWords("abort", request.target, "--undo", ...typeOptions({ overrides: request.overrides }));
    case "retry":
      return joinWords("retry", request.target, request.node);
    case "hard-off":
      return joinWords("retry", request.target, request.node, "--hard-off", REASON);
    case "skip":
      return joinWords("skip", request.target, request.node, REASON);
    case "accept-change":
      return joinWords("tasks", request.target, "--accept", request.job, REASON);
    case "host-dead":
      return joinWords("host", "dead", request.host, REASON);
  }
}

export function formatChange(request: ChangeRequest): string {
  const { verb, clusters, options } = request;
  if (options.resumes)
    return formatSteering({ do: "resume", target: options.resumes, overrides: options.overrides ?? [] });
  if (verb !== "quiesce" || !options.nodes?.length) return joinWords(...listWords(request));
  return joinWords(verb, ...[...clusters, ...options.nodes].map(quoteWord), ...listFlags({ ...options, nodes: [] }));
}

/** For a verb with clusters and few options, such as `muster start db`. */
export const formatVerb = (verb: Verb, clusters: string | readonly string[], options: RequestOptions = {}): string =>
  formatChange({ verb, clusters: [clusters].flat(), options });

/** The command that only shows the plan. */
export function formatPreview(request: ChangeRequest): string {
  if (request.options.resumes) return `${formatChange(request)} --dry-run`;
  const words = listWords(request);
  return isHostVerb(request.verb) ? joinWords(...words, "--dry-run") : joinWords("plan", ...words);
}

/** Every option that is set, for whoever approves or audits a request. One without a flag is written as NAME=VALUE. */
export function formatOptions(options: RequestOptions): string {
  const given = dropUnset(options);
  const flagless = OPTION_ROWS.flatMap(([name, { flag }]) =>
    !flag && name in given ? [quoteWord(`${name}=${String(given[name])}`)] : [],
  );
  // An escape sequence in one value must not hide the words after it.
  return [...listFlags(options), ...flagless].map((word) => sanitize(word)).join(" ");
}

export const isHostVerb = (verb: Verb): boolean => verb === "drain" || verb === "return";

const joinWords = (...words: readonly string[]): string => ["muster", ...words].join(" ");

function listWords({ verb, clusters, options }: ChangeRequest): string[] {
  const { hosts, wholeSite } = options;
  if (isHostVerb(verb) && hosts?.length)
    return ["host", verb, ...hosts.map(quoteWord), ...listFlags({ ...options, hosts: [] })];
  // The command line patches hosts only of the clusters that it names.
  const isOfAll = wholeSite || (verb === "patch" && clusters.length === 0);
  const subjects = isOfAll ? ["--all"] : clusters.map(quoteWord);
  return [quoteWord(verb), ...subjects, ...listFlags(options)];
}

const listFlags = (options: RequestOptions): string[] => [
  ...typeOptions(options),
  ...Object.entries(options.set ?? {}).map(([name, value]) => formatSetting(name, value)),
];

function formatSetting(name: string, value: unknown): string {
  if (name === "graceful" && value === true) return "--graceful";
  if (name === "snapshot" && value === false) return "--no-snapshot";
  if (name === "holdAutostart" && value === true) return "--hold-autostart";
  if (name === "onHeld") return `--on-held ${String(value)}`;
  if (name === "withReboot" && value === true) return "--with reboot";
  return `--set ${quoteWord(`${name}=${String(value)}`)}`;
}
