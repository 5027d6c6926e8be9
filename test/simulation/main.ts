/**
 * npm run -s simulate -- [--nights | --power | --product P | --definition FILE] [--reboots | --proxies | --rollouts | --tasks] [--cluster FILE]
 *   [--mixed [--with FEATURE,... | --only FEATURE,...]]
 *   --seeds A..B [--upgrades] [--manual | --step] | --seed N --trace | --bugs | --bug NAME [--seeds A..B] | --excuses | --pace
 */

import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { canDrain } from "../../controller/plan/drain/roll-halves.ts";
import { loadCluster } from "../../shared/cluster/load-cluster.ts";
import { loadDefinition } from "../../shared/definition/load-definition.ts";
import { MusterError } from "../../shared/errors.ts";
import { attendedBugs, bugs, nightBugs } from "./bugs/bugs.ts";
import type { Flaws } from "./bugs/flaws.ts";
import { powerBugs } from "./bugs/power-bugs.ts";
import { proxyBugs } from "./bugs/proxy-bugs.ts";
import { rebootBugs } from "./bugs/reboot-bugs.ts";
import { rolloutBugs } from "./bugs/rollout-bugs.ts";
import { EXCUSES } from "./excuses/catalogue.ts";
import { ExcuseTally } from "./excuses/tally.ts";
import { simulateNight } from "./nights/simulate-night.ts";
import { paceOf } from "./pace.ts";
import { simulatePower } from "./power/simulate-power.ts";
import { allProducts, loadProduct, PRODUCTS } from "./products/all.ts";
import { modelDefinition } from "./products/any-product.ts";
import { loadBundled, type ProductModel } from "./products/model.ts";
import { PROXIED_PRODUCTS, simulateProxies } from "./proxies/simulate-proxies.ts";
import { simulateReboots } from "./reboots/simulate-reboots.ts";
import { simulateRollouts } from "./rollouts/simulate-rollouts.ts";
import { simulateTasks } from "./rollouts/simulate-tasks.ts";
import { type Simulated, type SimulateOptions, simulate } from "./simulate.ts";
import { FEATURES, type FeatureName } from "./storm/features.ts";
import { searchStorms } from "./storm/search.ts";

const BAD_USAGE = 2;
const PACE_RUNS = 200;
/** This many failing seeds are reported line by line; for the others only the command to reproduce them. */
const MOST_TRACES = 3;
const { values } = parseArgs({
  options: {
    seeds: { type: "string" },
    seed: { type: "string" },
    product: { type: "string" },
    definition: { type: "string" },
    cluster: { type: "string" },
    mixed: { type: "boolean", default: false },
    with: { type: "string" },
    only: { type: "string" },
    manual: { type: "boolean", default: false },
    step: { type: "boolean", default: false },
    bug: { type: "string" },
    bugs: { type: "boolean", default: false },
    excuses: { type: "boolean", default: false },
    nights: { type: "boolean", default: false },
    power: { type: "boolean", default: false },
    reboots: { type: "boolean", default: false },
    proxies: { type: "boolean", default: false },
    tasks: { type: "boolean", default: false },
    rollouts: { type: "boolean", default: false },
    pace: { type: "boolean", default: false },
    trace: { type: "boolean", default: false },
    upgrades: { type: "boolean", default: false },
  },
});
process.exitCode = await main().catch((error: unknown) => {
  if (!(error instanceof MusterError)) throw error;
  console.error(error.message);
  return BAD_USAGE;
});

