/** Deliberate bugs that drop a safeguard of a rollout. */
import type { PlanOptions } from "../../../controller/cluster/plan/plan-types.ts";
import { decide } from "../../../controller/cluster/run/decide/decide-run.ts";
import { currentPhase, type Run } from "../../../controller/cluster/run/model/run.ts";
import { type ControllerFlaws, type Flaws, sound, soundController } from "./flaws.ts";

const withFlaw = (flaw: Partial<ControllerFlaws>): Flaws => ({
  ...sound,
  controller: () => ({ ...soundController, ...flaw }),
});
const misread = (change: (run: Run) => Run): Flaws => withFlaw({ think: (run, input) => decide(change(run), input) });

export const rolloutBugs: Record<string, Flaws> = {
  "repeats-without-canary": withFlaw({
    office: (office) => {
      const [plan, start] = [office.plan.bind(office), office.start.bind(office)];
      const drop = (cluster: string, verb: string, options: PlanOptions): PlanOptions => {
        const isRepeated = verb === "restart" && office.runs(cluster).length > 0;
        return isRepeated ? { ...options, canary: false, noCanary: true, overrides: ["trial-failed"] } : options;
      };
      office.plan = (cluster, verb, options) => plan(cluster, verb, drop(cluster, verb, options));
      office.start = (request) =>
        start({ ...request, pin: "", options: drop(request.cluster, request.verb, request.options) });
      return office;
    },
  }),
  "resume-forgets-crash": misread((run) => (run.pauses > 0 ? { ...run, instances: {} } : run)),
  "no-site-check-after-canary": misread((run) => {
    const { rollout } = run.plan;
    const isStop = currentPhase(run)?.phase.plan.part === "stop";
    return rollout && isStop ? { ...run, plan: { ...run.plan, rollout: { ...rollout, checks: [] } } } : run;
  }),
  "retries-in-usual-order": misread((run) => (run.pauses > 0 ? { ...run, trials: {}, instances: {} } : run)),
};
