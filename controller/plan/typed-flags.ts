/** The options of a plan as flags, so that suggested commands repeat them. Pure. */

import { quoteForShell } from "../../shared/text.ts";
import type { PlanOptions } from "./plan-types.ts";

export function typedFlags({ overrides, without, leader, nodes = [], set = {} }: PlanOptions): string {
  return [
    ...overrides.map((rule) => `--override ${rule}`),
    ...(without.length > 0 ? [`--without ${without.join(",")}`] : []),
    ...(leader === null ? [] : [`--leader ${leader}`]),
    ...(nodes.length > 0 ? [`--nodes ${nodes.join(",")}`] : []),
    ...Object.entries(set).map(([name, value]) => typedOption(name, value)),
  ].join(" ");
}

/** `muster stop oc-prod --graceful`. A quiesce names its node. */
export function typedCommand(verb: string, cluster: string, options: PlanOptions): string {
  const named = verb === "quiesce" ? (options.nodes ?? []) : [];
  const flags = typedFlags(named.length === 0 ? options : { ...options, nodes: [] });
  return ["muster", verb, cluster, ...named, flags].filter((word) => word !== "").join(" ");
}

/** `muster host drain db-1 --job kernel`. */
export function typedHostCommand(verb: string, hosts: readonly string[], options: PlanOptions): string {
  const { overrides, without, leader, set = {}, job } = options;
  const flags = [typedFlags({ overrides, without, leader, set }), job ? `--job ${quoted(job)}` : ""];
  return ["muster host", verb, ...hosts, ...flags].filter((word) => word !== "").join(" ");
}

function typedOption(name: string, value: unknown): string {
  if (name === "graceful" && value === true) return "--graceful";
  if (name === "snapshot" && value === false) return "--no-snapshot";
  if (name === "holdAutostart" && value === true) return "--hold-autostart";
  if (name === "onHeld") return `--on-held ${String(value)}`;
  if (name === "withReboot" && value === true) return "--with reboot";
  return `--set ${quoted(`${name}=${String(value)}`)}`;
}

/** Quotes a word if a shell needs it. */
const quoted = (word: string) => (/^[\w@%+=:,./-]+$/.test(word) ? word : quoteForShell(word));
