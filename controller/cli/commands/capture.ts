/** `muster capture`: records the output of every probe on every node, for planning elsewhere. Changes nothing. */
import { randomInt } from "node:crypto";
import { writeFileSync } from "node:fs";
import { InputError } from "../../../shared/errors.ts";
import type { CapturedNode } from "../../../shared/wire/generated/muster/controller/v1/CapturedNode.ts";
import type { Capture } from "../../cluster/plan/capture-file.ts";
import type { CliContext, MusterCommand } from "../context/cli-context.ts";
import { EXIT, UsageError } from "../context/exit-codes.ts";

interface Flags {
  readonly file?: string;
  readonly script?: boolean;
  readonly anonymize?: boolean;
  readonly keep?: string;
  readonly to?: string;
}

export function addCapture(program: MusterCommand): void {
  program
    .command("capture")
    .summary("record what the hosts' probes print")
    .description(
      "Records the raw output of every probe of every node, for `muster plan -f FILE --capture FILE`. With --script: prints a shell script that does the same over ssh, with no agent installed. Only the probes are run.",
    )
    .argument("[cluster]", "a cluster the controller knows")
    .option("-f, --file <file>", "with --script: the cluster file")
    .option("--script", "print a script that captures over ssh")
    .option("--anonymize", "replace names and addresses; add the cluster file and the last manual run's disagreements")
    .option("--keep <words>", "with --anonymize: words to leave readable, separated by commas")
    .option("--to <file>", "write it there instead of to stdout")
    .examples([
      ["muster capture bi-prod --to bi-prod.capture", "by the agents, now"],
      ["muster capture bi-prod --anonymize --to report.yaml", "for a bug report"],
      ["muster capture -f bi-prod.yaml --script > capture.sh", "no agent needed: sh capture.sh > bi-prod.capture"],
      ["muster plan stop -f bi-prod.yaml --capture bi-prod.capture", "what a stop would do, as of then"],
    ])
    .perform(capture);
}

async function capture(context: CliContext, cluster: string | undefined, flags: Flags): Promise<number> {
  if (flags.keep !== undefined && !flags.anonymize)
    throw new UsageError("--keep is for --anonymize", "add --anonymize");
  if (flags.script && flags.anonymize)
    throw new UsageError("--anonymize needs the agents", "leave out --script, and name a cluster the controller knows");
  if (flags.script) return await printScript(context, cluster, flags);
  if (flags.file !== undefined)
    throw new UsageError("-f FILE is for --script", "add --script, or name a cluster the controller knows");
  if (cluster === undefined) throw new UsageError("capture what?", "name a cluster; or -f FILE --script");
  return await captureNow(context, cluster, flags);
}

async function printScript(context: CliContext, cluster: string | undefined, { file, to }: Flags): Promise<number> {
  if (cluster !== undefined) throw new UsageError(`both a cluster (${cluster}) and --script`, "give -f FILE --script");
  if (file === undefined) throw new UsageError("--script for which cluster?", "add -f FILE, the cluster file");
  if (context.settings.output === "json")
    throw new UsageError("--script cannot be combined with -o json", "leave -o json out");
  const { captureScript } = await import("../offline/capture-script.ts");
  const { loadCluster } = await import("../../../shared/cluster/load-cluster.ts");
  const { knownProducts } = await import("../offline/known-products.ts");
  const { cluster: declared, definition } = loadCluster(file, knownProducts(file));
  put(context, captureScript(declared, definition), to);
  return EXIT.done;
}

async function captureNow(context: CliContext, cluster: string, flags: Flags): Promise<number> {
  const { formatCapture, missingLines, recorded, toCapture } = await import("../offline/capture-script.ts");
  const { sanitizeMessage } = await import("../output/text/sanitize-message.ts");
  const fleet = await context.fleet();
  const nodes: CapturedNode[] = [];
  const stop = new AbortController();
  const forget = context.terminal.onInterrupt(() => stop.abort());
  try {
    for await (const node of fleet.watch("Capture", { cluster, forReport: flags.anonymize === true }, stop.signal))
      nodes.push(node);
  } finally {
    forget();
  }
  if (stop.signal.aborted) return EXIT.detached;
  const taken = toCapture(cluster, nodes);
  const document = flags.anonymize ? await makeReport(context, taken, nodes, flags) : taken;
  put(context, formatCapture(document, context.settings.output === "json" ? "json" : "yaml"), flags.to);
  for (const line of missingLines(sanitizeMessage(nodes))) context.terminal.err(line);
  if (recorded(nodes) === 0) context.terminal.err("Nothing could be recorded.");
  return recorded(nodes) === 0 ? EXIT.ended : EXIT.done;
}

async function makeReport(
  { terminal }: CliContext,
  taken: Capture,
  nodes: readonly CapturedNode[],
  { keep = "" }: Flags,
): Promise<Capture> {
  const { anonymizeCapture } = await import("../anonymize/anonymize-capture.ts");
  const { installedProducts } = await import("../offline/known-products.ts");
  const clusterFile = nodes[0]?.clusterFile ?? "";
  const disagreements = nodes.flatMap(({ disagreementsJson }) => disagreementsJson.map((json) => JSON.parse(json)));
  const { report, keptNames, keptWords, hiddenColumns, differences } = anonymizeCapture(
    { ...taken, clusterFile, disagreements, ...(nodes[0]?.factsJson && { facts: JSON.parse(nodes[0].factsJson) }) },
    installedProducts().definitions,
    keep.split(","),
    (limit) => randomInt(limit),
  );
  const check =
    differences.length === 0
      ? "Checked: the plans have the same order and refusals as before the replacement, and each disagreement the same result."
      : `! The replacement has changed ${differences.join(", ")}. If it hid a word of the product, name that with --keep.`;
  const notes = [...(report.notes ?? []), check];
  for (const note of notes) terminal.err(note);
  if (keptNames.length > 0)
    terminal.err(`Names that stay, because the definition has them too: ${keptNames.join(", ")}`);
  if (keptWords.length > 0) terminal.err(`Words that stay, because a parser needs them: ${keptWords.join(", ")}`);
  if (hiddenColumns.length > 0)
    terminal.err(
      `Column names were replaced too. If they are the product's, repeat with: --keep ${hiddenColumns.join(",")}`,
    );
  return { ...report, notes };
}

function put({ terminal }: CliContext, text: string, to: string | undefined): void {
  if (to === undefined) {
    terminal.out(text.replace(/\n$/, ""));
    return;
  }
  try {
    // The output may contain what only administrators of the hosts may read.
    writeFileSync(to, text, { mode: 0o600 });
  } catch (error) {
    const message = `cannot be written: ${(error as NodeJS.ErrnoException).code ?? String(error)}`;
    throw new InputError([{ file: to, line: 0, message, fix: "name a file that may be written" }]);
  }
  terminal.err(`Written to ${to}.`);
}
