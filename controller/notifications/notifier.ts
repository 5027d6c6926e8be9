/**
 * Tells receivers what people want to know without looking. Each notice is sent at least once: the journal holds what a receiver has
 * acknowledged, so the next leader sends the rest.
 * It must never hold up a run: it only reads its state, and waits for nobody but the receivers.
 */

import type { Clock } from "../../shared/clock.ts";
import type { NotificationsConfig } from "../../shared/config/notifications.ts";
import type { Logger } from "../../shared/log.ts";
import { adviseOn } from "../api/messages/next-steps.ts";
import { attentionNow } from "../api/messages/status-message.ts";
import type { OrchestratorApi } from "../orchestrator/orchestrator-api.ts";
import type { RunResults } from "../store/run-results.ts";
import { guardSource } from "./guard-source.ts";
import type { Notice } from "./notice.ts";
import {
  approvalNotices,
  autostartNotices,
  ClusterNotices,
  finishedNotices,
  finishedPatchNotices,
  LASTS_MS,
  pausedNotices,
  TOLD_WITHIN_MS,
  upsNotices,
} from "./notices.ts";
import { Receiver } from "./receiver.ts";

/** As often as agents at rest report. */
const CLUSTERS_EVERY_MS = 30_000;
/** A new leader has to check every node first. Until then, a problem that is missing may only not have been seen yet. */
const SETTLED_AFTER_MS = 2 * LASTS_MS;

interface NotifierDependencies {
  readonly orchestrator: OrchestratorApi;
  readonly config: NotificationsConfig;
  /** Where people open the web console, without a slash at its end. */
  readonly console: string;
  /** Real time, also in a rehearsal. */
  readonly clock: Clock;
  readonly log: Logger;
}

export class Notifier {
  readonly #dependencies: NotifierDependencies;
  readonly #receivers: readonly Receiver[];
  readonly #sources: readonly (() => readonly Notice[])[];
  readonly #clusters = new ClusterNotices();
  /** By cluster: as it was when its ended runs were last read. */
  readonly #results = new Map<string, RunResults>();
  #finished: readonly Notice[] = [];
  /** The ids of recent patches. */
  #patches: ReadonlySet<string> = new Set();
  #lasting: readonly Notice[] = [];
  #beganAt: number | null = null;
  #lookedAt = Number.NEGATIVE_INFINITY;

  constructor(dependencies: NotifierDependencies, signal: AbortSignal) {
    this.#dependencies = dependencies;
    const { orchestrator, config, clock, log } = dependencies;
    const linkOf = (page: string) => `${dependencies.console}${page}`;
    this.#receivers = Object.entries(config.receivers).map(
      ([name, receiver]) => new Receiver(name, receiver, { orchestrator, clock, log, linkOf, signal }),
    );
    this.#sources = [
      () => upsNotices(orchestrator.ups.describe(), clock.wall()),
      () => pausedNotices(orchestrator),
      () => approvalNotices(orchestrator, clock.wall()),
      () => autostartNotices(orchestrator, clock.wall()),
      () => this.#ended(clock.wall()),
      () => this.#lastingMatters(clock.now(), clock.wall()),
    ].map((read) => guardSource<readonly Notice[]>(read, [], log));
  }

  /** Sends what is new. Resolves when receivers have answered; another turn may begin before. */
  async turn(): Promise<void> {
    const { orchestrator, clock } = this.#dependencies;
    if (!orchestrator.leading().leads || this.#receivers.length === 0) return;
    const now = clock.now();
    this.#beganAt ??= now;
    const current = this.#sources.flatMap((read) => read());
    const settled = now - this.#beganAt >= SETTLED_AFTER_MS;
    await Promise.all(this.#receivers.map((receiver) => receiver.tell(current, settled)));
  }

  /** Reads the runs of a cluster only after one has ended. */
  #ended(wallMs: number): readonly Notice[] {
    const { orchestrator } = this.#dependencies;
    const orders = orchestrator.orders.all();
    // An order may be forgotten before its end was told.
    const patches = new Set(orders.flatMap(({ id, verb }) => (verb === "patch" ? id : [])));
    for (const { run } of this.#finished) if (run && this.#patches.has(run)) patches.add(run);
    this.#patches = patches;
    const fresh = orchestrator.clusters().flatMap(({ cluster: { name } }) => {
      const results = orchestrator.results(name);
      if (this.#results.get(name) === results) return [];
      this.#results.set(name, results);
      // A patch is told once, not twice for each host.
      const runs = orchestrator.runs(name).filter(({ order }) => !order || !patches.has(order.id));
      const isUnfinished = ({ run }: Notice): boolean => run === runs[0]?.id && runs[0].left !== undefined;
      return finishedNotices(runs, wallMs).map((notice) => {
        const [next] = isUnfinished(notice) ? adviseOn(orchestrator, name, wallMs) : [];
        return next?.command ? { ...notice, command: next.command } : notice;
      });
    });
    const known = new Map(
      [...finishedPatchNotices(orders, wallMs, orchestrator.clusters()), ...this.#finished, ...fresh].map((notice) => [
        notice.id,
        notice,
      ]),
    );
    this.#finished = [...known.values()].filter(({ atMs }) => wallMs - atMs <= TOLD_WITHIN_MS);
    return this.#finished;
  }

  #lastingMatters(now: number, wallMs: number): readonly Notice[] {
    if (now - this.#lookedAt < CLUSTERS_EVERY_MS) return this.#lasting;
    this.#lookedAt = now;
    this.#lasting = this.#clusters.update(attentionNow(this.#dependencies.orchestrator, wallMs), now, wallMs);
    return this.#lasting;
  }
}