async function main(): Promise<number> {
  if (values.excuses) return listExcuses();
  if (values.bugs) {
    for (const name of Object.keys({
      ...bugs,
      ...attendedBugs,
      ...nightBugs,
      ...powerBugs,
      ...rebootBugs,
      ...proxyBugs,
      ...rolloutBugs,
    }))
      console.log(name);
    return 0;
  }
  const range = rangeOf(values.seed ?? values.seeds ?? "1..100");
  const flaws =
    values.bug === undefined
      ? undefined
      : { ...bugs, ...attendedBugs, ...nightBugs, ...powerBugs, ...rebootBugs, ...proxyBugs, ...rolloutBugs }[
          values.bug
        ];
  const named = range === null || (values.bug !== undefined && !flaws) ? [] : await selectProducts();
  if (named.length === 0 || range === null) {
    console.error(
      `Bad usage. Products: ${PRODUCTS.join(", ")}, or --definition FILE [--cluster FILE]. Bugs: --bugs lists them. Seeds: --seeds 1..100, or --seed 7 --trace.`,
    );
    return BAD_USAGE;
  }
  if (values.pace) return await pace(named);
  return await (values.mixed ? runMixedStorms : runStorms)(named, range, flaws);
}

async function runMixedStorms(
  models: readonly ProductModel[],
  seeds: readonly [number, number],
  flaws: Flaws | undefined,
): Promise<number> {
  const beganMs = performance.now();
  const on = (values.only ?? values.with ?? "").split(",").filter(Boolean) as FeatureName[];
  const canMeet = models.some((model) =>
    on.every((name) => name in FEATURES && (FEATURES[name].fits?.(model) ?? true)),
  );
  if (!canMeet) {
    console.error(`No product has these features together. Features: ${Object.keys(FEATURES).join(", ")}.`);
    return BAD_USAGE;
  }
  const given = (["product", "with", "only", "bug"] as const).flatMap((name) =>
    values[name] === undefined ? [] : `--${name} ${values[name]}`,
  );
  const { violations, runs } = await searchStorms({
    ...{ seeds, models, print, preset: { on, isExclusive: values.only !== undefined }, flags: ["--mixed", ...given] },
    ...(flaws && { flaws }),
    ...(values.trace && { tell: print }),
  });
  const seconds = ((performance.now() - beganMs) / 1000).toFixed(1);
  console.log(`${seeds[1] - seeds[0] + 1} seeds, ${violations} violations, ${runs} runs, ${seconds} s`);
  return violations > 0 ? 1 : 0;
}

async function runStorms(
  named: readonly ProductModel[],
  range: readonly [number, number],
  flaws: Flaws | undefined,
): Promise<number> {
  if (values.power || (values.bug ?? "") in powerBugs) return await run([simulatePower], range, flaws);
  if (values.nights || (values.bug ?? "") in nightBugs) return await run([simulateNight], range, flaws);
  if (values.rollouts || values.tasks || (values.bug ?? "") in rolloutBugs)
    return await run(listRolloutStorms(named), range, flaws);
  const isProxied = values.proxies || (values.bug ?? "") in proxyBugs;
  const storm = isProxied
    ? simulateProxies
    : values.reboots || (values.bug ?? "") in rebootBugs
      ? simulateReboots
      : simulate;
  return await run(
    named
      .filter(({ name }) => !isProxied || values.product || PROXIED_PRODUCTS.includes(name))
      .map((product) => (seed, options) => storm(seed, product, options)),
    range,
    flaws,
  );
}

function listRolloutStorms(products: readonly ProductModel[]) {
  return products
    .filter(({ definition }) => canDrain(definition))
    .map(
      (product) => (seed: number, options: SimulateOptions) =>
        (values.tasks ? simulateTasks : simulateRollouts)(seed, product, options),
    );
}

function listExcuses(): number {
  for (const [name, { reason, ceiling }] of Object.entries(EXCUSES))
    print(`${name} (ceiling ${(ceiling * 100).toFixed(1)}%): ${reason}`);
  return 0;
}

/** None for an unknown name. */
async function selectProducts(): Promise<ProductModel[]> {
  // npm has changed the directory.
  const locate = (file: string) => resolve(process.env.INIT_CWD ?? "", file);
  const { product, definition, cluster } = values;
  if (product !== undefined && (definition !== undefined || !PRODUCTS.includes(product))) return [];
  if (definition === undefined && cluster === undefined)
    return product === undefined ? await allProducts() : [await loadProduct(product)];
  const written =
    definition === undefined
      ? (product === undefined ? PRODUCTS : [product]).map(loadBundled)
      : [loadDefinition(locate(definition))];
  if (cluster === undefined) return written.map((one) => modelDefinition(one));
  const read = loadCluster(locate(cluster), new Map(written.map((one) => [one.product, one])));
  return written.filter((one) => one.product === read.cluster.product).map((one) => modelDefinition(one, read.text));
}

