/**
 * While a run moves, silences the alerts of its cluster in Alertmanager: nobody is woken for what is done on purpose. Alertmanager itself stores
 * which silences there are, so the next leader goes on with them. One that nobody prolongs ends by itself.
 * It must never block a run: it only reads which runs move.
 */

import type { Clock } from "../../../../shared/clock.ts";
import type { AlertmanagerConfig } from "../../../../shared/config/notifications.ts";
import type { Logger } from "../../../../shared/log.ts";
import type { Run } from "../../../cluster/run/model/run.ts";
import { isExpectedDown } from "../../../health/shutdowns.ts";
import { RefusedError } from "../../../runtime/agents/call-outside.ts";
import type { OrchestratorApi } from "../../orchestrator-api.ts";
import { Alertmanager, matchersOf, type Silence } from "./alertmanager.ts";

/** Without a controller alerts come back after this time at the latest. */
const SILENCED_MS = 20 * 60_000;
/** This leaves time for many attempts while Alertmanager is unavailable. */
const PROLONGED_BEFORE_MS = 10 * 60_000;
/** In `createdBy`, before the run's id: shows people and the next leader whose silence it is. */
const BY = "muster ";

interface SilenceDependencies {
  readonly orchestrator: Pick<OrchestratorApi, "openRuns" | "leading" | "clusterOf" | "drainedHosts" | "clusters">;
  readonly config: AlertmanagerConfig;
  /** Real time, also in a rehearsal. */
  readonly clock: Clock;
  readonly log: Logger;
}

/** `id`: of the run; for a drained host, followed by its name. */
type Silenced = Pick<Run, "id" | "cluster"> & { readonly comment: string };

export class RunSilences {
  readonly #dependencies: SilenceDependencies;
  readonly #alertmanager: Alertmanager;
  /** By run, as Alertmanager had them last. Null: it was not asked yet. */
  #known: Map<string, Silence> | null = null;
  /** Runs whose silence a person has ended: it stays so. */
  readonly #endedByHand = new Set<string>();

  constructor(dependencies: SilenceDependencies, signal: AbortSignal) {
    this.#dependencies = dependencies;
    this.#alertmanager = new Alertmanager(dependencies.config, signal);
  }

  /** Asks Alertmanager only when something has to change. */
  async turn(): Promise<void> {
    const { orchestrator } = this.#dependencies;
    if (!orchestrator.leading().leads) return;
    const moving = new Map(
      [...orchestrator.openRuns(null).flatMap(({ run }) => describeMoving(run)), ...this.#listDrained()].map((one) => [
        one.id,
        one,
      ]),
    );
    for (const run of this.#endedByHand) if (!moving.has(run)) this.#endedByHand.delete(run);
    const isOver = [...(this.#known?.keys() ?? [])].some((run) => !moving.has(run));
    if (this.#known && !isOver && ![...moving.keys()].some((run) => this.#isDue(run))) return;
    const known = await this.#read();
    const ending = [...known].filter(([run]) => !moving.has(run));
    const due = [...moving.values()].filter(({ id }) => this.#isDue(id));
    await attemptAll([
      ...ending.map(([run, silence]) => async () => {
        if (!silence.ended) await this.#alertmanager.end(silence.id);
        known.delete(run);
      }),
      ...due.map((run) => () => this.#silence(run, known)),
    ]);
  }

  /** Only the alerts of the host itself, so the labels must name hosts: the rest of its cluster matters more than ever. */
  #listDrained(): Silenced[] {
    const { orchestrator, config, clock } = this.#dependencies;
    if (!config.labels.some((label) => label.includes("{hosts}"))) return [];
    const expected = [...orchestrator.drainedHosts().values()].filter((drain) => isExpectedDown(drain, clock.wall()));
    return expected.flatMap(({ host, clusters }) =>
      orchestrator.clusters().flatMap(({ cluster }) => {
        const run = clusters[cluster.name]?.run;
        const nodes = run ? cluster.nodes.filter((node) => node.host === host) : [];
        const comment = `${host} is drained by Muster, ${run}; ends when it returns`;
        return nodes.length > 0 ? { id: `${run} ${host}`, cluster: { ...cluster, nodes }, comment } : [];
      }),
    );
  }

  #isDue(run: string): boolean {
    const endsAtMs = this.#known?.get(run)?.endsAtMs ?? 0;
    return endsAtMs < this.#dependencies.clock.wall() + PROLONGED_BEFORE_MS && !this.#endedByHand.has(run);
  }

  /** Those of this fleet's runs. Others may use the same Alertmanager. */
  async #read(): Promise<Map<string, Silence>> {
    const { orchestrator, clock } = this.#dependencies;
    const own = new Map<string, Silence>();
    for (const silence of await this.#alertmanager.list()) {
      const run = silence.by.startsWith(BY) ? silence.by.slice(BY.length) : "";
      if (run === "" || orchestrator.clusterOf(run.split(" ")[0] ?? "") === null) continue;
      const other = own.get(run);
      // A run that was paused has one for each time that it moved.
      if (!other || other.endsAtMs < silence.endsAtMs) own.set(run, silence);
    }
    for (const [run, { ended, endsAtMs }] of this.#known ?? [])
      if (own.get(run)?.ended && !ended && endsAtMs > clock.wall()) this.#endedByHand.add(run);
    this.#known = own;
    return own;
  }

  async #silence({ id, cluster, comment }: Silenced, known: Map<string, Silence>): Promise<void> {
    const { config, clock, log } = this.#dependencies;
    const listed = known.get(id);
    const before = listed?.ended ? undefined : listed;
    const now = clock.wall();
    const endsAtMs = now + SILENCED_MS;
    const startsAt = before?.startsAt ?? new Date(now).toISOString();
    const by = `${BY}${id}`;
    const made = await this.#alertmanager.set(
      {
        ...{ by, startsAt, endsAt: new Date(endsAtMs).toISOString(), matchers: matchersOf(config.labels, cluster) },
        comment,
      },
      before?.id,
    );
    known.set(id, { id: made, by, startsAt, endsAtMs, ended: false });
    if (!before) log.info({ run: id, silence: made }, "silenced the alerts of the cluster");
  }
}

/** A change that Alertmanager refuses blocks no other. Throws the first error, at once if every call would fail. */
async function attemptAll(changes: readonly (() => Promise<void>)[]): Promise<void> {
  let refusal: RefusedError | undefined;
  for (const change of changes)
    await change().catch((error: unknown) => {
      if (!(error instanceof RefusedError) || error.isOverloaded) throw error;
      refusal ??= error;
    });
  if (refusal) throw refusal;
}

function describeMoving({ id, cluster, plan, status }: Run): Silenced[] {
  const comment = `${plan.verb} of ${cluster.name} by Muster, ${id}; ends when the run pauses or ends`;
  return status.is === "running" || status.is === "aborting" ? [{ id, cluster, comment }] : [];
}
