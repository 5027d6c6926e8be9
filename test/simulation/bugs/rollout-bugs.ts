/** Deliberate bugs that drop a safeguard of a rollout. */
import { decide } from "../../../controller/run/decide/decide-run.ts";
import { currentPhase, type Run } from "../../../controller/run/model/run.ts";
import { type ControllerFlaws, type Flaws, sound, soundController } from "./flaws.ts";

const withFlaw = (flaw: Partial<ControllerFlaws>): Flaws => ({
  ...sound,
  controller: () => ({ ...soundController, ...flaw }),
});
const misread = (change: (run: Run) => Run): Flaws => withFlaw({ think: (run, input) => decide(change(run), input) });

export const rolloutBugs: Record<string, Flaws> = {
  "repeats-without-canary": withFlaw({
    office: (office) => {
      const start = office.start.bind(office);
      office.start = (request) => {
        const isRepeated = request.verb === "restart" && office.runs(request.cluster).length > 0;
        const dropped = isRepeated && { noCanary: true, overrides: ["trial-failed"] };
        return start({ ...request, options: { ...request.options, ...dropped } });
      };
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
