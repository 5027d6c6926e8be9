/** Keeps the answers of a run's site checks current for as long as its decisions ask for them. */

import type { Clock } from "../../../shared/clock.ts";
import type { Effect, TimedSiteAnswer } from "../../cluster/run/base/decision.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import type { AskSite } from "./ask-site.ts";
import { connectSiteChecks } from "./ask-site.ts";

/** The least real time between two calls of one check. */
const AGAIN_MS = 3_000;

interface SiteCheckDependencies {
  readonly askSite?: AskSite | undefined;
  readonly clock: Clock;
  readonly speed: number;
}

export class SiteCheckCalls {
  readonly answers = new Map<string, TimedSiteAnswer>();
  readonly #pending = new Set<string>();
  readonly #dependencies: SiteCheckDependencies;
  readonly #onAnswer: () => void;

  constructor(dependencies: SiteCheckDependencies, onAnswer: () => void) {
    this.#dependencies = dependencies;
    this.#onAnswer = onAnswer;
  }

  request({ cluster, watermark }: Run, effects: readonly Effect[]): void {
    const { askSite = connectSiteChecks({}), clock, speed } = this.#dependencies;
    for (const { check } of effects.filter((effect) => effect.do === "ask-site")) {
      const last = this.answers.get(check);
      if (this.#pending.has(check) || (last?.watermark === watermark && clock.now() - last.atMs < AGAIN_MS * speed))
        continue;
      this.#pending.add(check);
      void askSite(check, cluster.name).then((answer) => {
        this.#pending.delete(check);
        this.answers.set(check, { ...answer, watermark, atMs: clock.now() });
        this.#onAnswer();
      });
    }
  }
}
