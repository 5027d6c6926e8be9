/**
 * npm run bench -- table: measures everything that docs/internals/performance.md tells, and writes its tables.
 */
import { readFile, writeFile } from "node:fs/promises";
import { loadavg } from "node:os";
import { fileURLToPath } from "node:url";
import { PEERS } from "../peers/peers.ts";
import { installLine, missingOf, SSH } from "../peers/programs.ts";
import { machine } from "../report.ts";
import { runBench } from "../run-bench.ts";
import { markdownTable, replaceBetween } from "./markdown.ts";
import { measureParts } from "./parts.ts";
import { restartRows, rowsOf } from "./rows.ts";

const root = new URL("../../../", import.meta.url);

const missing = missingOf([...SSH, ...PEERS.flatMap(({ needs }) => needs)]);
if (missing) {
  console.error(`The tables compare with tools that are not installed:\n  ${installLine(missing.packages)}`);
  process.exit(1);
}

await runBench(async ({ say, signal }) => {
  const { cores, node, loadBefore } = machine(loadavg()[0] ?? 0);
  const measured = await measureParts(say, signal);
  const busy =
    loadBefore > cores ? ` The machine had other work (load ${loadBefore.toFixed(0)}), so times are too long.` : "";
  const day = new Date().toISOString().slice(0, 10);
  const where = `Measured on ${day} on ${cores} cores with Node ${node.slice(1)}.${busy}`;
  const rows = rowsOf(measured).map((row) => [row.what, row.now, row.aim, row.reached]);
  const figures = markdownTable(["", "measured", "target", "reached"], rows);
  const { head, rows: times } = restartRows(measured);
  const restarts = markdownTable(head, times);
  await write("docs/internals/performance.md", "figures", `${where}\n\n${figures}`);
  await write("docs/internals/performance.md", "restarts", restarts);
  console.log([where, figures, restarts].join("\n\n"));
});

async function write(document: string, place: string, text: string): Promise<void> {
  const file = fileURLToPath(new URL(document, root));
  await writeFile(file, replaceBetween(await readFile(file, "utf8"), place, text));
}
