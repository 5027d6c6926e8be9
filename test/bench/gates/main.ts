/**
 * npm run bench -- gates [--runs N]: the time from a condition becoming true to the start of the next command, on real daemons with an
 * HTTP probe. The commands record both times themselves.
 */
import { copyFile, readFile, rm } from "node:fs/promises";
import { loadavg } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { figures } from "../figures.ts";
import { machine } from "../report.ts";
import { runBench } from "../run-bench.ts";
import { isUp, leads, restart } from "../runs.ts";
import { even, hostNames } from "../shapes.ts";
import { setStage } from "../stage.ts";

const { values } = parseArgs({ options: { runs: { type: "string", default: "5" } } });
const runs = Math.max(1, Number.parseInt(values.runs, 10) || 1);

await runBench(async ({ say, log, signal }) => {
  const loadBefore = loadavg()[0] ?? 0;
  const hosts = hostNames(4);
  await using stage = await setStage({ hosts, agentsPerProcess: 1, log, signal });
  await leads(stage);
  const { cluster, nodes } = even("gates", hosts);
  await stage.apply(cluster, nodes);
  await isUp(stage, cluster);
  await copyFile(join(import.meta.dirname, "work.sh"), join(stage.files, "work.sh"));
  const record = join(stage.files, "log");
  const delays: number[] = [];
  for (let run = 1; run <= runs; run += 1) {
    say(`restart ${run} of ${runs}`);
    await restart(stage, cluster, 1, 0);
    delays.push(...readDelays(await readFile(record, "utf8")));
    await rm(record);
  }
  console.log(JSON.stringify({ machine: machine(loadBefore), conditionToCommandMs: figures(delays) }, null, 2));
});

function readDelays(record: string): number[] {
  if (!/^(command \d+\ntrue \d+\n)+$/.test(record)) throw new Error(`a command did not wait for its gate:\n${record}`);
  return [...record.matchAll(/true (\d+)\ncommand (\d+)/g)].map(([, held, began]) => Number(began) - Number(held));
}
