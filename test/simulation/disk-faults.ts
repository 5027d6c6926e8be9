/** Damages data volumes between a stop and a start, and plays an operator who knows only what Muster's refusals advise. */
import type { PlanOptions } from "../../controller/plan/plan-types.ts";
import type { RefusedNow } from "../../controller/run/model/run-events.ts";
import type { Storm } from "./blows.ts";
import type { DataDisks } from "./products/model.ts";

const WHO = "a person of the storm";
const REBOOT_MS = 20_000;
/** The advice must lead to a plan that passes within so many attempts. */
const MOST_PLANS = 8;

export class DiskFaults {
  readonly #storm: Storm;
  readonly #disks: DataDisks;
  readonly #moment: "before the plan" | "after the plan" | "before a retry";
  /** Overrides a refusal that warns of lost data, instead of following its advice. */
  readonly #isReckless: boolean;
  #options: Pick<PlanOptions, "leader" | "overrides"> = { leader: null, overrides: [] };
  #hasRepaired = false;

  constructor(storm: Storm, disks: DataDisks) {
    const { stage, dice } = storm;
    this.#storm = storm;
    this.#disks = disks;
    const isEarly = stage.scene.verb === "stop" && dice.chance(0.6);
    this.#moment = isEarly ? "before the plan" : dice.pick(["after the plan", "before a retry"] as const);
    this.#isReckless = dice.chance(0.1);
    disks.onStart = (holdsCopy) => {
      if (this.#moment !== (holdsCopy ? "before a retry" : "after the plan")) return undefined;
      return this.#damage() && holdsCopy ? "fail" : undefined;
    };
    storm.operator.answerRefusal = (refusal) => this.#answerPause(refusal);
  }

  /** Starts the cluster unless it has been started. `finishRun` sees a run to its end. */
  async startCluster(finishRun: () => Promise<void>): Promise<void> {
    const { stage, operator } = this.#storm;
    if (this.#moment === "before the plan") this.#damage();
    for (let plans = 0; plans < MOST_PLANS; plans += 1) {
      const { run } = operator;
      const isUp = run?.verb !== "stop" && run?.life.is === "ended" && run.life.how === "done";
      if (isUp || operator.skipped.size > 0 || stage.witness.faults.length > 0) return;
      await stage.someoneLeads();
      const answer = await operator.start("start", this.#options.leader, this.#options.overrides);
      const refused = answer.is === "done" ? answer.value.refused : [];
      for (const { rule, message, passesWhen } of refused)
        stage.say(`refused, ${rule}: ${message}; passes when ${passesWhen}`);
      const [first] = refused;
      await (first ? this.#followAdvice(first) : finishRun());
    }
    if (!operator.acceptedLoss) stage.witness.fault("advice: following it does not bring the cluster back");
  }

  #damage(): boolean {
    const { stage, dice } = this.#storm;
    const damaged = this.#disks.damage();
    for (const { node, fault } of damaged) {
      stage.say(`volume of ${node}, ${this.#moment}: ${fault}`);
      if (this.#moment !== "before a retry" && dice.chance(0.5))
        stage.hosts.get(stage.scene.hosts[node] ?? "")?.losePower(dice.below(REBOOT_MS));
    }
    this.#hasRepaired &&= damaged.length === 0;
    return damaged.length > 0;
  }

  async #answerPause(refusal: RefusedNow): Promise<void> {
    const { operator, stage } = this.#storm;
    const before = this.#options;
    stage.say(`passes when ${refusal.passesWhen}`);
    await this.#followAdvice(refusal);
    const { leader, overrides } = this.#options;
    if (leader !== before.leader) await operator.ask({ do: "abort", who: WHO, reason: "as advised" });
    else await operator.ask({ do: "resume", who: WHO, accept: overrides.slice(before.overrides.length) });
  }

  async #followAdvice({ passesWhen, override, risk = "" }: RefusedNow): Promise<void> {
    const { stage, operator } = this.#storm;
    const leader = /--leader ([a-z]\w*)/.exec(`${passesWhen} ${override}`)?.[1];
    const overriding = { ...this.#options, overrides: [...this.#options.overrides, override ?? ""] };
    if (this.#isReckless && /\bloses?\b/.test(risk)) {
      operator.acceptedLoss = true;
      this.#options = overriding;
    } else if (!this.#hasRepaired && /mount|can be read/.test(passesWhen)) {
      this.#hasRepaired = true;
      this.#disks.mountVolumes();
    } else if (leader) this.#options = { leader, overrides: [] };
    else if (passesWhen.includes("move its data aside")) this.#disks.removeForeignData();
    // This override is no excuse for harm: Muster has said that nothing better is left.
    else if (passesWhen.includes("no other copy that can be read is newer")) this.#options = overriding;
    await stage.pass(REBOOT_MS);
  }
}