async function pace(products: readonly ProductModel[]): Promise<number> {
  for (const product of products) {
    const { runs, seconds, aSecond } = await paceOf(product, PACE_RUNS);
    const { verb, hosts } = product.measured;
    const what = `${product.name}: ${runs} times a whole ${verb} of ${Object.keys(hosts).length} nodes`;
    console.log(`${what} in ${seconds.toFixed(1)} s, ${aSecond.toFixed(0)} a second on one core`);
  }
  return 0;
}

async function run(
  storms: readonly ((seed: number, options: SimulateOptions) => Promise<Simulated>)[],
  [first, last]: readonly [number, number],
  flaws: Flaws | undefined,
): Promise<number> {
  const beganMs = performance.now();
  const quiet: SimulateOptions = {
    mode: values.manual ? "manual" : values.step ? "step" : "drawn",
    upgrades: values.upgrades,
    autostart: values.reboots,
    ...(flaws ? { flaws } : {}),
  };
  const options = values.trace ? { ...quiet, tell: print } : quiet;
  const tally = new ExcuseTally();
  let violations = 0;
  let [runs, done, commands, failedTrials] = [0, 0, 0, 0];
  for (let seed = first; seed <= last; seed += 1) {
    for (const storm of storms) {
      const one = await storm(seed, options);
      tally.addStorm(one);
      runs += one.runs;
      failedTrials += Number(one.hasFailedTrial ?? false);
      done += one.done;
      commands += one.commands;
      if (one.faults.length === 0) continue;
      violations += 1;
      if (!values.trace && violations <= MOST_TRACES) await storm(seed, { ...quiet, tell: print });
      sayFailed(one);
      if (!flaws || values.trace) continue;
      console.log(`caught ${values.bug} with seed ${seed}`);
      return 1;
    }
  }
  const excesses = tally.describeExcesses();
  for (const line of [...tally.describeUses(), ...excesses]) print(line);
  violations += excesses.length;
  const seconds = ((performance.now() - beganMs) / 1000).toFixed(1);
  console.error(
    `${done} runs ended done; hosts started ${commands} commands; ${failedTrials} storms had a failed trial`,
  );
  console.log(`${last - first + 1} seeds, ${violations} violations, ${runs} runs, ${seconds} s`);
  return violations > 0 ? 1 : 0;
}

function print(line: string): void {
  console.log(line);
}

function sayFailed({ seed, product, faults }: Simulated): void {
  console.log(`seed ${seed} (${product}): ${faults[0]}`);
  const given = [
    values.definition
      ? `--definition ${values.definition}`
      : ({ "patch nights": "--nights", "power cuts": "--power" }[product] ?? `--product ${product}`),
    ...(values.reboots ? ["--reboots"] : []),
    ...(values.proxies ? ["--proxies"] : []),
    ...(values.tasks ? ["--tasks"] : []),
    ...(values.rollouts ? ["--rollouts"] : []),
    ...(values.cluster ? [`--cluster ${values.cluster}`] : []),
    ...(values.bug ? [`--bug ${values.bug}`] : []),
    ...(values.upgrades ? ["--upgrades"] : []),
    ...(values.manual ? ["--manual"] : []),
    ...(values.step ? ["--step"] : []),
  ];
  console.log(`  to see it again: npm run -s simulate -- ${[`--seed ${seed}`, ...given].join(" ")} --trace`);
}

/** `7` or `1..100`. */
function rangeOf(text: string): readonly [number, number] | null {
  const match = /^(\d{1,9})(?:\.\.(\d{1,9}))?$/.exec(text);
  if (!match) return null;
  const first = Number(match[1]);
  const last = Number(match[2] ?? match[1]);
  return last >= first ? [first, last] : null;
}
