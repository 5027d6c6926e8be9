/** The person at the controls of a simulated rollout. */
import type { PlanOptions } from "../../../controller/plan/plan-types.ts";
import type { OperatorRequest } from "../../../controller/run/operator-request.ts";
import { choicesOf } from "../../../controller/run/pause-options.ts";
import { MusterError } from "../../../shared/errors.ts";
import { recommendFirst } from "../../../shared/wire/recommend-first.ts";
import { ChangedRun, chooseScene } from "../changes/changed-run.ts";
import { listTakenDown } from "../judge/trials.ts";
import type { AnyHosts } from "../products/any-product.ts";
import type { ProductModel } from "../products/model.ts";
import type { SimulateOptions } from "../simulate.ts";

export const VERBS = ["roll", "restart", "patch"] as const;
export type Verb = (typeof VERBS)[number];
const WITHIN_MS = 3_600_000;
const scenes = new WeakMap<ProductModel, ReturnType<typeof chooseScene>>();

export class RolloutDesk extends ChangedRun {
  siteFailure: string | null = null;
  /** The models of the three named products have its `fault` too. */
  readonly world = this.stage.world as AnyHosts;

  constructor(model: ProductModel, options: SimulateOptions) {
    const scene = scenes.get(model) ?? chooseScene(model);
    scenes.set(model, scene);
    super(model, scene(), "roll", options);
    this.world.inStorm = false;
    for (const controller of this.stage.controllers)
      controller.askSite = async () => ({ failure: this.siteFailure, waitsMs: 20_000 });
  }

  /** Returns the refusals. */
  async type(verb: Verb | "start", some: Partial<PlanOptions> = {}): Promise<string[]> {
    const { cluster } = this.stage.scene;
    this.stage.say(`muster ${verb} ${JSON.stringify(some)}`);
    const options = { overrides: [], without: [], leader: null, ...some };
    const request = { cluster, verb, options, pin: "", who: "ann", reason: "", ticket: "", onPause: "ask" } as const;
    try {
      if (verb === "patch") return await this.desk.start([cluster], { reboot: "never", ...some });
      const { plan } = await this.desk.call((office) => office.start(request));
      return plan.refused.map(({ rule, message }) => `${rule}: ${message}`);
    } catch (error) {
      if (error instanceof MusterError) return [error.message];
      throw error;
    }
  }

  async takeFirstChoice(): Promise<void> {
    const { run, definition } = this.operator.open ?? {};
    if (!run || !definition) return;
    const sight = { observations: this.office.observations, now: this.office.now() };
    const choice = recommendFirst({
      choices: choicesOf(run, definition, sight).map((one) => ({ asks: "", ...one })),
    }).choices.find(({ asks }) => asks);
    if (!choice) return;
    if (choice.accept?.some((rule) => rule !== "roles-changed"))
      this.stage.witness.fault(`choice 1 is a waiver: ${choice.command}`);
    const { is } = await this.operator.ask({
      do: choice.asks,
      who: "ann",
      accept: [],
      reason: "",
      ...choice,
    } as OperatorRequest);
    if (is === "refused") this.stage.witness.fault(`choice 1 was refused: ${choice.command}`);
  }

  /** The injected crash of a leaf makes SingleStore fail over, whatever a controller does. */
  judgeHarms(crashed: string | null): void {
    for (const { message } of this.world.harms)
      if (!message.endsWith(`were promoted because ${crashed} went away`)) this.stage.witness.fault(`harm: ${message}`);
  }

  restartController(): void {
    this.stage.controllers[0]?.stop();
    this.stage.controllers[0]?.start();
  }

  async awaitDown(count: number): Promise<string> {
    const find = () => [...new Set(listTakenDown(this.stage))][count - 1] ?? "";
    await this.stage.clock.until(() => find() !== "" && !this.isRunning(find()), WITHIN_MS);
    return find();
  }
}
