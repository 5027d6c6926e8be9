/** What to plan, as the page's address holds it, the API takes it, and a person types it. */

import { formatDuration, readDuration } from "../../../shared/duration-text.ts";
import { findOrderNeed } from "../../../shared/order-need.ts";
import { quoteForShell } from "../../../shared/text.ts";
import { encoded } from "../live/api.ts";

export interface PlanOptions {
  /** RULE or RULE:NODE. */
  readonly overrides: readonly string[];
  readonly without: readonly string[];
  readonly leader: string;
  readonly nodes: readonly string[];
  readonly inWindow: boolean;
  readonly hosts: readonly string[];
  readonly job: string;
  readonly reboot: string | undefined;
  readonly outage: readonly string[];
  readonly parallel: number;
  readonly powerOff: boolean;
  readonly powerOn: boolean;
  /** Also switches the hosts of controllers and NATS that carry no node. */
  readonly wholeSite: boolean;
  readonly keepOn: readonly string[];
  /** 0: no deadline. */
  readonly withinSeconds: number;
}

export interface PlanRequest {
  readonly verb: string;
  /** Empty for a drain or return. */
  readonly clusters: readonly string[];
  readonly options: PlanOptions;
}

export const isHostVerb = (verb: string): boolean => verb === "drain" || verb === "return";

export const isOrder = ({ verb, clusters, options }: PlanRequest): boolean =>
  findOrderNeed({ ...options, verb, clusters, hasDeadline: options.withinSeconds !== 0 }) !== null;

/** Empty if no power is switched. */
export const namePower = ({ powerOff, powerOn }: Pick<PlanOptions, "powerOff" | "powerOn">): string =>
  powerOff ? "power off" : powerOn ? "power on" : "";

export const nameSubjects = ({ verb, clusters, options }: PlanRequest): readonly string[] =>
  isHostVerb(verb) ? options.hosts : clusters;

export function addressRequest(request: PlanRequest, what: "plans" | "runs"): [path: string, body: object] {
  const { verb, clusters, options } = request;
  if (isOrder(request)) return [what === "plans" ? "/v1/orders/plans" : "/v1/orders", request];
  return [`/v1/clusters/${encoded(clusters[0] ?? "")}/${what}`, { verb, options }];
}

/** The form's fields have the same names as the address's. */
export function optionsIn(fields: URLSearchParams | FormData): PlanOptions {
  const read = (name: string) => fields.getAll(name).flatMap((value) => String(value).match(/[^\s,]+/g) ?? []);
  return {
    overrides: read("override"),
    without: read("without"),
    leader: read("leader")[0] ?? "",
    nodes: read("node"),
    inWindow: fields.has("in-window"),
    hosts: read("host"),
    job: String(fields.get("job") ?? ""),
    reboot: read("reboot")[0],
    outage: read("outage"),
    parallel: Number(read("parallel")[0] ?? 0),
    powerOff: fields.has("power-off"),
    powerOn: fields.has("power-on"),
    wholeSite: fields.has("site") && (fields.has("power-off") || fields.has("power-on")),
    keepOn: read("keep-on"),
    // The form has `within`, the address `minutes`.
    withinSeconds: fields.has("within")
      ? readDeadline(String(fields.get("within")))
      : Math.round(Number(read("minutes")[0] ?? 0) * 60),
  };
}

/** In seconds; 0 for none. NaN, which the API refuses, for a text that `--within` refuses. */
export function readDeadline(text: string): number {
  if (text.trim() === "") return 0;
  const seconds = (readDuration(text)?.ms ?? 0) / 1000;
  return seconds > 0 && Number.isInteger(seconds) ? seconds : Number.NaN;
}

/** The address of the plan's page. */
export function linkPlan(verb: string, clusters: readonly string[], options: Partial<PlanOptions> = {}): string {
  const { overrides: override, nodes: node, hosts: host, inWindow, ...rest } = options;
  const { powerOff, powerOn, keepOn, wholeSite: site, withinSeconds = 0, ...others } = rest;
  const power = { "power-off": powerOff, "power-on": powerOn, "keep-on": keepOn, site, minutes: withinSeconds / 60 };
  const only = clusters.length === 1 ? clusters[0] : undefined;
  const fields = { cluster: only ? [] : clusters, host, node, override, "in-window": inWindow, ...power, ...others };
  const query = new URLSearchParams(
    Object.entries(fields).flatMap(([name, values]) =>
      [values].flat().flatMap((one) => (one ? [[name, String(one)] as [string, string]] : [])),
    ),
  );
  return `${only ? `/clusters/${encoded(only)}` : ""}/plan/${encoded(verb)}${query.size === 0 ? "" : `?${query}`}`;
}

/** The words after `muster`. */
export function typeRequest(request: PlanRequest): string {
  const { verb, options } = request;
  const { overrides, inWindow, hosts, powerOff, powerOn, keepOn, wholeSite, withinSeconds, ...others } = options;
  const within = withinSeconds && formatDuration(withinSeconds * 1000);
  const switches = Object.entries({ "--in-window": inWindow, "--power-off": powerOff, "--power-on": powerOn });
  const flags = Object.entries({ hosts: isHostVerb(verb) ? [] : hosts, ...others, within, "keep-on": keepOn });
  return [
    ...(isHostVerb(verb) ? ["host", verb] : [verb]),
    ...(wholeSite ? ["--all"] : nameSubjects(request)),
    ...overrides.flatMap((rule) => ["--override", rule]),
    ...flags.flatMap(([name, value]) => (value && String(value) ? [`--${name}`, String(value)] : [])),
    ...switches.flatMap(([flag, isSet]) => (isSet ? flag : [])),
  ]
    .map((word) => (/^[\w@:,./-]+$/.test(word) ? word : quoteForShell(word)))
    .join(" ");
}
