/**
 * Applies maintenance windows to orders: says whether a unit may begin. It reads the wall clock and the cluster files at every call
 * and sets no timer, so a stepped clock or a new freeze takes effect at once. A unit that has begun is never held.
 */

import { hash } from "node:crypto";
import type { Clock } from "../../../shared/clock.ts";
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { MusterError } from "../../../shared/errors.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";
import { findLostRights, RIGHTS_LOST } from "../../approvals/lost-rights.ts";
import type { FleetIdentity } from "../../identity/fleet-identity.ts";
import { rightsOfActor } from "../../identity/members.ts";
import { selectRunOptions } from "../../orders/hosts/host-scope.ts";
import { listClusters, type Order } from "../../orders/order.ts";
import { estimateUnit, measureUnits, type UnitSample } from "../../orders/windows/unit-duration.ts";
import { listUnits, type Unit, waitsForWindows } from "../../orders/windows/units.ts";
import type { Plan, PlanOptions, Refusal } from "../../plan/plan-types.ts";
import { typicalDuration } from "../../run/earlier/typical-duration.ts";
import type { OfOrder } from "../../run/model/run-events.ts";
import type { ClusterRegistry } from "../../store/cluster-registry.ts";
import type { StoredState } from "../../store/projection.ts";
import { judgeWindow, UNMEASURED_MS, type WindowVerdict } from "../../windows/judge-window.ts";
import { isDisruptive, refuseByWindow, WINDOW_RULE } from "../../windows/window-rule.ts";
import { OrderRegistry } from "../order-registry.ts";
import type { RunRegistry } from "../run-registry.ts";
import type { Occupancy } from "./occupancy.ts";
import type { PlannedOrder } from "./order-planner.ts";
import type { Planner } from "./planner.ts";

interface WindowGateDependencies {
  readonly store: { readonly state: StoredState };
  readonly clusters: ClusterRegistry;
  readonly runs: RunRegistry;
  readonly planner: Planner;
  readonly occupancy: Occupancy;
  readonly clock: Pick<Clock, "wall">;
  /** Null or left out where there are no members. */
  readonly fleet?: Pick<FleetIdentity, "members"> | null;
}

interface Hold {
  readonly reason: string;
  /** Set if waiting does not help: the order pauses by this rule. */
  readonly rule?: string;
}

type Judged = Pick<Order, "id" | "verb" | "steps" | "options">;

export const CLUSTER_CHANGED = "cluster-changed";

export class WindowGate {
  readonly #dependencies: WindowGateDependencies;
  readonly #orders: OrderRegistry;
  readonly #measureEnded = memoizeLast((order: Order) => measureUnits(order, this.#orders.runOf(order)));

  constructor(dependencies: WindowGateDependencies) {
    this.#dependencies = dependencies;
    this.#orders = new OrderRegistry(dependencies.store);
  }

  /** Adds when the order would wait, and refuses one that could never finish. */
  reviewPlan(planned: PlannedOrder, options: PlanOptions): PlannedOrder {
    const { verb } = planned;
    const waits = waitsForWindows({ verb, options });
    // The plans of the clusters have applied the rule, except for a stopped cluster whose hosts are patched.
    if (!waits && (verb !== "patch" || options.overrides.includes(WINDOW_RULE))) return planned;
    const steps = waits ? this.#addEstimates(planned) : planned.steps;
    const judge = this.#createJudge({ id: "", verb, steps, options });
    const warnings = new Set(planned.warnings);
    let { plans } = planned;
    for (const unit of listUnits(steps)) {
      const verdict = judge(unit);
      if (verdict.is === "open") continue;
      if (waits && verdict.is === "closed")
        warnings.add(`Waits until ${verdict.opens}, then checks again: ${verdict.why}.`);
      else if (!plans.some(({ refused }) => refused.some(({ rule }) => rule === WINDOW_RULE))) {
        const name = this.#findClusters(unit).find(({ windows }) => windows)?.name;
        const refuse = (plan: Plan): Plan => ({ ...plan, refused: [...plan.refused, refuseByWindow(verdict, verb)] });
        plans = plans.map((plan) => (plan.cluster === name ? refuse(plan) : plan));
      }
    }
    return { ...planned, steps, plans, warnings: [...warnings] };
  }

