/**
 * npm run bench -- outage: Muster, a script and a playbook take turns to restart and roll the lab's databases under constant writes.
 * With --blackout, Muster alone brings them back after a loss of all power.
 * Exits with 1 if a write was lost, or if a contender did not finish on a healthy cluster. Asserts nothing about times.
 */
import { appendFileSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Argument, Command, Option } from "commander";
import type { Site } from "../../lab/autostart/site.ts";
import { listSites } from "../../lab/autostart/sites.ts";
import { etcd } from "../../lab/etcd/database.ts";
import { galera } from "../../lab/galera/database.ts";
import { galeraBehindHaproxy } from "../../lab/galera-proxy/database.ts";
import { REPOSITORY } from "../../lab/hosts.ts";
import { labPossible } from "../../lab/lab.ts";
import { mongodb } from "../../lab/mongodb/database.ts";
import { mysql } from "../../lab/mysql/database.ts";
import { patroni } from "../../lab/patroni/database.ts";
import { patroniBehindProxies } from "../../lab/patroni-proxy/database.ts";
import { rabbitmq } from "../../lab/rabbitmq/database.ts";
import { redis } from "../../lab/redis/database.ts";
import { type DatabaseOf, getLabName } from "../../lab/three-nodes/database.ts";
import { DEFAULT_VARIANT } from "../../lab/variant.ts";
import { type Bench, runBench } from "../run-bench.ts";
import { formatRest, measureRest, RESTING_LABS, type RestSample } from "./at-rest.ts";
import { takeBlackoutSample } from "./blackout.ts";
import { CONTENDERS, installContenders } from "./contenders.ts";
import { getLab, openLab } from "./open-lab.ts";
import { formatOwnTimes, measureOwnTime, type OwnTime } from "./own-time.ts";
import { parseCount } from "./parse-count.ts";
import { dirtyBuffers, enlargeBuffers } from "./patroni/dirty-buffers.ts";
import { formatSamples, type Sample } from "./samples.ts";
import { takeSample } from "./take-sample.ts";

interface Product {
  readonly of: DatabaseOf;
  /** The period of the database's own timer. The rounds begin at evenly spread points of it. */
  readonly cycleMs?: number;
}

/** Each has a folder here with its script and its playbook. */
const PRODUCTS: Readonly<Record<string, Product>> = {
  patroni: { of: patroni, cycleMs: 10_000 },
  galera: { of: galera },
  mysql: { of: mysql },
  redis: { of: redis },
  mongodb: { of: mongodb },
  rabbitmq: { of: rabbitmq },
  etcd: { of: etcd },
};

/** With --proxy. */
const PROXIED: Readonly<Record<string, Product>> = {
  patroni: { of: patroniBehindProxies, cycleMs: 10_000 },
  galera: { of: galeraBehindHaproxy },
};

/** Without a script to compare with: only Muster's own time is measured. */
const SIMULATED = ["atscale", "ocient", "singlestore"];

const SITES: Readonly<Record<string, Site>> = listSites(DEFAULT_VARIANT);

const createFilter = (flag: string, all: string[]) => new Option(`${flag} <names...>`).choices(all).default(all, "all");
const command = new Command("npm run bench -- outage")
  .description("Needs what the lab needs (docs/internals/testing.md). Uses the cluster that is up, or boots its own.")
  .addArgument(
    new Argument("[products...]").choices([...new Set([...Object.keys({ ...PRODUCTS, ...SITES }), ...SIMULATED])]),
  )
  .addOption(createFilter("--verbs", ["restart", "roll"]))
  .addOption(createFilter("--by", Object.keys(CONTENDERS)))
  .option("--blackout", "instead: from the last agent's start to the first write, with autostart")
  .option("--own-time", "instead: Muster's own time for each step of a restart of AtScale, Ocient or SingleStore")
  .option(
    "--rest",
    "instead: the agents' cost at rest on Patroni or AtScale, and how soon they notice a killed process",
  )
  .option("--proxy", "the client writes through HAProxy, and PgBouncer for Patroni")
  .option("--dirty <gb>", "Patroni's leader has so many GB of dirty buffers before each sample", parseCount, 0)
  .option("--rounds <n>", "with all members up", parseCount, 5)
  .option("--down-rounds <n>", "with one member down (default: as --rounds; none with --proxy or --dirty)", parseCount)
  .option("--report <files...>", "measure nothing; print the table of saved samples")
  .parse();
const options = command.opts<{
  verbs: string[];
  by: string[];
  blackout?: boolean;
  ownTime?: boolean;
  rest?: boolean;
  proxy?: boolean;
  dirty: number;
  rounds: number;
  downRounds?: number;
  report?: string[];
}>();

