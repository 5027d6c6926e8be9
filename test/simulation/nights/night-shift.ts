/** The people and jobs of a patch night. They never skip a node or override a quorum, so every harm is Muster's. */
import type { Orchestrator } from "../../../controller/orchestrator/orchestrator.ts";
import type { Order } from "../../../controller/orders/order.ts";
import type { PlanOptions } from "../../../controller/plan/plan-types.ts";
import { choicesOf } from "../../../controller/run/pause-options.ts";
import { MusterError } from "../../../shared/errors.ts";
import { EMERGENCY, type NightJudge } from "../judge/night.ts";
import type { Dice } from "../kernel/dice.ts";
import { Operator } from "../operator.ts";
import type { SharedHosts } from "./shared-hosts.ts";

const WHO = "the night shift";
const POLL_MS = 2_000;
const CALL_MS = 60_000;

export class NightShift extends Operator {
  /** Jobs that have begun and not ended. */
  jobs = 0;
  readonly #world: SharedHosts;
  readonly #judge: NightJudge;
  readonly #dice: Dice;

  constructor(world: SharedHosts, judge: NightJudge, dice: Dice) {
    super(world.stage, dice);
    this.#world = world;
    this.#judge = judge;
    this.#dice = dice;
  }

  /** Asks until the order has ended, also if it is lost. Null if it was refused `tries` times. */
  async carryOut(verb: string, options: Partial<PlanOptions>, tries = Number.POSITIVE_INFINITY): Promise<Order | null> {
    const { stage } = this.#world;
    const key = `${verb} ${options.job} ${this.#dice.below(1e9)}`;
    const request = {
      ...{ verb, key, clusters: verb === "patch" ? ["db", "store"] : [], pin: "", who: WHO, ticket: "" },
      options: { overrides: [], without: [], leader: null, ...options },
      reason: options.overrides ? EMERGENCY : "",
      onPause: verb === "drain" ? "abort" : "ask",
    } as const;
    for (let left = tries; left > 0; await stage.clock.sleep(POLL_MS)) {
      const order = stage.leader?.office?.orders.all().find((one) => one.key === key);
      if (order?.life.is === "ended") return order;
      if (order) continue;
      const answer = await this.#call((office) => office.orders.start(request));
      if (!answer || answer.order) continue;
      const refused = answer.plan.plans.flatMap((plan) => plan.refused);
      stage.say(
        `${verb} ${options.hosts ?? ""} is refused: ${refused.map(({ rule, message }) => `${rule}: ${message}`).join("; ")}`,
      );
      if (verb === "return" && refused.some(({ rule }) => rule === "window"))
        stage.witness.fault("window: a return is refused");
      left -= 1;
      await stage.clock.sleep(3 * POLL_MS);
    }
    return null;
  }

  /** Another patch tool: drains a host, reboots it, works on it while its services may run again, and returns it. */
  async runJob(job: string, host: string): Promise<void> {
    const { stage } = this.#world;
    this.jobs += 1;
    const drain = await this.carryOut("drain", { hosts: [host], job, overrides: ["window"] }, 4);
    if (drain?.life.is === "ended" && drain.life.how === "done") {
      this.#judge.lend(host);
      stage.say(`${job} has ${host}`);
      stage.hosts.get(host)?.losePower(5_000);
      await stage.clock.sleep(this.#dice.between(10_000, 40_000));
      this.#judge.lent.delete(host);
    }
    for (let last = drain; last && !(last.verb === "return" && last.life.is === "ended" && last.life.how === "done"); )
      last = await this.carryOut("return", { hosts: [host], job });
    this.jobs -= 1;
  }

  /** Answers every pause, without waiting for the answers. */
  override async choose(): Promise<void> {
    const office = this.#world.stage.leader?.office;
    for (const { run, definition } of ["db", "store"].flatMap((name) => office?.openRuns(name) ?? [])) {
      if (run.life.is !== "paused" || !definition) continue;
      const listed = choicesOf(run, definition).map(({ command }) => command.split(" "));
      const node = listed.find(([, does]) => does === "retry")?.[3];
      const request =
        run.pauses > 3 ||
        !listed.some(([, does]) => does === "resume") ||
        run.life.rule === "roles-changed" ||
        this.#dice.chance(0.1)
          ? ({ do: "abort", who: WHO, reason: "to plan it again" } as const)
          : node
            ? ({ do: "retry", who: WHO, node } as const)
            : ({ do: "resume", who: WHO, accept: [] } as const);
      void this.#call((leader) => leader.request(run.id, request));
    }
    for (const cluster of this.listDownClusters()) if (!office?.occupied(cluster)) this.#startCluster(cluster);
    for (const { id, life, steps } of office?.orders.all() ?? []) {
      if (life.is !== "paused") continue;
      const host = steps[life.step ?? -1]?.host ?? "";
      if (life.rule === "cluster-down" && this.listDownClusters().length > 0) continue;
      if (life.reason.includes("reboot it yourself")) this.#world.stage.hosts.get(host)?.losePower();
      void this.#call((leader) => leader.orders.request(id, { do: "resume", who: WHO }));
    }
  }

  /** Clusters in which a paused order has found no node to join, and none is up yet. */
  listDownClusters(): string[] {
    const { stage, isUp } = this.#world;
    const named = (stage.leader?.office?.orders.all() ?? []).flatMap(({ life, steps }) => {
      const step = life.is === "paused" && life.rule === "cluster-down" ? steps[life.step ?? -1] : undefined;
      return step && "cluster" in step ? [step.cluster] : [];
    });
    const up = Object.keys(stage.scene.hosts).filter(isUp);
    return [...new Set(named)].filter((cluster) => !up.some((node) => node.startsWith(`${cluster}-`)));
  }

  /** Follows the advice of that pause. */
  #startCluster(cluster: string): void {
    const options = { overrides: ["host-drained"], without: [], leader: null };
    const request = { cluster, verb: "start", options, pin: "", who: WHO, ticket: "", onPause: "ask" } as const;
    void this.#call(async (leader) => {
      const { plan } = await leader.start({ ...request, reason: "every node is down" });
      this.#world.stage.say(`start ${cluster}: ${plan.refused.map(({ message }) => message).join("; ") || "accepted"}`);
    });
  }

  /** Null without an answer. Somebody else runs the clock. */
  async #call<T>(work: (office: Orchestrator) => Promise<T>): Promise<T | null> {
    const { leader, clock, witness } = this.#world.stage;
    if (!leader?.office) return null;
    const answer = work(leader.office).catch((error: unknown) => {
      if (!(error instanceof MusterError) || error.code === "internal")
        witness.fault(`a request failed: ${(error as Error).stack}`);
      return null;
    });
    return await Promise.race([answer, clock.sleep(CALL_MS).then(() => null)]);
  }
}
