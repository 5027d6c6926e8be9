/** The checks before a reboot, for every product: whether the boot brings back the paths of a node's `needs` probes. Pure. */

import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { isEnabled } from "../../../../shared/definition/feature-flags.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { sanitize } from "../../../../shared/parsers/sanitize.ts";
import { BOOT_CHECKS, type BootCheck, type BootFinding, type BootNeeds } from "../../../../shared/state/boot-needs.ts";
import type { Verb } from "../../../../shared/verbs.ts";
import type { Reading } from "../../observations/observation-reader.ts";
import { findRebootedNodes, isHostStep, readStepOrigin, skipsStartChecks } from "../origin.ts";
import type { PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";
import { isReboot } from "../reboots.ts";
import { probesOf } from "../required-probes.ts";

const ADVICE: Readonly<Record<BootCheck, Pick<Refusal, "passesWhen" | "risk">>> = {
  "mounted-at-boot": {
    passesWhen:
      "/etc/fstab or an enabled mount unit mounts at boot what is mounted there now, and no line without nofail would fail",
    risk: "may leave the node without its data, and a unit that is enabled starts at boot all the same",
  },
  "created-at-boot": {
    passesWhen: "a line in /etc/tmpfiles.d, or RuntimeDirectory= in its unit, creates the folder for the server's user",
  },
};

export const isBootCheck = (name: string): boolean => Object.hasOwn(ADVICE, name);

export const listNeedsProbes = (definition: Definition, node: ClusterNode): string[] =>
  probesOf(definition, node).filter((name) => "needs" in (definition.probes[name] ?? {}));

export function listBootFindings(
  { cluster, definition, readObservation }: Pick<PlanRequest, "cluster" | "definition" | "readObservation">,
  node: ClusterNode,
): BootFinding[] {
  const findings = listNeedsProbes(definition, node)
    .filter((probe) => isEnabled(definition, definition.probes[probe]?.when, cluster.options))
    .flatMap((probe) => readFindings(readObservation(node.name, probe)))
    .map((finding) => ({ ...finding, says: sanitize(String(finding.says)).replaceAll(/\s+/g, " ") }));
  return [...new Map(findings.map((finding) => [`${finding.check} ${finding.says}`, finding])).values()];
}

function readFindings(reading: Reading): readonly BootFinding[] {
  const unchecked = (says: string) => BOOT_CHECKS.map((check) => ({ check, known: false, says }));
  if (!reading.seen) return reading.why === "not-asked" ? [] : unchecked(reading.reason);
  const boot = (reading.value as BootNeeds | null)?.boot;
  if (!Array.isArray(boot)) return unchecked("its agent's result is malformed");
  return boot.filter((finding) => isBootCheck(finding?.check));
}

/**
 * Returns the refusals and warnings of the boot checks. A fault refuses the plan where Muster may reboot the host. A drain counts as
 * permission to reboot, so it is refused if a volume would not be mounted, which can cost data. Any other fault is a warning,
 * and so is a mount that could not be checked.
 */
export function evaluateBootChecks(
  request: PlanRequest,
  phases: readonly PlannedPhase[],
): { readonly refused: Refusal[]; readonly warnings: string[]; readonly unchecked: string[] } {
  const { cluster, definition, options, probing } = request;
  const rebooted = new Set([
    ...(findRebootedNodes(options) ?? []),
    ...phases.flatMap(({ action, nodes }) => (isReboot(definition, action) ? nodes : [])),
  ]);
  const isWarned = (name: string) =>
    readStepOrigin(options)?.warnsOfBoot && (!options.nodes?.length || options.nodes.includes(name));
  const findings = (probing === "live" && checksBoot(request) ? cluster.nodes : [])
    .filter(({ name }) => (rebooted.has(name) || isWarned(name)) && !options.without.includes(name))
    .flatMap((node) => listBootFindings(request, node).map((finding) => ({ ...finding, node: node.name })));
  const refused: Refusal[] = [];
  const warnings: string[] = [];
  for (const { node, check, says } of findings.filter(({ known }) => known)) {
    const message = `${node} would lack what its start needs after a reboot: ${says}`;
    const isRefused = rebooted.has(node) || (isHostStep(options) && check === "mounted-at-boot");
    if (isRefused) refused.push({ rule: check, message, override: `${check}:${node}`, ...ADVICE[check] });
    else warnings.push(`${message}.`);
  }
  const unchecked: string[] = [];
  const doubts = findings.filter(({ known }) => !known);
  for (const [says, same] of Map.groupBy(doubts, (doubt) => doubt.says)) {
    const list = (key: "check" | "node") => [...new Set(same.map((doubt) => doubt[key]))].join(", ");
    if (same.some(({ check }) => check === "mounted-at-boot"))
      warnings.push(`Muster cannot tell whether a reboot mounts the volumes of ${list("node")}: ${says}`);
    else unchecked.push(`Not checked: ${list("check")} on ${list("node")}: ${says}`);
  }
  return { refused, warnings, unchecked };
}

/**
 * Whether the boot checks apply to a request. They do not apply to a start or a return, or to a stop with a deadline, which cannot wait.
 */
export const checksBoot = ({
  verb,
  options,
}: {
  readonly verb: Verb;
  readonly options: Pick<PlanRequest["options"], "origin">;
}): boolean => !skipsStartChecks(options) && verb !== "start" && verb !== "return";
