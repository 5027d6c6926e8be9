/**
 * Runs orders with the real store and state, on an in-memory journal; runs end when the test says so. A controller "dies" by not being
 * called any more: its successor has only the journal.
 */

import { describe, expect, it } from "vitest";
import { emptyObservations } from "../../../../controller/cluster/observations/observation-store.ts";
import type { Plan, Refusal } from "../../../../controller/cluster/plan/plan-types.ts";
import type { RunEvent } from "../../../../controller/cluster/run/model/run-events.ts";
import { JobExecutor } from "../../../../controller/jobs/engine/job-executor.ts";
import { JobRegistry } from "../../../../controller/jobs/engine/job-registry.ts";
import { JobService, planJob } from "../../../../controller/jobs/engine/job-service.ts";
import { JOB_KINDS } from "../../../../controller/jobs/kinds.ts";
import type { Journal } from "../../../../controller/journal/journal-api.ts";
import type { StartJobRequest } from "../../../../controller/runtime/run-requests.ts";
import { EventStore } from "../../../../controller/store/event-store.ts";
import type { Job, RunStep } from "../../../../controller/store/jobs/job.ts";
import { findRunSummary } from "../../../../controller/store/projection.ts";
import { silentLogger } from "../../../../shared/log.ts";
import { loadBundled } from "../../../simulation/products/model.ts";
import { clusterOf } from "../../../support/atscale-sight.ts";
import { planned } from "../../api/fake-orchestrator.ts";

const NEEDS = new Map([
  ["app", ["bi"]],
  ["bi", ["wh"]],
  ["wh", []],
]);
const REQUEST: StartJobRequest = {
  ...{ clusters: ["wh", "bi"], verb: "stop", pin: "", who: "ann", reason: "", ticket: "", onPause: "ask" },
  options: { overrides: [], without: [], leader: null },
};
const refusal = (message: string): Refusal => ({ rule: "needed-by", message, passesWhen: "it passes", override: null });

/** What survives a controller. */
class World {
  readonly events: { log: string; n: number; event: object }[] = [];
  wallMs = 1_000_000;
  /** Nothing really waits; the test decides what happens meanwhile. */
  sleep: () => Promise<void> = async () => undefined;
  /** By cluster. */
  readonly refuses = new Map<string, Refusal[]>();
  #leader: Life | null = null;

  /** A new controller that has read the journal. `dies`: its first write after this many is its last, and nobody learns of it. */
  async controller(dies = Number.POSITIVE_INFINITY): Promise<Life> {
    // A successor leads only when the one before can write no more.
    this.#leader?.die();
    const life = new Life(this, dies);
    this.#leader = life;
    await life.store.replay();
    await life.executor.takeOver();
    life.executor.turn();
    return life;
  }

  runs = (): string[] =>
    this.events.flatMap(({ event }) => {
      const { type, run, plan } = event as Extract<RunEvent, { type: "run-created" }>;
      return type === "run-created" ? [`${run} ${plan.verb}`] : [];
    });
}

const definition = loadBundled("etcd");

class Life {
  readonly store: EventStore;
  readonly jobs: JobService;
  readonly executor: JobExecutor;
  readonly #world: World;
  #left: number;

