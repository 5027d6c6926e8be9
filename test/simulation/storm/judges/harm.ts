/** Judges the harm that the products' models record, and the state in which a green status leaves the site. */

import type { Ended, RunEvent } from "../../../../controller/cluster/run/model/run-events.ts";
import type { JobEvent } from "../../../../controller/store/jobs/job-events.ts";
import type { ExcuseName } from "../../excuses/catalogue.ts";
import { readToldCosts, type ToldCost, wasTold } from "../../judge/told-costs.ts";
import { isAbout } from "../../judge/waivers.ts";
import type { Harm } from "../../products/model.ts";
import { SingleStoreHosts } from "../../products/singlestore.ts";
import type { StormSite } from "../storm-site.ts";

/** A stop whose result was lost may still be at work after a slow node's usual time. */
const LINGERS_MS = 45_000;

type Created = Extract<RunEvent, { type: "run-created" }>;

interface SeenRun {
  readonly log: string;
  readonly cluster: string;
  readonly atMs: number;
  /** The nodes that a person has left out or drained. */
  readonly away: readonly string[];
  /** The costs that its plan has named for going ahead of other nodes. */
  readonly told: readonly ToldCost[];
  /** Of a stop with a deadline: the shortcuts that its plan has named. */
  readonly shortcuts: readonly string[] | undefined;
  /** The nodes that an earlier run had just told to stop. */
  readonly wasStopping: readonly string[];
  /** No node ran that lists the members. */
  readonly lacksMembers: boolean;
  /** The nodes that its cluster file lacks. */
  readonly undeclared: readonly string[];
}

export class HarmJudge {
  readonly #site: StormSite;
  readonly #runs: SeenRun[] = [];
  readonly #deadlines = new Map<string, Extract<JobEvent, { steps: unknown }>["deadline"]>();
  /** Runs in which a hand-over has not succeeded. */
  readonly #withoutHandOver = new Set<string>();
  /** By node: when its last stop command began. */
  readonly #stoppedMs = new Map<string, number>();
  readonly #judged = new Set<Harm>();
  /** Nodes that a person has asked to be down, and not asked back since. */
  readonly #wantedDown = new Set<string>();

