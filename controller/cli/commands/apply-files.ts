/** Stores a cluster file, or all of a folder, in the controller. */

import { readdirSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { readText } from "../../../shared/document/read-text.ts";
import { InputError, MusterError, tryOr } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { formatCount } from "../../../shared/text.ts";
import type { ApplyResponse } from "../../../shared/wire/generated/muster/controller/v1/ApplyResponse.ts";
import { type CliContext, printResult } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { EXIT } from "../context/exit-codes.ts";

interface ClusterText {
  readonly file: string;
  readonly text: string;
}

export async function applyFiles(context: CliContext, path: string): Promise<number> {
  const isFolder = tryOr(() => statSync(path).isDirectory(), false);
  const files = isFolder ? await readFolder(path) : [readFile(path)];
  const fleet = await context.fleet();
  const who = currentUser(context.terminal.env);
  const applied: ApplyResponse[] = [];
  for (const { file, text } of files) {
    const { cluster, changed, says } = await fleet.call("Apply", { file: resolve(file), text, who });
    const result = { cluster, changed, says };
    if (!isFolder) return printResult(context, result, () => describeApplied(result));
    // At once, since a later file may be refused.
    if (context.settings.output !== "json") context.terminal.out(describeApplied(result));
    applied.push(result);
  }
  if (context.settings.output === "json") context.terminal.out(JSON.stringify({ applied }, null, 2));
  return EXIT.done;
}

const readFile = (file: string): ClusterText => ({ file, text: readText(file, LIMITS.clusterFile.bytes) });

/** Each after those that it needs. Throws before anything is applied if one is malformed, incomplete, or there twice. */
async function readFolder(folder: string): Promise<ClusterText[]> {
  const { readOutline } = await import("../../../shared/cluster/load-cluster.ts");
  const { sortByNeeds } = await import("../../discovery/group-clusters.ts");
  const names = readdirSync(folder).filter((name) => /^[^.].*\.ya?ml$/i.test(name));
  if (names.length === 0)
    throw new MusterError("bad-input", `${folder} has no .yaml file: muster discover --to ${folder}`);
  const files = names.toSorted().map((name) => {
    const { file, text } = readFile(join(folder, name));
    const { cluster, needs } = readOutline(file, text);
    return { file, text, cluster, needs };
  });
  const problems = files.flatMap(({ file, text, cluster }) => {
    const first = files.find((other) => other.cluster === cluster)?.file;
    if (first !== file)
      return [{ file, line: 1, message: `${first} declares ${cluster} too`, fix: "keep one of them" }];
    const lines = text.split("\n");
    const at = lines.findIndex((line) => line.startsWith("# INCOMPLETE: "));
    const fix = "run muster discover again once that is fixed, or complete the file and delete those lines";
    return at < 0 ? [] : [{ file, line: at + 1, message: sanitize(lines[at] ?? "").slice(2), fix }];
  });
  if (problems.length > 0) throw new InputError(problems.slice(0, LIMITS.problems));
  return sortByNeeds(files, ({ cluster }) => cluster);
}

function describeApplied({ cluster, changed, says }: ApplyResponse): string {
  const said = `${cluster?.name ?? "?"}: ${changed ? "stored as" : "unchanged, still"} version ${cluster?.version ?? "?"}, ${formatCount(cluster?.nodes ?? 0, "node")} on ${formatCount(cluster?.hosts ?? 0, "host")}`;
  return [said, ...says.map((text) => `! ${sanitize(text)}`)].join("\n");
}