  constructor(world: World, left: number) {
    this.#world = world;
    this.#left = left;
    const journal = {
      newest: () => null,
      finish: () => undefined,
      append: async (log: string, n: number, event: object) => {
        if (this.#left <= 0) return await new Promise<never>(() => undefined);
        world.events.push(JSON.parse(JSON.stringify({ log, n, event })) as World["events"][number]);
        this.#left -= 1;
        if (this.#left <= 0) return await new Promise<never>(() => undefined);
        return "written" as const;
      },
      all: async () => ({
        ...{ snapshot: null, open: [], until: null, waiting: [] },
        events: world.events.map((event) => ({ ...event, by: { instance: "i", epoch: 1 }, sequence: 1 })),
      }),
    } as unknown as Journal;
    const log = silentLogger();
    this.store = new EventStore({ journal, log, onLost: () => undefined });
    const clock = { wall: () => world.wallMs, now: () => 0, sleep: world.sleep };
    const get = (name: string) => ({ cluster: { name, nodes: [], needs: NEEDS.get(name) }, definition });
    const known = new Map([...NEEDS.keys()].map((name) => [name, get(name)]));
    const parts = { store: this.store, log, clock, clusters: { known, get, all: () => [...known.values()] } as never };
    const jobRegistry = new JobRegistry({
      kinds: JOB_KINDS,
      ...parts,
      journal,
      runs: {} as never,
      observations: emptyObservations(),
    });
    this.executor = new JobExecutor({
      kinds: JOB_KINDS,
      checkHosts: async () => [],
      ...{ ...parts, jobRegistry, realTime: clock, signal: new AbortController().signal },
      ...{ mayIssue: () => true, announce: () => undefined, executors: { of: () => undefined } },
      steps: { attempt: (job, step) => this.#begin(job, step), follow: () => undefined, close: () => undefined },
    });
    const planner = { plan: async (cluster: string, verb: string) => this.#plan(cluster, verb) };
    this.jobs = new JobService({
      kinds: JOB_KINDS,
      ...{ ...parts, jobRegistry, executor: this.executor, mustLead: () => undefined, mustBeApproved: () => null },
      checkTickets: () => null,
      plan: (scope) =>
        planJob({ ...parts, kinds: JOB_KINDS, jobRegistry, planner, runs: { all: () => [] } } as never, scope),
    });
  }

  die(): void {
    this.#left = 0;
  }

  #plan = (cluster: string, verb: string): Plan => ({
    ...planned(verb),
    ...{ cluster, refused: this.#world.refuses.get(cluster) ?? [] },
  });

  async #begin({ id, steps }: Job, step: number) {
    const { cluster, verb } = steps[step] as RunStep;
    const parentJob = { id, step };
    const plan = this.#plan(cluster, verb);
    if (plan.refused.length > 0) return plan;
    const n = (this.store.state.newest.get(cluster) ?? 0) + 1;
    const run = `${cluster}.${n}`;
    const about = {
      cluster: { ...clusterOf(), name: cluster },
      clusterText: "",
      digest: "d",
      plan,
      who: "ann",
    };
    const asked = { reason: "", ticket: "", onPause: "ask", epoch: 1, token: 1, parentJob };
    await this.store.write(run, { type: "run-created", atMs: this.#world.wallMs, run, ...about, ...asked });
    return plan;
  }

  async end(run: string, how: "done" | "aborted" = "done"): Promise<void> {
    await this.store.write(run, { type: "run-ended", atMs: this.#world.wallMs, how, verdict: how });
    this.executor.turn();
  }

  status = (id = "order.1") => this.jobs.find(id)?.status;
}

const soon = (what: () => unknown) => expect.poll(what, { timeout: 10_000, interval: 2 });

describe("an order", () => {
  it("begins each run only when those before it have ended done, and then ends", async () => {
    const world = new World();
    const now = await world.controller();
    await now.jobs.start({ ...REQUEST, verb: "restart" });
    for (const run of ["bi.1", "wh.1", "wh.2", "bi.2"]) {
      await soon(() => world.runs().at(-1)).toMatch(new RegExp(`^${run} `));
      // Resuming a running order changes nothing, and comes after the previous turn.
      now.executor.turn();
      await now.jobs.request("order.1", { do: "resume", who: "ann" });
      expect(world.runs().at(-1)).toMatch(new RegExp(`^${run} `));
      await now.end(run);
    }
    await soon(() => now.status()?.is).toBe("ended");
    expect(world.runs()).toEqual(["bi.1 stop", "wh.1 stop", "wh.2 start", "bi.2 start"]);
    expect(now.status()).toMatchObject({ how: "done" });
  });

  it("continues with a successor wherever its controller died, and begins no run twice", async () => {
    for (let dies = 1; dies <= 12; dies += 1) {
      const world = new World();
      let now = await world.controller(dies);
      void now.jobs.start({ ...REQUEST, verb: "restart" });
      const expected = ["bi.1 stop", "wh.1 stop", "wh.2 start", "bi.2 start"];
      for (const [i, run] of expected.entries()) {
        const id = run.split(" ")[0] ?? "";
        if (world.events.length < dies)
          await soon(() => world.runs().length > i || world.events.length >= dies).toBe(true);
        if (world.events.length >= dies) now = await world.controller();
        if (world.events.length < 1) break;
        await soon(() => world.runs().length).toBeGreaterThan(i);
        const ended = () => world.events.some(({ log, event }) => log === id && "how" in event);
        await soon(() => findRunSummary(now.store.state, id) !== null).toBe(true);
        const told = Promise.race([now.end(id), soon(ended).toBe(true)]);
        await told;
        if (world.events.length >= dies) now = await world.controller();
      }
      // It may also die while it writes the order's end.
      await soon(() => world.events.at(-1)?.event).toMatchObject({ type: "order-ended" });
      if (world.events.length === dies) now = await world.controller();
      await soon(() => now.status()?.is).toBe("ended");
      expect(world.runs(), `died after event ${dies}`).toEqual(expected);
    }
  });

  it("pauses where a run was aborted, and repeats that step when it is resumed", async () => {
    const world = new World();
    const now = await world.controller();
    await now.jobs.start(REQUEST);
    await soon(world.runs).toEqual(["bi.1 stop"]);
    await now.end("bi.1", "aborted");
    await soon(() => now.status()).toMatchObject({
      is: "paused",
      rule: "predecessor-failed",
      reason: "bi.1 ended aborted, and wh waits",
    });
    await now.jobs.request("order.1", { do: "resume", who: "ann" });
    await soon(world.runs).toEqual(["bi.1 stop", "bi.2 stop"]);
    await now.end("bi.2");
    await soon(world.runs).toEqual(["bi.1 stop", "bi.2 stop", "wh.1 stop"]);
  });

  it("pauses where the plan of a step is refused when its turn comes, and says why", async () => {
    const world = new World();
    const now = await world.controller();
    await now.jobs.start(REQUEST);
    await soon(world.runs).toEqual(["bi.1 stop"]);
    world.refuses.set("wh", [refusal("app reads from wh and is up")]);
    await now.end("bi.1");
    await soon(() => now.status()).toMatchObject({
      is: "paused",
      rule: "needed-by",
      reason: "stop wh: needed-by: app reads from wh and is up. Passes when it passes",
    });
    world.refuses.clear();
    await now.jobs.request("order.1", { do: "resume", who: "ann" });
    await soon(world.runs).toEqual(["bi.1 stop", "wh.1 stop"]);
  });

  it("plans a refused step again before it asks a person", async () => {
    const world = new World();
    world.sleep = async () => void world.refuses.clear();
    const now = await world.controller();
    await now.jobs.start(REQUEST);
    await soon(world.runs).toEqual(["bi.1 stop"]);
    world.refuses.set("wh", [refusal("wh-2 was not seen in time")]);
    await now.end("bi.1");
    await soon(world.runs).toEqual(["bi.1 stop", "wh.1 stop"]);
    expect(now.status()?.is).toBe("running");
  });

  it("is not created if a plan is refused, where another one holds a cluster, or where its pin differs", async () => {
    const world = new World();
    const now = await world.controller();
    world.refuses.set("wh", [refusal("no")]);
    expect((await now.jobs.start(REQUEST)).job).toBeNull();
    world.refuses.clear();
    await expect(now.jobs.start({ ...REQUEST, pin: "00000000" })).rejects.toThrow("not 00000000");
    expect(world.events).toEqual([]);
    const both = await Promise.allSettled([now.jobs.start(REQUEST), now.jobs.start(REQUEST)]);
    expect(both.map(({ status }) => status)).toEqual(["fulfilled", "rejected"]);
  });

  it("begins nothing while it is paused, nor after an abort", async () => {
    const world = new World();
    const now = await world.controller();
    await now.jobs.start(REQUEST);
    await soon(world.runs).toEqual(["bi.1 stop"]);
    await now.jobs.request("order.1", { do: "pause", who: "ann", reason: "lunch" });
    await now.end("bi.1");
    await now.jobs.request("order.1", { do: "abort", who: "ann", reason: "" });
    expect(now.status()).toMatchObject({ is: "ended", how: "aborted", verdict: "Aborted by ann; not begun: stop wh" });
    const later = await world.controller();
    await later.jobs.start({ ...REQUEST, clusters: ["app"] });
    await soon(world.runs).toEqual(["bi.1 stop", "app.1 stop"]);
  });

  it("waits for a person if no controller led for long, or the clock ran backwards", async () => {
    for (const gapMs of [15 * 60_000, -1]) {
      const world = new World();
      await (await world.controller()).jobs.start(REQUEST);
      await soon(world.runs).toEqual(["bi.1 stop"]);
      world.wallMs += gapMs;
      const next = await world.controller();
      expect(next.status()).toMatchObject({ is: "paused", rule: "resume-gap" });
    }
  });

  it("asks only once about a clock that is behind that of its earlier runs", async () => {
    const world = new World();
    const first = await world.controller();
    await first.jobs.start(REQUEST);
    await soon(world.runs).toEqual(["bi.1 stop"]);
    await first.end("bi.1");
    await soon(world.runs).toEqual(["bi.1 stop", "wh.1 stop"]);
    await first.jobs.request("order.1", { do: "pause", who: "ann", reason: "lunch" });
    await first.end("wh.1");
    world.wallMs -= 300_000;
    const second = await world.controller();
    expect(second.status()).toMatchObject({ is: "paused" });
    await second.jobs.request("order.1", { do: "resume", who: "ann" });
    expect((await world.controller()).status()).toMatchObject({ is: "running" });
  });

  it("with --on-pause abort ends where a run ended badly", async () => {
    const world = new World();
    const now = await world.controller();
    await now.jobs.start({ ...REQUEST, onPause: "abort" });
    await soon(world.runs).toEqual(["bi.1 stop"]);
    await now.end("bi.1", "aborted");
    await soon(() => now.status()).toMatchObject({ is: "ended", how: "aborted" });
    expect(world.runs()).toEqual(["bi.1 stop"]);
  });

  it("continues without a step that a person skipped", async () => {
    const world = new World();
    const now = await world.controller();
    await now.jobs.start(REQUEST);
    await soon(world.runs).toEqual(["bi.1 stop"]);
    await now.end("bi.1", "aborted");
    await soon(() => now.status()?.is).toBe("paused");
    await now.jobs.request("order.1", { do: "skip", who: "ann", cluster: "bi", reason: "it is being replaced" });
    await soon(world.runs).toEqual(["bi.1 stop", "wh.1 stop"]);
    await now.end("wh.1");
    await soon(() => now.status()).toMatchObject({ how: "done", verdict: "Done in order: stop wh; skipped: stop bi" });
  });
});
