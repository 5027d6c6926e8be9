/** Plays a range of seeds, shrinks the first failures, and says what the search has covered. */

import { FUTILE } from "../advised-person.ts";
import { DELIBERATE_BUGS } from "../bugs/catalogue.ts";
import { ExcuseTally } from "../excuses/tally.ts";
import { loadProduct } from "../products/all.ts";
import type { ProductModel } from "../products/model.ts";
import { Coverage } from "./coverage.ts";
import { ALWAYS_ON } from "./features.ts";
import { type PlayedStorm, playStorm } from "./play-storm.ts";
import { recordStorm } from "./recording.ts";
import { drawScript, type Preset, type Script } from "./script.ts";
import { shrinkStorm } from "./shrink.ts";
import type { SiteOptions } from "./storm-site.ts";

export interface Search extends SiteOptions {
  readonly seeds: readonly [first: number, last: number];
  readonly models: readonly ProductModel[];
  readonly preset: Preset;
  /** The flags that repeat a seed of this search. */
  readonly flags: readonly string[];
  /** The folder in which each storm is recorded. */
  readonly record?: string;
  readonly print: (line: string) => void;
}

/** Shrinking plays a storm some dozens of times. */
const MAX_SHRUNK = 2;
/** Of the storms, so many may end in advice that is only futile. Those are listed, and are no violation. */
const FUTILE_BUDGET = 3 / 1_000;

/** Returns the number of violations, and of runs. With a deliberate bug it ends at the first violation. */
export async function searchStorms(search: Search): Promise<{ violations: number; runs: number }> {
  const { seeds, models, preset, print, flaws, tell, record } = search;
  const [tally, coverage] = [new ExcuseTally(), new Coverage(models)];
  const total = { violations: 0, runs: 0 };
  const futile: number[] = [];
  for (let seed = seeds[0]; seed <= seeds[1] && !(flaws && total.violations > 0); seed += 1) {
    const script = drawScript(seed, models, preset);
    const played = await (record
      ? recordStorm(script, record)
      : playStorm(script, { ...(flaws && { flaws }), ...(tell && { tell }) }));
    tally.addStorm(played);
    coverage.add(played.reached);
    total.runs += played.runs;
    if (played.faults.length === 0) continue;
    total.violations += 1;
    if (played.faults.every((fault) => FUTILE.test(fault))) futile.push(seed);
    const play = (one: Script) => playStorm(one, flaws && { flaws });
    const isShrunk = !tell && !record && total.violations <= MAX_SHRUNK;
    const [smallest, { story, faults }] = isShrunk ? await shrinkStorm(script, played, play) : [script, played];
    const features = smallest.features.filter((name) => !ALWAYS_ON.includes(name));
    print(`seed ${seed} (${played.product}), with ${features.join(", ") || "no feature"}:`);
    for (const line of [...story, faults[0] ?? ""]) print(line);
    print(`  to see it again: npm run -s simulate -- ${[`--seed ${seed}`, ...search.flags].join(" ")} --trace`);
  }
  const excesses = tally.describeExcesses();
  for (const line of [...coverage.describe(), ...tally.describeUses(), ...excesses]) print(line);
  const budget = flaws ? 0 : Math.floor((seeds[1] - seeds[0] + 1) * FUTILE_BUDGET);
  print(`Harm or a false green: ${total.violations - futile.length}`);
  print(
    `Futile advice: ${futile.length}, with a budget of ${budget}${futile.length > 0 ? `; seeds ${futile.join(", ")}` : ""}`,
  );
  return { ...total, violations: total.violations + excesses.length - (futile.length <= budget ? futile.length : 0) };
}

/** The first storm, up to this seed, that fails with the deliberate bug and passes without it. */
export async function catchBug(name: string, lastSeed: number, firstSeed = 1): Promise<PlayedStorm | null> {
  const bug = DELIBERATE_BUGS.get(name);
  if (!bug) throw new TypeError(`no bug ${name}`);
  const models = [await loadProduct(bug.product)];
  for (let seed = firstSeed; seed <= lastSeed; seed += 1) {
    const script = drawScript(seed, models, { on: bug.features, isExclusive: true });
    const played = await playStorm(script, { flaws: bug.flaws });
    if (bug.shows.test(played.faults[0] ?? "") && (await playStorm(script)).faults.length === 0) return played;
  }
  return null;
}
