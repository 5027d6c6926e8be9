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

function claimEverything<Event extends object>(event: Event): Event {
  const account = { reached: ["db", "store", "other"], hostsOff: [] };
  return "account" in event ? { ...event, verdict: "All is well", account } : event;
}

export const powerBugs: Readonly<Record<string, Flaws>> = {
  "log-out-at-forced-shutdown": { ...sound, keepsLogin: false },
  "start-every-cluster": changeOffice(({ orders, clusters }) => {
    const start = orders.start.bind(orders);
    orders.start = (request) =>
      start(
        request.verb === "start" ? { ...request, clusters: clusters().map(({ cluster }) => cluster.name) } : request,
      );
  }),
  "stop-at-takeover": {
    ...sound,
    controller: () => ({
      ...soundController,
      office: (office) => {
        const options = { overrides: [], without: [], leader: null };
        const about = { pin: "", who: "a bug", reason: "", ticket: "", onPause: "abort" } as const;
        let isDue = office.clusters().length > 0;
        office.onChange(() => {
          if (isDue) office.orders.start({ ...about, verb: "stop", clusters: ["db"], options }).catch(() => undefined);
          isDue = false;
        });
        return office;
      },
    }),
  },
  "report-everything-stopped": {
    ...sound,
    controller: () => ({
      ...soundController,
      journal: (journal) => {
        const append = journal.append.bind(journal);
        journal.append = (log, n, ...events) => append(log, n, ...events.map(claimEverything));
        return journal;
      },
    }),
  },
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
