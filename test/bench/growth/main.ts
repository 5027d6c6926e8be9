/**
 * npm run bench -- growth [--only PATTERN] [--scale FACTOR]
 * The CPU time of each query and verb at a usual size and at ten times that: of the controller, NATS, and the command line or the page.
 * Exits with 1 if a row fails, or costs over 15 times as much. `--only`: the rows that match, such as "large: plan" or "runs.*grpc".
 * `--scale`: multiplies all sizes.
 */
import { mkdtempDisposable, readFile, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { type Browser, chromium } from "playwright-core";
import { z } from "zod";
import { figures } from "../figures.ts";
import { readCpuMs } from "./cpu-time.ts";
import { type Calls, INTERFACES, type Interface, openCalls, runCli } from "./interfaces.ts";
import { findRatio, formatRow, isMissed, MAX_RATIO, type Measured } from "./judge.ts";
import type { Row } from "./row.ts";
import { listRows } from "./rows.ts";
import { ROLES, SHAPES, type Shape, writeClusterFile } from "./shapes.ts";
import { openSite, type Site } from "./site.ts";
import { prepareRows } from "./verb-rows.ts";

const GROWTH = 10;
const OFFLINE_NODES = 500;
/** A call over gRPC or HTTP is repeated so often, or until it has cost `ENOUGH_MS`, and its median counts. */
const ROUNDS = 5;
const ENOUGH_MS = 1_500;
const WORST = 5;

const { values } = parseArgs({ options: { only: { type: "string", default: "" }, scale: { type: "string" } } });
const only = new RegExp(values.only);
const scale = z.coerce.number().positive().default(1).parse(values.scale);
const listSizes = (usual: number): number[] => [1, GROWTH].map((times) => Math.round(usual * scale) * times);

let browser: Promise<Browser> | undefined;
const getBrowser = (): Promise<Browser> =>
  (browser ??= chromium.launch({ executablePath: process.env.MUSTER_BROWSER ?? "chromium" }));

const describeFailure = (error: unknown): string => (error instanceof Error ? error.message : String(error));

async function measureRow(site: Site, calls: Calls, row: Row, through: Interface): Promise<number> {
  await row.before?.(site);
  const costs: number[] = [];
  const rounds = row.finish || through === "cli" || through === "console" ? 1 : ROUNDS;
  do {
    const beforeMs = readCpuMs(site.pids);
    const clientMs = await calls[through](row[through] as never);
    await row.finish?.(site);
    costs.push(clientMs + readCpuMs(site.pids) - beforeMs);
  } while (costs.length < rounds && costs.reduce((sum, ms) => sum + ms) < ENOUGH_MS);
  await row.after?.(site);
  return figures(costs).p50;
}

const selectRows = (shape: Shape, file: Site["file"]): { name: string; row: Row; through: Interface }[] =>
  listRows(file)
    .filter(({ on }) => on?.includes(shape.name) ?? true)
    .flatMap((row) => INTERFACES.map((through) => ({ name: `${shape.name}: ${row.title}, ${through}`, row, through })))
    .filter(({ name, row, through }) => row[through] && only.test(name));

async function measureShape(shape: Shape): Promise<Measured[]> {
  const rows = selectRows(shape, { path: "", text: "" }).map(({ name }) => ({
    name,
    costs: [] as (number | string)[],
  }));
  if (rows.length === 0) return [];
  const sizes = listSizes(shape.size);
  console.log(`\n${sizes.join(" and ")} ${shape.unit}`);
  const peaks: string[] = [];
  for (const size of sizes) {
    await using site = await openSite(shape, size);
    // The agents of the history have no values for some checks.
    using calls = openCalls(site, getBrowser, ["history", "degraded"].includes(shape.name));
    await prepareRows(site, shape);
    for (const [i, { row, through }] of selectRows(shape, site.file).entries())
      rows[i]?.costs.push(await measureRow(site, calls, row, through).catch(describeFailure));
    const status = await readFile(`/proc/${site.controller.pid}/status`, "utf8").catch(() => "");
    peaks.push((Number(/VmHWM:\s+(\d+) kB/.exec(status)?.[1]) / 1024).toFixed(0));
  }
  console.log([...rows.map(formatRow), `The controller's peak: ${peaks.join(" and ")} MB`].join("\n"));
  return rows;
}

/** The bundled products, whose probes the simulated agents cannot answer, are planned from a file. */
async function measureOffline(): Promise<Measured[]> {
  await using folder = await mkdtempDisposable(join(tmpdir(), "muster-growth-"));
  const file = join(folder.path, "cluster.yaml");
  const asked = Object.keys(ROLES)
    .flatMap((product) =>
      ["restart", "roll"].map((verb) => ({ product, verb, name: `offline: plan ${verb} of ${product}, cli` })),
    )
    .filter(({ name }) => only.test(name));
  const sizes = listSizes(OFFLINE_NODES);
  if (asked.length > 0) console.log(`\n${sizes.join(" and ")} nodes in a file`);
  const rows: Measured[] = [];
  for (const { product, verb, name } of asked) {
    const costs: (number | string)[] = [];
    for (const size of sizes) {
      await writeFile(file, writeClusterFile(product, size));
      costs.push(await runCli(["plan", verb, "-f", file]).catch(describeFailure));
    }
    rows.push({ name, costs });
    console.log(formatRow({ name, costs }));
  }
  return rows;
}

const beganMs = Date.now();
const measured: Measured[] = [];
console.log("Milliseconds of CPU time at the usual size and at ten times that, and their ratio");
try {
  for (const shape of SHAPES) measured.push(...(await measureShape(shape)));
  measured.push(...(await measureOffline()));
} finally {
  await (await browser)?.close();
}
const printWorst = (title: string, rank: (row: Measured) => number): void =>
  console.log(
    [
      `\n${title}`,
      ...measured
        .toSorted((a, b) => rank(b) - rank(a))
        .slice(0, WORST)
        .map(formatRow),
    ].join("\n"),
  );
printWorst("The highest ratios", findRatio);
printWorst("The highest costs", ({ costs }) => Number(costs[1]) || 0);
const missed = measured.filter(isMissed).length;
const seconds = ((Date.now() - beganMs) / 1000).toFixed(0);
console.log(`\n${measured.length} rows in ${seconds} s; ${missed} failed or cost over ${MAX_RATIO} times as much`);
process.exitCode = missed > 0 || measured.length === 0 ? 1 : 0;
