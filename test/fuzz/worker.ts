/**
 * The process in which the cases run, so that one that never ends, or fills the memory, can be told from outside. Arguments: part of the
 * targets' names, first and last seed, length of the texts. Prints each case before it begins, and what is wrong with it.
 */
import { writeSync } from "node:fs";
import { allTargets } from "./targets/all.ts";

/** Of this process, not of the clock: a case of a megabyte takes a tenth of a second. Only work that grows faster than its input takes this. */
const MAX_CPU_MS = 10_000;

const [name = "", first = "1", last = "1", length = "1000"] = process.argv.slice(2);
const say = (line: string) => writeSync(1, `${line.replaceAll("\n", " ").slice(0, 500)}\n`);

for (const [target, run] of Object.entries(allTargets).filter(([target]) => target.includes(name))) {
  for (let seed = Number(first); seed <= Number(last); seed += 1) {
    say(`case ${seed} ${target}`);
    const before = process.cpuUsage();
    try {
      await run(seed, Number(length));
    } catch (error) {
      say(`wrong: ${error instanceof Error ? error.stack : String(error)}`);
    }
    const { user, system } = process.cpuUsage(before);
    const ms = (user + system) / 1000;
    if (ms > MAX_CPU_MS) say(`wrong: it took ${Math.round(ms)} ms of CPU time`);
  }
}
say("done");
process.exit(0);
