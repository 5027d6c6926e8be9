/**
 * npm run bench -- patch-night: Muster and two playbooks take turns to install real updates on the lab's AtScale and Patroni.
 * Exits with 1 if a contender fails, loses a write or leaves a host unpatched. Asserts nothing about times.
 */
import { appendFileSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Argument, Command, Option } from "commander";
import { type Hosts, REPOSITORY } from "../../lab/hosts.ts";
import { labPossible } from "../../lab/lab.ts";
import { openLab } from "../outage/open-lab.ts";
import { parseCount } from "../outage/parse-count.ts";
import { type Bench, runBench } from "../run-bench.ts";
import { measureNight, prepareHosts, resetSite } from "./measure-night.ts";
import { MBIT_PER_SECOND, openMirror } from "./mirror.ts";
import { CONTENDERS, type Conditions, type Contender, formatNights, type Night } from "./nights.ts";
import { ATSCALE, PATRONI, type Site } from "./sites.ts";

interface Case {
  readonly name: string;
  readonly site: Site;
  readonly reboots: boolean;
}

const CASES: readonly Case[] = [
  { name: "atscale", site: ATSCALE, reboots: true },
  { name: "patroni", site: PATRONI, reboots: true },
  { name: "patroni-no-reboot", site: PATRONI, reboots: false },
];
/** AtScale's vendor prescribes it, and Muster always waits for it. */
const UPTIME_SECONDS = 60;

const everyone = Object.keys(CONTENDERS);
const command = new Command("npm run bench -- patch-night")
  .description("Needs what the lab needs (docs/internals/testing.md). Uses the cluster that is up, or boots its own.")
  .addArgument(new Argument("[cases...]").choices(CASES.map(({ name }) => name)))
  .addOption(new Option("--by <names...>", "parallel is only for AtScale").choices(everyone).default(everyone, "all"))
  .option("--megabytes <n>", `of updates for each host, at ${MBIT_PER_SECOND} Mbit/s for each`, parseCount, 250)
  .option("--reboot-seconds <n>", "how long a host takes to boot", parseCount, 60)
  .option(
    "--uptime-seconds <n>",
    "for a quick trial without Muster: the wait after each phase of AtScale's start",
    parseCount,
    UPTIME_SECONDS,
  )
  .option("--rounds <n>", "of each contender", parseCount, 1)
  .option("--report <files...>", "measure nothing; print the tables of saved nights")
  .parse();
const options = command.opts<Conditions & { by: Contender[]; rounds: number; report?: string[] }>();

if (options.report) printReport(options.report);
else await runBench(measureAll);

async function measureAll(bench: Bench): Promise<void> {
  if (options.uptimeSeconds !== UPTIME_SECONDS && options.by.some((name) => name === "muster" || name === "parallel"))
    command.error(`Muster always waits for ${UPTIME_SECONDS} s of uptime. Add: --by floor usual best`);
  const lab = labPossible();
  if (!lab.possible) command.error(`This machine cannot boot hosts: ${lab.why}`);
  const file = join(REPOSITORY, ".tools/patch-night", `${new Date().toISOString()}.jsonl`);
  mkdirSync(dirname(file), { recursive: true });
  appendFileSync(file, "");
  bench.say(`each night is saved to ${file}`);
  const chosen = CASES.filter(({ name }) => command.args.length === 0 || command.args.includes(name));
  try {
    for (const [site, cases] of Map.groupBy(chosen, ({ site }) => site)) {
      await using hosts = await openLab(site.product);
      await using _prepared = await prepareHosts(hosts, site, options.rebootSeconds);
      for (const one of cases) await measureCase(hosts, one, file, bench);
    }
  } finally {
    printReport([file]);
  }
}

async function measureCase(
  hosts: Hosts,
  { name, site, reboots }: Case,
  file: string,
  { say, signal }: Bench,
): Promise<void> {
  const { megabytes, uptimeSeconds } = options;
  const conditions = { megabytes, uptimeSeconds, rebootSeconds: reboots ? options.rebootSeconds : 0 };
  await using mirror = await openMirror(hosts.gateway, megabytes, conditions.rebootSeconds > 0);
  for (let round = 1; round <= options.rounds; round += 1)
    for (const contender of options.by.filter((one) => site.hasOutage || one !== "parallel")) {
      await resetSite(hosts, site, mirror);
      signal.throwIfAborted();
      const night = await measureNight(hosts, site, mirror, contender, conditions);
      appendFileSync(file, `${JSON.stringify(night)}\n`);
      say(`${name}, round ${round}, ${contender}: a node was down for ${night.downMs} of ${night.totalMs} ms`);
    }
}

function printReport(files: readonly string[]): void {
  const lines = files.flatMap((file) => readFileSync(file, "utf8").split("\n").filter(Boolean));
  console.log(formatNights(lines.map((line): Night => JSON.parse(line))));
}