  /** By cluster: a digest of what a person agreed to, for an order that may begin days later. */
  digestClusters({ verb, steps }: Pick<Order, "verb" | "steps">): Record<string, string> {
    const clusters = listUnits(steps).flatMap((unit) => this.#findClusters(unit));
    return Object.fromEntries(clusters.map((cluster) => [cluster.name, this.#digest(cluster, verb)]));
  }

  /** By step, for those of `due` that must not begin now. */
  findHolds(order: Order, due: readonly number[]): Map<number, Hold> {
    const holds = new Map<number, Hold>();
    // All units of such an order begin together, right after its plans passed the rule.
    const isAdmitted = !order.options.inWindow && order.verb !== "patch" && order.lastAtMs === order.startedAtMs;
    if (isAdmitted || order.deadline) return holds;
    const lost = this.#findLostRights(order);
    if (!lost && order.options.overrides.includes(WINDOW_RULE)) return holds;
    const asked = new Set(due.filter((i) => isDisruptive(order.steps[i]?.verb ?? "")));
    const judge = this.#createJudge(order);
    for (const unit of listUnits(order.steps)) {
      const steps = unit.steps.filter((i) => asked.has(i));
      const isAhead = steps.length > 0 && !this.#orders.hasBegun(order, unit);
      const hold = isAhead && (lost ?? this.#findHold(order, unit, judge(unit)));
      if (hold) for (const step of steps) holds.set(step, hold);
    }
    return holds;
  }

  /** After a wait, no cluster of a unit goes down if another one would be refused. */
  async recheckUnit(order: Order, index: number): Promise<Refusal[]> {
    const { planner, clusters } = this.#dependencies;
    const unit = waitsForWindows(order) && listUnits(order.steps).find(({ steps }) => steps.includes(index));
    if (!unit || unit.steps.length === 1 || this.#orders.hasBegun(order, unit)) return [];
    const plans = unit.steps.flatMap((i) => {
      const step = order.steps[i];
      // The drains of a patch are checked with its host.
      const goesDown = step?.verb === "stop" || order.verb === "drain";
      if (!step || !goesDown || order.skipped.has(i)) return [];
      const options = selectRunOptions(order, clusters.get(step.cluster).cluster, step.nodes);
      return planner.plan(
        step.cluster,
        order.verb === "restart" ? order.verb : step.verb,
        options,
        new Set(unit.clusters),
      );
    });
    return (await Promise.all(plans)).flatMap(({ refused }) => refused);
  }

  /** Right before a step is journalled, because planning takes time. Throws wrong-run-state. */
  mustBeOpen({ id, step }: OfOrder): void {
    const hold = this.findHolds(this.#orders.get(id), [step]).get(step);
    if (hold) throw new MusterError("wrong-run-state", hold.reason);
  }

  #findLostRights(order: Order): Hold | null {
    const members = this.#dependencies.fleet?.members.all;
    const reason = members && findLostRights(order, listClusters(order), (who) => rightsOfActor(members, who));
    return reason ? { rule: RIGHTS_LOST, reason } : null;
  }

  #findHold(order: Order, unit: Unit, verdict: WindowVerdict): Hold | null {
    const clusters = order.options.inWindow ? this.#findClusters(unit) : [];
    const changed = clusters.find((cluster) => order.digests?.[cluster.name] !== this.#digest(cluster, order.verb));
    if (changed) {
      const what = order.verb === "restart" ? "was stopped or started, or its file has changed" : "has a new file";
      const reason = `${changed.name} ${what} since this was asked for. A resume keeps the planned steps; for a new plan, abort and ask again`;
      return { rule: CLUSTER_CHANGED, reason };
    }
    if (verdict.is === "never")
      return { rule: WINDOW_RULE, reason: `${verdict.why}. Apply wider windows, then resume` };
    if (verdict.is === "closed")
      return order.options.inWindow
        ? { reason: `Waiting for the window that opens ${verdict.opens}: ${verdict.why}` }
        : { rule: WINDOW_RULE, reason: `${verdict.why}. Resume when the next window opens, ${verdict.opens}` };
    const [busy] = clusters.flatMap(
      ({ name }) => this.#dependencies.occupancy.findOrderRefusal(name, order.verb, order.id) ?? [],
    );
    return busy ? { reason: `Waiting for other work: ${busy.message}` } : null;
  }

  #createJudge(order: Judged): (unit: Unit) => WindowVerdict {
    let samples: Map<string, UnitSample[]> | undefined;
    const findUsualMs = (unit: Unit): number | null => {
      samples ??= Map.groupBy(this.#listSamples(order.verb), (sample) => sample.unit.clusters.join());
      const measured = estimateUnit(unit, order.id, samples.get(unit.clusters.join()) ?? []);
      const planned = order.steps[unit.steps[0] ?? 0]?.usualMs;
      return planned === undefined ? measured : Math.max(planned, measured ?? 0);
    };
    return (unit) => {
      const clusters = this.#findClusters(unit).filter(({ windows }) => windows);
      const mustFit = order.options.inWindow && clusters.length > 0;
      return judgeWindow(clusters, mustFit ? findUsualMs(unit) : 0, this.#dependencies.clock.wall());
    };
  }

  #listSamples(verb: string): UnitSample[] {
    return this.#orders
      .all()
      .filter((order) => order.verb === verb)
      .flatMap((order) =>
        order.life.is === "ended" ? this.#measureEnded(order) : measureUnits(order, this.#orders.runOf(order)),
      );
  }

  /** From earlier runs with the same plan, each shared out among the units of its cluster. */
  #addEstimates({ verb, steps, plans }: PlannedOrder): PlannedOrder["steps"] {
    const units = listUnits(steps);
    const shares = new Map<string, number>();
    for (const plan of plans) {
      const usual = typicalDuration(plan, this.#dependencies.runs.all(plan.cluster));
      if (usual)
        shares.set(
          plan.cluster,
          usual.medianMs / units.filter(({ clusters }) => clusters.includes(plan.cluster)).length,
        );
    }
    const byFirstStep = new Map(units.map((unit) => [unit.steps[0], unit.clusters]));
    return steps.map((step, i) => {
      const clusters = byFirstStep.get(i) ?? [];
      const usualMs = Math.ceil(clusters.reduce((sum, name) => sum + (shares.get(name) ?? 0), 0));
      // A part of the work can only show that it takes longer than is assumed anyway.
      const isComplete = verb !== "patch" && clusters.every((name) => shares.has(name));
      return usualMs > (isComplete ? 0 : UNMEASURED_MS) ? { ...step, usualMs } : step;
    });
  }

  /** With every cluster that is on its hosts now. */
  #findClusters({ clusters, hosts }: Unit): Cluster[] {
    return [...this.#dependencies.clusters.known.values()]
      .map(({ cluster }) => cluster)
      .filter((cluster) => clusters.includes(cluster.name) || hosts.some((host) => listHosts(cluster).has(host)))
      .sort((a, b) => a.name.localeCompare(b.name));
  }

  /** A restart would start a cluster that somebody has stopped meanwhile. */
  #digest(cluster: Cluster, verb: string): string {
    const isDown = verb === "restart" && this.#dependencies.store.state.facts.get(cluster.name)?.takenDown;
    return `${digestLayout(cluster)}${isDown ? " stopped" : ""}`;
  }
}

const listHosts = memoizeLast(({ nodes }: Cluster) => new Set(nodes.map(({ host }) => host)));

/** What the steps of an order were derived from. Each run reads the options again. */
const digestLayout = memoizeLast(({ product, nodes, needs }: Cluster) =>
  hash("sha256", JSON.stringify([product, nodes, needs])).slice(0, 12),
);
