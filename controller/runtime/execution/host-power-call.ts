/** Checks whether the hosts of a finished stop may lose power, when the run's decision asks for that, and keeps the answer. */
import { overridesOf } from "../../cluster/plan/checks/overrides.ts";
import { BOOT_UNSAFE, type PowerBlocker } from "../../cluster/plan/hosts-down/host-power.ts";
import type { DecisionInput, Effect } from "../../cluster/run/base/decision.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import { listUnverified } from "../../cluster/run/model/run-summary.ts";
import type { PowerQuestion } from "../planning/check-host-power.ts";

/** Lists the reasons why the hosts must not lose power. Never rejects. */
export type CheckHostPower = (question: PowerQuestion) => Promise<PowerBlocker[]>;

export class HostPowerCall {
  answer: DecisionInput["hostPower"];
  #isPending = false;
  readonly #check: CheckHostPower;
  readonly #onAnswer: () => void;

  constructor(check: CheckHostPower, onAnswer: () => void) {
    this.#check = check;
    this.#onAnswer = onAnswer;
  }

  request(run: Run, effects: readonly Effect[]): void {
    if (this.#isPending || !effects.some((effect) => effect.do === "check-host-power")) return;
    this.#isPending = true;
    const { name, nodes } = run.cluster;
    const unverified = new Set(listUnverified(run));
    void this.#check({
      hosts: [...new Set(nodes.map(({ host }) => host))],
      wholeClusters: [name],
      acceptsBoot: overridesOf(run.plan).some(({ rule }) => rule === BOOT_UNSAFE),
      findState: (cluster, node) => {
        if (cluster !== name) return undefined;
        return unverified.has(node) ? "unknown" : "stopped";
      },
    }).then((blockers) => {
      this.#isPending = false;
      this.answer = { watermark: run.watermark, blockers };
      this.#onAnswer();
    });
  }
}
