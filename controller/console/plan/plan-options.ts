/** What to plan, as the page's address holds it, the API takes it, and a person types it. */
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
}

export interface PlanRequest {
  readonly verb: string;
  /** Empty for a drain or return. */
  readonly clusters: readonly string[];
  readonly options: PlanOptions;
}

export const isHostVerb = (verb: string): boolean => verb === "drain" || verb === "return";

export const isOrder = ({ verb, clusters, options }: PlanRequest): boolean =>
  clusters.length !== 1 || verb === "patch" || isHostVerb(verb) || options.inWindow;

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
  };
}

/** The address of the plan's page. */
export function linkPlan(verb: string, clusters: readonly string[], options: Partial<PlanOptions> = {}): string {
  const { overrides: override, nodes: node, hosts: host, inWindow, ...others } = options;
  const only = clusters.length === 1 ? clusters[0] : undefined;
  const fields = { cluster: only ? [] : clusters, host, node, override, "in-window": inWindow, ...others };
  const query = new URLSearchParams(
    Object.entries(fields).flatMap(([name, values]) =>
      [values].flat().flatMap((one) => (one ? [[name, String(one)]] : [])),
    ),
  );
  return `${only ? `/clusters/${encoded(only)}` : ""}/plan/${encoded(verb)}${query.size === 0 ? "" : `?${query}`}`;
}

/** The words after `muster`. */
export function typeRequest(request: PlanRequest): string {
  const { verb, options } = request;
  const { overrides, inWindow, hosts, ...others } = options;
  const flags = Object.entries({ hosts: isHostVerb(verb) ? [] : hosts, ...others });
  return [
    ...(isHostVerb(verb) ? ["host", verb] : [verb]),
    ...nameSubjects(request),
    ...overrides.flatMap((rule) => ["--override", rule]),
    ...flags.flatMap(([name, value]) => (value && String(value) ? [`--${name}`, String(value)] : [])),
    ...(inWindow ? ["--in-window"] : []),
  ]
    .map((word) => (/^[\w@:,./-]+$/.test(word) ? word : quoteForShell(word)))
    .join(" ");
}