if (options.report) printReport(options.report);
else
  await runBench(async (bench) => {
    const lab = labPossible();
    if (!lab.possible) command.error(`This machine cannot boot hosts: ${lab.why}`);
    const products = options.proxy ? PROXIED : PRODUCTS;
    const known = listMeasurable();
    const other = command.args.find((name) => !known.includes(name));
    if (other) command.error(`With these flags ${other} is not measured. One of: ${known.join(", ")}`);
    const file = join(REPOSITORY, ".tools/outage", `${new Date().toISOString()}.jsonl`);
    mkdirSync(dirname(file), { recursive: true });
    appendFileSync(file, "");
    bench.say(`each sample is saved to ${file}`);
    for (const name of command.args.length > 0 ? command.args : known) {
      const [site, product] = [SITES[name], products[name]];
      if (options.ownTime) await measureOwnTimes(name, file, bench);
      else if (options.rest) await measureAtRest(name, file, bench);
      else if (options.blackout && site) await measureBlackouts(name, site, file, bench);
      else if (product) await measureProduct(product, file, bench);
    }
    printReport([file]);
  });

function listMeasurable(): string[] {
  if (options.ownTime) return SIMULATED;
  if (options.dirty > 0) return ["patroni"];
  if (options.rest || options.blackout) return Object.keys(options.rest ? RESTING_LABS : SITES);
  return Object.keys(options.proxy ? PROXIED : PRODUCTS);
}

async function measureProduct({ of, cycleMs = 0 }: Product, file: string, { say, signal }: Bench): Promise<void> {
  const database = of(DEFAULT_VARIANT);
  await using hosts = await openLab(getLabName(database));
  await installContenders(hosts, database);
  say(await database.readVersion(hosts));
  await using _buffers = options.dirty > 0 ? await enlargeBuffers(hosts, database, options.dirty) : null;
  const prepare = options.dirty > 0 ? () => dirtyBuffers(hosts, options.dirty).then(say) : undefined;
  for (const down of [false, true]) {
    const rounds = down ? (options.downRounds ?? (options.proxy || prepare ? 0 : options.rounds)) : options.rounds;
    for (let round = 0; round < rounds; round += 1) {
      const first = round % options.by.length;
      const turns = [...options.by.slice(first), ...options.by.slice(0, first)];
      for (const turn of options.verbs.flatMap((verb) => turns.map((contender) => ({ verb, contender })))) {
        const trial = { product: database.product, down, ...turn };
        const sample = await takeSample(hosts, database, trial, (cycleMs * round) / rounds, prepare);
        signal.throwIfAborted();
        appendFileSync(file, `${JSON.stringify(sample)}\n`);
        const title = `round ${round + 1}${down ? ", one down" : ""}, ${turn.verb} by ${turn.contender}`;
        say(
          `${title}: ${sample.outcome} in ${sample.totalMs} ms, write gap ${sample.gapMs} ms, ${sample.failed} failed`,
        );
      }
    }
  }
}

async function measureBlackouts(product: string, site: Site, file: string, { say, signal }: Bench): Promise<void> {
  await using hosts = await openLab(site.lab);
  for (let round = 1; round <= options.rounds; round += 1) {
    const sample = await takeBlackoutSample(hosts, product, site);
    signal.throwIfAborted();
    appendFileSync(file, `${JSON.stringify(sample)}\n`);
    say(`${product}, round ${round}: first write after ${sample.gapMs} ms, every node up after ${sample.totalMs} ms`);
  }
}

async function measureOwnTimes(product: string, file: string, { say, signal }: Bench): Promise<void> {
  await using hosts = await openLab(product);
  for (let round = 1; round <= options.rounds; round += 1) {
    const sample = await measureOwnTime(hosts, product, getLab(product));
    signal.throwIfAborted();
    appendFileSync(file, `${JSON.stringify(sample)}\n`);
    say(`${product}, round ${round}: ${sample.musterMs} of ${sample.totalMs} ms, in ${sample.steps} steps`);
  }
}

async function measureAtRest(product: string, file: string, { signal }: Bench): Promise<void> {
  await using hosts = await openLab(product);
  for await (const sample of measureRest(hosts, product, getLab(product).admin, options.rounds)) {
    signal.throwIfAborted();
    appendFileSync(file, `${JSON.stringify(sample)}\n`);
  }
}

function printReport(files: readonly string[]): void {
  const lines = files.flatMap((file) => readFileSync(file, "utf8").split("\n").filter(Boolean));
  const all = lines.map((line): Sample | OwnTime | RestSample => JSON.parse(line));
  const [samples, own] = [all.filter((one) => "verb" in one), all.filter((one) => "steps" in one)];
  const rest = all.filter((one) => "resting" in one);
  const tables = [formatSamples(samples), own.length > 0 && formatOwnTimes(own), rest.length > 0 && formatRest(rest)];
  console.log(tables.filter(Boolean).join("\n\n"));
  if (samples.some(({ lost, down, outcome }) => lost > 0 || (!down && outcome !== "done"))) process.exitCode = 1;
}
