/** What the storms have reached: the pairs of features that acted together, and the pauses, refusals and alarms. */

import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { PAUSE_REASONS } from "../../../controller/cluster/run/model/pause-reasons.ts";
import { PROBLEM_CODES } from "../../../controller/health/problems.ts";
import type { Witness } from "../judge/witness.ts";
import type { ProductModel } from "../products/model.ts";
import { ALWAYS_ON, FEATURES, type FeatureName } from "./features.ts";

export interface Reached {
  readonly pairs: Set<string>;
  readonly pauses: Set<string>;
  readonly refusals: Set<string>;
  readonly alarms: Set<string>;
  /** The verbs and flags that were typed. */
  readonly words: Set<string>;
}

const namePair = (a: string, b: string): string => [a, b].sort().join(" + ");

/** Of one storm. An episode lasts from a job on a site where everything runs until the next such job. */
export class Tracker {
  readonly reached: Reached = {
    pairs: new Set(),
    pauses: new Set(),
    refusals: new Set(),
    alarms: new Set(),
    words: new Set(),
  };
  readonly #active = new Set<FeatureName>();

  follow(witness: Witness): void {
    witness.onEvent.add((_log, _n, event) => event.type === "paused" && this.reached.pauses.add(event.rule));
    witness.onJobEvent.add((event) => event.type === "order-paused" && this.reached.pauses.add(event.rule));
  }

  beginEpisode(): void {
    this.#active.clear();
  }

  /** The feature has had an effect on the hosts, or on what Muster did. */
  noteActive(name: FeatureName): void {
    if (this.#active.has(name)) return;
    for (const other of this.#active) this.reached.pairs.add(namePair(name, other));
    this.#active.add(name);
  }

  noteScreen(line: string, screen: string): void {
    for (const word of line.split(" ")) this.reached.words.add(word);
    const refused = screen.split(/^REFUSED.*$/m).slice(1);
    for (const [, rule = ""] of refused.join("").matchAll(/^ {2}([a-z-]+) {2}/gm)) this.reached.refusals.add(rule);
  }

  noteAlarms(alarms: readonly { readonly reason?: string }[]): void {
    for (const { reason = "" } of alarms) this.reached.alarms.add(reason);
  }
}

/** Of a search. */
export class Coverage {
  readonly #models: readonly ProductModel[];
  readonly #storms: Reached[] = [];

  constructor(models: readonly ProductModel[]) {
    this.#models = models;
  }

  add(reached: Reached): void {
    this.#storms.push(reached);
  }

  /** By pair that some product allows: the number of storms in which both acted. The rarest comes first. */
  countPairs(): [pair: string, storms: number][] {
    const names = (Object.keys(FEATURES) as FeatureName[]).filter((name) => !ALWAYS_ON.includes(name));
    const canMeet = (...both: FeatureName[]): boolean =>
      this.#models.some((model) => both.every((name) => FEATURES[name].fits?.(model) ?? true));
    return names
      .flatMap((a, at) => names.slice(at + 1).flatMap((b) => (canMeet(a, b) ? namePair(a, b) : [])))
      .map((pair): [string, number] => [pair, this.#storms.filter(({ pairs }) => pairs.has(pair)).length])
      .sort((a, b) => a[1] - b[1]);
  }

  describe(): string[] {
    const listUnreached = (kind: keyof Reached, all: readonly string[]): string => {
      const missed = [...new Set(all)].filter((name) => !this.#storms.some((storm) => storm[kind].has(name)));
      return `${kind} never reached, ${missed.length} of ${new Set(all).size}: ${missed.sort().join(", ")}`;
    };
    const pairs = this.countPairs().map(([pair, storms]) => `${pair}: ${storms}`);
    const ofProducts = this.#models.flatMap(({ definition }) => Object.keys({ ...definition.rules }));
    return [
      `pairs that acted together, rarest first: ${pairs.join("; ")}`,
      listUnreached("pauses", Object.keys(PAUSE_REASONS)),
      listUnreached("refusals", [...listSharedRules(), ...ofProducts]),
      listUnreached("alarms", PROBLEM_CODES),
    ];
  }
}

/** The rules that the planner's source names. */
function listSharedRules(): string[] {
  const files = globSync(join(import.meta.dirname, "../../../controller/{plan,orders,windows}/**/*.ts"));
  return files.flatMap((file) =>
    [...readFileSync(file, "utf8").matchAll(/\brule: "([a-z-]+)"/g)].map(([, rule = ""]) => rule),
  );
}
