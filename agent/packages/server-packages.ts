/** Finds the packages of this host's servers, by the files that they run. Changes nothing. */

import { aborted } from "node:util";
import { formatDuration } from "../../shared/duration-text.ts";
import { LIMITS } from "../../shared/limits.ts";
import { describeError } from "../../shared/text.ts";
import type { ServerPackage } from "../../shared/wire/generated/muster/agent/v1/ServerPackage.ts";
import type { ServerPackages } from "../../shared/wire/generated/muster/agent/v1/ServerPackages.ts";
import type { NodeRef } from "../node-ref.ts";
import type { ProbeDependencies } from "../probes/probe-dependencies.ts";
import { findOwners, type PackageTools, SYSTEM_TOOLS } from "./file-owners.ts";
import { listProcesses, listServerFiles } from "./server-files.ts";

/** Each may be a long sentence, and one is enough to distrust the list. */
const MAX_ERRORS = 3;

/** Never rejects. A file that no package owns yields neither an entry nor an error. */
export async function findServerPackages(
  nodes: readonly NodeRef[],
  dependencies: ProbeDependencies,
  signal: AbortSignal,
  tools: PackageTools = SYSTEM_TOOLS,
): Promise<ServerPackages> {
  // The programs of a simulated host belong to no package.
  if (dependencies.rehearsal || nodes.length === 0) return { found: [], error: "" };
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(LIMITS.serverPackagesMs)]);
  try {
    // A file may be on a mount that hangs.
    const result = await Promise.race([search(nodes, dependencies, deadline, tools), aborted(deadline, nodes)]);
    return result ?? { found: [], error: `the search did not end within ${formatDuration(LIMITS.serverPackagesMs)}` };
  } catch (error) {
    return { found: [], error: describeError(error) };
  }
}

async function search(
  nodes: readonly NodeRef[],
  dependencies: ProbeDependencies,
  deadline: AbortSignal,
  tools: PackageTools,
): Promise<ServerPackages> {
  const processes = await listProcesses(dependencies, deadline);
  const problems: string[] = [];
  const filesByNode = new Map<NodeRef, readonly string[]>();
  for (const node of nodes) {
    const { files, errors } = await listServerFiles(node, processes, dependencies, deadline);
    filesByNode.set(node, files);
    problems.push(...errors.map((error) => `${node.cluster}/${node.node}: ${error}`));
  }
  const all = [...new Set([...filesByNode.values()].flat())];
  const { owners, errors } = await findOwners(all, tools, dependencies.processGroups, deadline);
  const found = [...filesByNode].flatMap(([{ cluster, node }, files]): ServerPackage[] =>
    owners
      .filter(({ file }) => files.includes(file))
      .filter(({ name }, i, own) => own.findIndex((one) => one.name === name) === i)
      .map(({ name, file }) => ({ cluster, node, name, file })),
  );
  return { found, error: [...errors, ...problems].slice(0, MAX_ERRORS).join("; ") };
}
