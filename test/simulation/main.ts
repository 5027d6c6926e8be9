/**
 * npm run -s simulate -- [--product P | --definition FILE] [--cluster FILE] [--PRESET ...] [--with FEATURE,... | --only FEATURE,...]
 *   --seeds A..B [--record FOLDER] | --seed N --trace | --bugs | --bug NAME [--seeds A..B] | --excuses | --pace
 */

import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { loadCluster } from "../../shared/cluster/load-cluster.ts";
import { loadDefinition } from "../../shared/definition/load-definition.ts";
import { MusterError } from "../../shared/errors.ts";
import { DELIBERATE_BUGS } from "./bugs/catalogue.ts";
import { EXCUSES } from "./excuses/catalogue.ts";
import { paceOf } from "./pace.ts";
import { allProducts, loadProduct, PRODUCTS } from "./products/all.ts";
import { modelDefinition } from "./products/any-product.ts";
import { loadBundled, type ProductModel } from "./products/model.ts";
import { FEATURES, type FeatureName, PRESETS, WEATHER } from "./storm/features.ts";
import type { Preset } from "./storm/script.ts";
import { searchStorms } from "./storm/search.ts";

const BAD_USAGE = 2;
const PACE_RUNS = 200;
const FLAG = { type: "boolean", default: false } as const;
const TEXT = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    ...{ seeds: TEXT, seed: TEXT, product: TEXT, definition: TEXT, cluster: TEXT, with: TEXT, only: TEXT, bug: TEXT },
    ...{ bugs: FLAG, excuses: FLAG, pace: FLAG, trace: FLAG, record: TEXT },
    ...Object.fromEntries(Object.keys(PRESETS).map((name) => [name, FLAG])),
  },
});
const bug = DELIBERATE_BUGS.get(values.bug ?? "");
process.exitCode = await main().catch((error: unknown) => {
  if (!(error instanceof MusterError)) throw error;
  console.error(error.message);
  return BAD_USAGE;
});

async function main(): Promise<number> {
  if (values.excuses) return listExcuses();
  if (values.bugs) {
    for (const name of DELIBERATE_BUGS.keys()) print(name);
    return 0;
  }
  const range = rangeOf(values.seed ?? values.seeds ?? "1..100");
  const named = range === null || (values.bug !== undefined && !bug) ? [] : await selectProducts();
  if (named.length === 0 || range === null) {
    console.error(
      `Bad usage. Products: ${PRODUCTS.join(", ")}, or --definition FILE [--cluster FILE]. Bugs: --bugs lists them. Seeds: --seeds 1..100, or --seed 7 --trace.`,
    );
    return BAD_USAGE;
  }
  if (values.pace) return await pace(named);
  return await runStorms(named, range);
}

/** A deliberate bug has the features that show it, and a user's definition those that need nothing of it. */
function choosePreset(): Required<Preset> {
  const ofFlags = Object.entries(PRESETS).flatMap(([flag, features]) => (Reflect.get(values, flag) ? features : []));
  const named = [...ofFlags, ...((values.only ?? values.with)?.split(",").filter(Boolean) ?? [])] as FeatureName[];
  const usual = bug?.features ?? (values.definition ? WEATHER : undefined);
  if (named.length === 0 && usual) return { on: usual, isExclusive: true };
  return { on: named, isExclusive: values.only !== undefined };
}

async function runStorms(models: readonly ProductModel[], seeds: readonly [number, number]): Promise<number> {
  const beganMs = performance.now();
  const preset = choosePreset();
  const canMeet = models.some((model) =>
    preset.on.every((name) => name in FEATURES && (FEATURES[name].fits?.(model) ?? true)),
  );
  if (!canMeet) {
    console.error(`No product has these features together. Features: ${Object.keys(FEATURES).join(", ")}.`);
    return BAD_USAGE;
  }
  const flags = Object.entries(values).flatMap(([name, value]) => {
    if (!value || ["seed", "seeds", "trace", "record"].includes(name)) return [];
    return value === true ? `--${name}` : `--${name} ${value}`;
  });
  const { violations, runs } = await searchStorms({
    ...{ seeds, models, print, preset, flags },
    ...(bug && { flaws: bug.flaws }),
    ...(values.trace && { tell: print }),
    ...(values.record && { record: locate(values.record) }),
  });
  const seconds = ((performance.now() - beganMs) / 1000).toFixed(1);
  console.log(`${seeds[1] - seeds[0] + 1} seeds, ${violations} violations, ${runs} runs, ${seconds} s`);
  return violations > 0 ? 1 : 0;
}

function listExcuses(): number {
  for (const [name, { reason, ceiling }] of Object.entries(EXCUSES))
    print(`${name} (ceiling ${(ceiling * 100).toFixed(1)}%): ${reason}`);
  return 0;
}

/** None for an unknown name. */
async function selectProducts(): Promise<ProductModel[]> {
  const { definition, cluster, product = definition ? undefined : bug?.product } = values;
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

/** npm has changed the directory. */
function locate(path: string): string {
  return resolve(process.env.INIT_CWD ?? "", path);
}

function print(line: string): void {
  console.log(line);
}

/** `7` or `1..100`. */
function rangeOf(text: string): readonly [number, number] | null {
  const match = /^(\d{1,9})(?:\.\.(\d{1,9}))?$/.exec(text);
  if (!match) return null;
  const first = Number(match[1]);
  const last = Number(match[2] ?? match[1]);
  return last >= first ? [first, last] : null;
}
