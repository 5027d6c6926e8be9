/** The options of a plan to and from their message: the one conversion for flags, HTTP, gRPC and approvals. */
import { REBOOT_POLICIES } from "../../../shared/config/patching.ts";
import { parseJson } from "../../../shared/document/parse-json.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { PlanOptions as OptionsMessage } from "../../../shared/wire/generated/muster/controller/v1/PlanOptions.ts";
import type { PlanOptions } from "../../plan/plan-types.ts";

export const encodePlanOptions = ({
  overrides,
  without,
  leader,
  inWindow = false,
  withinMs = 0,
  hosts = [],
  reboot,
  outage = [],
  parallel = 0,
  powerOff = false,
  powerOn = false,
  keepOn = [],
  wholeSite = false,
  job = "",
  nodes = [],
  set = {},
  withinSeconds = Math.ceil(withinMs / 1000),
}: PlanOptions & { readonly withinSeconds?: number }): OptionsMessage => ({
  overrides: [...overrides],
  without: [...without],
  leader: leader ?? "",
  inWindow,
  withinSeconds,
  hosts: [...hosts],
  reboot: reboot ?? "",
  outage: [...outage],
  parallel,
  powerOff,
  powerOn,
  keepOn: [...keepOn],
  wholeSite,
  job,
  nodes: [...nodes],
  setJson: Object.keys(set).length === 0 ? "" : JSON.stringify(set),
});

/** `all`: the request is for every cluster. Throws MusterError("bad-input"). */
export function decodePlanOptions(message: OptionsMessage | null, all = false): PlanOptions {
  if (!message) return { overrides: [], without: [], leader: null };
  const { overrides, without, leader, nodes, setJson } = message;
  return {
    overrides,
    without,
    leader: leader || null,
    ...(message.powerOff && { powerOff: true }),
    ...(message.powerOn && { powerOn: true }),
    ...(message.keepOn.length > 0 && { keepOn: message.keepOn }),
    ...((all || message.wholeSite) && (message.powerOff || message.powerOn) && { wholeSite: true }),
    ...decodeHostOptions(message),
    ...(message.withinSeconds > 0 && { withinMs: message.withinSeconds * 1000 }),
    ...(message.inWindow && { inWindow: true }),
    nodes,
    set: parseOptionValues("set_json", setJson),
  };
}

/** Without those that are not set, which would change the id of every plan. */
function decodeHostOptions({ hosts, reboot: typed, outage, parallel, job }: OptionsMessage): Partial<PlanOptions> {
  const reboot = REBOOT_POLICIES.find((policy) => policy === typed);
  if (typed && !reboot) throw new MusterError("bad-input", `reboot must be one of: ${REBOOT_POLICIES.join(", ")}`);
  if (job && (!/^\w[\w.:@/+-]{0,99}$/.test(job) || job === "patch"))
    throw new MusterError(
      "bad-input",
      'name the job with up to 100 letters, digits and . : @ / + - _ ("patch" is taken)',
    );
  return {
    ...(job && { job }),
    ...(hosts.length > 0 && { hosts }),
    ...(reboot && { reboot }),
    ...(outage.length > 0 && { outage }),
    ...(parallel > 0 && { parallel }),
  };
}

/** Options of a definition, from the request's `field`. Throws MusterError("bad-input"). */
export function parseOptionValues(field: string, json: string): Readonly<Record<string, unknown>> {
  try {
    const value = parseJson(json || "{}");
    if (typeof value === "object" && value !== null && !Array.isArray(value)) return value as Record<string, unknown>;
  } catch {
    // Reported below.
  }
  throw new MusterError(
    "bad-input",
    `${field} is ${JSON.stringify(json.slice(0, 100))}; write a JSON object of options`,
  );
}
