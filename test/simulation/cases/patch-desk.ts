/** Starts a patch on a stage and answers it, as an operator would. */
import { jobView } from "../../../controller/api/messages/job-message.ts";
import type { PlanOptions } from "../../../controller/cluster/plan/plan-types.ts";
import type { Orchestrator } from "../../../controller/server/orchestrator.ts";
import { switchesPower } from "../../../controller/store/jobs/scope.ts";
import { readVerb } from "../../../shared/verbs.ts";
import { dice } from "../kernel/dice.ts";
import type { Stage } from "../stage.ts";
import { type SharedCluster, SharedHosts, writeSharedCluster } from "./shared-hosts.ts";

export class PatchDesk {
  readonly stage: Stage;

  constructor(stage: Stage) {
    this.stage = stage;
  }

  get view() {
    const office = this.stage.leader?.office;
    const job = office?.jobs.all().find(({ verb, options }) => verb === "patch" || switchesPower(options));
    return office && job ? jobView(office, job, 0) : null;
  }

  apply = (text: string) => this.call((office) => office.apply("cluster.yaml", text, "ann"));

  /** Returns the refusals: none if it has started. */
  async start(clusters: string[], some: Partial<PlanOptions> = {}, verb = "patch"): Promise<string[]> {
    const options = { overrides: [], without: [], leader: null, ...some };
    const request = {
      verb: readVerb(verb),
      clusters,
      options,
      pin: "",
      who: "ann",
      reason: "",
      ticket: "",
      onPause: "ask",
    } as const;
    const { plan } = await this.call((office) => office.jobs.start(request));
    return plan.plans.flatMap(({ refused }) => refused.map(({ rule, message }) => `${rule}: ${message}`));
  }

  ask = (what: "pause" | "resume" | "skip" | "abort" | "hard-off", host = "") =>
    this.call((office) =>
      office.jobs.request(this.view?.id ?? "order.1", { do: what, who: "ann", cluster: host, reason: "test" }),
    );

  /** The verdict, or why it has paused. */
  async settle(): Promise<string> {
    for (let turns = 0; turns < 4_000 && (this.view?.state ?? "running") === "running"; turns += 1)
      await this.stage.pass(5_000);
    if (this.stage.witness.faults.length > 0) throw new Error(this.stage.witness.faults.join("\n"));
    const { verdict, pause, steps } = this.view ?? {};
    return verdict || pause?.reason || `open: ${steps?.find(({ state }) => state !== "done")?.sentence}`;
  }

  async until(condition: () => boolean): Promise<void> {
    if (!(await this.stage.clock.until(condition, 3_600_000))) throw new Error(`never came: ${this.view?.sentence}`);
  }

  async call<T>(work: (office: Orchestrator) => Promise<T>): Promise<T> {
    await this.stage.someoneLeads();
    const answer = work(this.stage.leader?.office as Orchestrator);
    let isAnswered = false;
    void Promise.allSettled([answer]).then(() => {
      isAnswered = true;
    });
    await this.until(() => isAnswered);
    return await answer;
  }
}

/** `ran`: what the hosts really ran, as "ACTION NODE" or "ACTION HOST". A patch or reboot under a running node is a fault. */
export async function stageSharedHosts(clusters: readonly SharedCluster[], seed = 1, prepare?: (stage: Stage) => void) {
  const world = new SharedHosts(clusters, { dice: dice(seed), controllers: 1 });
  prepare?.(world.stage);
  const desk = new PatchDesk(world.stage);
  const ran: string[] = [];
  world.onCommand = (host, action, node) => {
    if (action === "reboot-needed" || action === "has-updates") return;
    ran.push(`${action} ${node ?? host}`);
    if (!node && !world.nodesOn(host).every(world.isStopped))
      world.stage.witness.fault(`${action} under a node of ${host}`);
  };
  for (const cluster of clusters) await desk.apply(writeSharedCluster(cluster));
  return { world, desk, ran };
}
