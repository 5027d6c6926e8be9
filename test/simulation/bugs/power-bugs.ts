/** The deliberate bugs that only power cuts show. */
import type { Orchestrator } from "../../../controller/orchestrator/orchestrator.ts";
import { type Flaws, sound, soundController } from "./flaws.ts";

const changeOffice = (change: (office: Orchestrator) => void): Flaws => ({
  ...sound,
  controller: () => ({
    ...soundController,
    office: (office) => {
      change(office);
      return office;
    },
  }),
});

export const powerBugs: Readonly<Record<string, Flaws>> = {
  "log-out-at-forced-shutdown": { ...sound, keepsLogin: false },
  "start-every-cluster": changeOffice(({ orders, clusters }) => {
    const start = orders.start.bind(orders);
    orders.start = (request) =>
      start(
        request.verb === "start" ? { ...request, clusters: clusters().map(({ cluster }) => cluster.name) } : request,
      );
  }),
  "stop-all-at-once": changeOffice(({ orders }) => {
    const plan = orders.plan.bind(orders);
    orders.plan = async (...asked) => {
      const made = await plan(...asked);
      return {
        ...made,
        steps: made.steps.map((step) => (made.deadline && step.verb === "stop" ? { ...step, after: [] } : step)),
      };
    };
  }),
};
