/** What a seed decides before a storm is played: the product, the features, and a list of steps. Each step draws its details from its own seed. */

import { type Dice, dice } from "../kernel/dice.ts";
import type { ProductModel } from "../products/model.ts";
import { ALWAYS_ON, FEATURES, type FeatureName } from "./features.ts";

export type Step =
  /** A person begins a change. */
  | { readonly kind: "job"; readonly seed: number }
  /** In the middle of the work, a fault strikes or a person types something else. */
  | { readonly kind: "disturbance"; readonly seed: number; readonly feature: FeatureName }
  /** The site is brought up, and a feature tells its story. */
  | { readonly kind: "episode"; readonly seed: number; readonly feature: FeatureName }
  /** `settle`: the work pauses or ends. `give-up`: it is aborted. `recover`: a person follows the advice. */
  | { readonly kind: "settle" | "give-up" | "recover"; readonly seed: number };

export interface Script {
  readonly seed: number;
  readonly model: ProductModel;
  readonly features: readonly FeatureName[];
  readonly steps: readonly Step[];
}

/** What a flag of the command line fixes. The seed decides the rest. */
export interface Preset {
  readonly on?: readonly FeatureName[];
  /** Features that are not named stay off. */
  readonly isExclusive?: boolean;
}

const FIRST_PRODUCTS = ["atscale", "ocient", "singlestore"];
const MAX_JOBS = 4;
/** For each job and feature. Any less, and the rarest pairs of features hardly meet. */
const DISTURBS_CHANCE = 0.4;
/** A job is drawn as often as so many episodes. */
const JOB_WEIGHT = 6;

export function drawScript(seed: number, models: readonly ProductModel[], preset: Preset = {}): Script {
  const draw = dice(seed);
  const { on = [], isExclusive = false } = preset;
  const fits = (model: ProductModel, name: FeatureName): boolean => FEATURES[name].fits?.(model) ?? true;
  const model = drawModel(
    draw.fork(),
    models.filter((one) => on.every((name) => fits(one, name))),
  );
  const drawn = (Object.keys(FEATURES) as FeatureName[]).filter(
    (name) => draw.chance(FEATURES[name].chance) && !isExclusive && fits(model, name),
  );
  const features = [...new Set([...ALWAYS_ON, ...on, ...drawn])];
  const listEpisodes = (names: readonly FeatureName[]) => names.filter((name) => FEATURES[name].hasEpisode?.(model));
  // Those of a preset are the most likely.
  const episodes = [...listEpisodes(features), ...listEpisodes([...on, ...on])];
  return { seed, model, features, steps: drawSteps(draw.fork(), features, episodes) };
}

/** More than half are the three products that have simulators of their own. Those with proxies come next. */
function drawModel(draw: Dice, models: readonly ProductModel[]): ProductModel {
  const first = models.filter(({ name }) => FIRST_PRODUCTS.includes(name));
  const proxied = models.filter((model) => FEATURES.proxies.fits?.(model));
  if (first.length > 0 && draw.chance(0.55)) return draw.pick(first);
  return draw.pick(proxied.length > 0 && draw.chance(0.55) ? proxied : models);
}

function drawSteps(draw: Dice, features: readonly FeatureName[], episodes: readonly FeatureName[]): Step[] {
  const steps: Step[] = [];
  const drawSeed = (): number => draw.below(1e9);
  const disturbing = features.filter((name) => FEATURES[name].disturbs);
  for (let jobs = draw.between(1, MAX_JOBS + 1); jobs > 0; jobs -= 1) {
    if (draw.chance(episodes.length / (episodes.length + JOB_WEIGHT))) {
      steps.push({ kind: "episode", seed: drawSeed(), feature: draw.pick(episodes) });
      continue;
    }
    steps.push({ kind: "job", seed: drawSeed() });
    const disturbed = [...disturbing, "steering" as const].filter(() => draw.chance(DISTURBS_CHANCE));
    const shuffled = disturbed.map((feature) => ({ kind: "disturbance", seed: drawSeed(), feature }) as const);
    steps.push(...shuffled.toSorted((a, b) => a.seed - b.seed));
    if (draw.chance(0.85)) steps.push({ kind: "settle", seed: drawSeed() });
    const ending = draw.pick(["give-up", "give-up", "recover", null] as const);
    if (ending && jobs > 1) steps.push({ kind: ending, seed: drawSeed() });
  }
  return steps;
}

/** Numbers for one part of a step or a site, which stay the same when another part is switched off. */
export const forkDice = (seed: number, name: string): Dice =>
  dice([...name].reduce((hash, letter) => Math.imul(hash, 31) + letter.charCodeAt(0), seed) >>> 0).fork();
