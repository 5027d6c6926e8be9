/** Stores cluster files in the controller, once it has accepted all of them. */

import { resolve } from "node:path";
import { readSummary } from "../../../shared/cluster/load-cluster.ts";
import { InputError, tryOr } from "../../../shared/errors.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { ApplyPreview } from "../../../shared/wire/generated/muster/controller/v1/ApplyPreview.ts";
import type { ApplyResponse } from "../../../shared/wire/generated/muster/controller/v1/ApplyResponse.ts";
import { sortByNeeds } from "../../cluster/discovery/group-clusters.ts";
import { needsOf, needsProblems } from "../../cluster/related/needs.ts";
import { type CliContext, printResult } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { EXIT } from "../context/exit-codes.ts";
import { type GivenFile, GivenFiles } from "../offline/given-files.ts";
import { renderApplied, renderPreviews } from "../output/render-applied.ts";

interface Summarized extends GivenFile {
  /** Of its cluster. Empty if the file is malformed. */
  readonly name: string;
  readonly needs: readonly string[];
  /** Missing until the controller has accepted the file. */
  readonly preview?: ApplyPreview;
}

export async function applyFiles(context: CliContext, paths: readonly string[], isDryRun: boolean): Promise<number> {
  const { terminal, settings } = context;
  const given = new GivenFiles(paths, (line) => terminal.err(line));
  const shapeResult = (applied: readonly object[]) =>
    given.isSingle ? applied[0] : { applied, leftOut: given.leftOut };
  if (isDryRun) {
    const previews = (await checkAll(context, given)).flatMap(({ preview }) => preview ?? []);
    return printResult(context, { ...shapeResult(previews), dryRun: true }, () => renderPreviews(previews));
  }
  // The controller checks a single file as it stores it.
  if (given.isSingle) given.mustBeValid();
  const reportRefusal = (error: unknown): never => {
    terminal.err("Nothing was stored.");
    throw error;
  };
  const files = given.isSingle ? given.files : await checkAll(context, given).catch(reportRefusal);
  const applied = await storeAll(context, files);
  if (settings.output === "json") terminal.out(JSON.stringify(shapeResult(applied), null, 2));
  return EXIT.done;
}

/** Returns each file after those that it needs, so that no cycle arises on the way. Throws InputError with the problems of all. */
async function checkAll(context: CliContext, given: GivenFiles): Promise<Summarized[]> {
  let files = given.files.map(({ file, text }): Summarized => {
    const summary = tryOr(() => readSummary(file, text), null);
    return { file, text, name: summary?.cluster ?? "", needs: summary?.needs ?? [] };
  });
  given.recordDuplicates(files.filter(({ name }) => name !== ""));
  try {
    files = await addPreviews(context, given, files);
  } catch (error) {
    // What is wrong with the files themselves is said also if no controller answers.
    checkSummaries(given, files);
    throw error;
  }
  given.mustBeValid();
  return sortByNeeds(files, ({ name }) => name);
}

/** One call for each file: a request has room for one large file, and the controller must keep answering others. */
async function addPreviews(
  context: CliContext,
  given: GivenFiles,
  files: readonly Summarized[],
): Promise<Summarized[]> {
  const fleet = await context.fleet();
  const together = files.flatMap(({ name, needs }) => (name === "" ? [] : { name, needs: [...needs] }));
  const accepted: Summarized[] = [];
  for (const one of files) {
    try {
      const preview = await fleet.call("PreviewApply", { file: one.file, text: one.text, together });
      accepted.push({ ...one, needs: preview.allNeeds, preview });
    } catch (error) {
      given.record(error);
    }
  }
  return accepted;
}

/** What can be checked without the controller's definitions and clusters. Throws InputError. */
function checkSummaries(given: GivenFiles, files: readonly Summarized[]): void {
  const needs = needsOf(files);
  for (const one of files) {
    try {
      readSummary(one.file, one.text);
      const problems = needsProblems(one.file, one.text, one, needs);
      if (problems.length > 0) throw new InputError(problems);
    } catch (error) {
      given.record(error);
    }
  }
  given.mustBeValid();
}

async function storeAll(context: CliContext, files: readonly GivenFile[]): Promise<ApplyResponse[]> {
  const { terminal, settings } = context;
  const fleet = await context.fleet();
  const who = currentUser(terminal.env);
  const applied: ApplyResponse[] = [];
  for (const { file, text } of files) {
    try {
      const { cluster, changed, says } = await fleet.call("Apply", { file: resolve(file), text, who });
      applied.push({ cluster, changed, says });
      if (settings.output !== "json") terminal.out(renderApplied({ cluster, changed, says }));
    } catch (error) {
      if (files.length > 1) terminal.err(sanitize(describeInterruption(files, applied.length)));
      throw error;
    }
  }
  return applied;
}

function describeInterruption(files: readonly GivenFile[], applied: number): string {
  const [failed, ...untried] = files.slice(applied).map(({ file }) => file);
  const rest = untried.length > 0 ? ` Not tried: ${untried.join(", ")}.` : "";
  return `! Muster applied ${applied} of ${files.length} files, and stopped at ${failed}.${rest} The command is safe to repeat.`;
}
