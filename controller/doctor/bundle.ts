/** A diagnosis for a bug report. Only the fields named here get in, and no text that a probe, a file or an error supplied. Pure. */
import { constants } from "node:os";
import type { Diagnosis } from "../../shared/wire/generated/muster/controller/v1/Diagnosis.ts";

/** All that is kept of a detail. */
const CAUSES: readonly string[] = [
  ...Object.keys(constants.errno),
  ...["ENOTFOUND", "CONNECTION_REFUSED", "TIMEOUT", "DEADLINE_EXCEEDED", "UNAVAILABLE", "UNIMPLEMENTED"],
  ...[
    "Authorization Violation",
    "certificate has expired",
    "Name resolution failed",
    "stream not found",
    "is not there",
    "may not be executed",
    "cannot be read",
  ],
];

export function buildBundle({ verdict, controller, version, atMs, findings, hosts, clusters }: Diagnosis): Diagnosis {
  return {
    ...{ verdict, controller, version, atMs },
    findings: findings.map(({ check, verdict, code, message, subjects, details, remedy }) => ({
      ...{ check, verdict, code, message, subjects, remedy },
      details:
        details.length === 0 ? [] : CAUSES.filter((cause) => new RegExp(`\\b${cause}\\b`).test(details.join("\n"))),
    })),
    hosts: hosts.map(({ host, version, runner, system, freeBytes }) => ({ host, version, runner, system, freeBytes })),
    clusters: clusters.map(({ name, product, digest, nodes, state }) => ({ name, product, digest, nodes, state })),
  };
}