  constructor(site: StormSite) {
    const { stage, world } = site;
    this.#site = site;
    for (const node of world.listNodes()) if (!world.isRunning(node)) this.#wantedDown.add(node);
    world.onCommand.add(({ node, kind, action }) => {
      // A MySQL member's stop begins when it leaves its group.
      if (node && (kind === "stop" || action === "leave")) this.#stoppedMs.set(node, stage.clock.nowMs);
    });
    stage.witness.onJobEvent.add((event, log) => "steps" in event && this.#deadlines.set(log, event.deadline));
    stage.witness.onEvent.add((log, _n, event) => {
      if (event.type === "skipped") this.#wantedDown.add(event.node);
      if (event.type === "command-ended" && /\/(move-leader|hand-over)\//.test(event.id) && !hasSucceeded(event.ended))
        this.#withoutHandOver.add(log);
      if (event.type !== "run-created") return;
      this.#runs.push(this.#describeRun(log, event));
      this.#noteWishes(log, event);
    });
  }

  #describeRun(log: string, { plan, cluster: { name: cluster }, parentJob, options }: Created): SeenRun {
    const { stage, world, main, office } = this.#site;
    const real = this.#site.world.listNodesOf(cluster);
    const isOfMaster = main.world instanceof SingleStoreHosts && cluster === main.name;
    const listers = isOfMaster ? [(main.world as SingleStoreHosts).world.metadata.master] : real;
    // The plan of a return does not list the other drained hosts.
    const isOnOtherDrain = (node: string): boolean =>
      plan.verb === "return" && !options?.nodes?.includes(node) && !!office?.drainedHosts("").has(world.findHost(node));
    return {
      ...{ log, cluster, atMs: stage.clock.nowMs },
      away: [...plan.without, ...(plan.drained ?? []), ...real.filter(isOnOtherDrain)],
      told: readToldCosts(plan, world.findCluster(real[0] ?? "").definition),
      shortcuts: this.#deadlines.get(parentJob?.id ?? "")?.clusters[cluster]?.shortcuts.map(({ name }) => name),
      undeclared: real.filter((name) => !plan.nodes.some(({ node }) => node === name)),
      wasStopping: real.filter((node) => stage.clock.nowMs - (this.#stoppedMs.get(node) ?? -Infinity) < LINGERS_MS),
      lacksMembers:
        plan.warnings.some((text) => text.includes("Not checked: the members")) || !listers.some(world.isRunning),
    };
  }

  #noteWishes(log: string, { plan: { verb, nodes }, cluster, options, approval }: Created): void {
    const site = this.#site;
    const isOfPerson = !["armed", "autostart"].includes(approval?.is ?? "") && options?.job !== "patch";
    const wasAsked = site.story.some((line) => /muster (stop|restart|patch|resume|abort)/.test(line));
    if (isOfPerson && verb === "stop" && !wasAsked) site.fault(`unasked: ${log} stops ${cluster.name}`);
    // The plan of such a patch says that the cluster stays stopped.
    if (verb === "drain" && nodes.every(({ isNow }) => isNow === "stopped") && !options?.resumes)
      for (const node of site.world.listNodesOf(cluster.name)) this.#wantedDown.add(node);
    const named = options?.nodes?.length ? options.nodes : site.world.listNodesOf(cluster.name);
    if (isOfPerson && ["stop", "drain", "quiesce"].includes(verb)) for (const node of named) this.#wantedDown.add(node);
  }

  judgeHarms(): void {
    const { stage, world } = this.#site;
    for (const harm of world.harms.filter((one) => !this.#judged.has(one))) {
      this.#judged.add(harm);
      if (stage.witness.waivers.excuse(stage.witness, harm)) continue;
      const { name, nodes, definition } = world.findCluster(harm.node);
      const run = this.#runs.findLast(({ cluster, atMs }) => cluster === name && atMs <= harm.atMs);
      const ofFeature = this.#site.harmExcuses.map((find) => find(harm)).find(Boolean);
      const isOptional =
        harm.harm === "leader-stopped" && Object.values(definition.actions).some(({ optional }) => optional);
      const ofHandOver = isOptional && this.#withoutHandOver.has(run?.log ?? "") ? "hand-over-was-optional" : null;
      const excuse = ofFeature ?? ofHandOver ?? (run && findExcuse(harm, run, nodes));
      if (excuse) stage.witness.excuse(excuse, { node: harm.node, run: run?.log ?? null, cause: harm.message });
      else this.#site.fault(`harm ${harm.harm}: ${harm.message} (after ${Math.round(harm.atMs / 1_000)} s)`);
    }
  }

  /** The status is green. Nodes may be down only because a person wants that. */
  async judgeEnd(): Promise<void> {
    const { world, stage, fault } = this.#site;
    this.judgeHarms();
    const off = [...world.listNodes().filter((node) => !world.isRunning(node)), ...world.switchedOff()];
    // Nobody wants a service off in a cluster that runs whole, also after a stop that was given up.
    const isWhole = (node: string): boolean => world.findCluster(node).nodes.every(world.isRunning);
    const isDrained = (node: string): boolean => this.#site.office?.drainedHosts("").has(world.findHost(node)) ?? false;
    const unexplained = off.filter((node) => !this.#wantedDown.has(node) || (isWhole(node) && !isDrained(node)));
    // A drain lasts until the return of its host, even if an override has started the node meanwhile.
    for (const node of this.#wantedDown) if (!off.includes(node) && !isDrained(node)) this.#wantedDown.delete(node);
    if (unexplained.length === 0) return;
    // What a lost run or one after the backup has switched off is on no record, as the next plan says.
    const isKnown = stage.nats.losses === 0 && stage.witness.restoredMs === null;
    // An agent reports a crash with its next heartbeat.
    await this.#site.pass(40_000);
    // Autostart may have begun meanwhile, and needs no person.
    const isAutostartWaiting = (): boolean =>
      world.clusters.some(({ name }) => this.#site.office?.autostart.describe(name)?.state === "waiting");
    await this.#site.passUntil(() => !this.#site.isMoving() && !isAutostartWaiting(), 120_000);
    await this.#site.settle();
    const status = await this.#site.read("status --check");
    const isOff = (node: string): boolean => !world.isRunning(node) || (isKnown && world.switchedOff().includes(node));
    if (status.exit === 0 && unexplained.some(isOff))
      fault(`forgotten: the status is green, and ${unexplained} are down or switched off\n${status.screen}`);
  }
}

const hasSucceeded = (ended: Ended): boolean => ended.outcome === "exited" && ended.code === 0;

/** By shortcut: the harm that its cost names. */
const COSTS: Readonly<Record<string, readonly string[]>> = {
  "leave-pipelines": ["pipeline-still-running"],
  "cut-quiesce": ["query-cut", "out-of-order"],
  kill: ["query-cut", "beyond-parity"],
};

export function findExcuse(
  harm: Harm,
  run: Pick<SeenRun, "shortcuts" | "undeclared" | "away" | "told" | "wasStopping" | "lacksMembers">,
  nodes: readonly string[],
): ExcuseName | null {
  if (run.shortcuts?.some((name) => COSTS[name]?.includes(harm.harm))) return "shortcut-taken";
  if (
    run.shortcuts &&
    ["two-at-once", "repeated"].includes(harm.harm) &&
    run.wasStopping.some((node) => isAbout(harm, node))
  )
    return "deadline-did-not-wait";
  // Muster remembers a leaf that a file drops.
  const isEarlyStart = harm.harm === "master-started-before-leaves-recovered";
  if (!isEarlyStart && run.undeclared.some((node) => isAbout(harm, node)) && (run.shortcuts || run.lacksMembers))
    return "file-was-stale";
  if (run.shortcuts && run.away.some((node) => isAbout(harm, node))) return "stop-given-up";
  return wasTold(harm, run.told, nodes) ? "person-was-told" : null;
}
