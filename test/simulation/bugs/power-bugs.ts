/** The deliberate bugs that only power cuts show. */

import type { UnstampedEvent } from "../../../controller/cluster/run/base/decision.ts";
import { decide } from "../../../controller/cluster/run/decide/decide-run.ts";
import type { Run } from "../../../controller/cluster/run/model/run.ts";
import type { Orchestrator } from "../../../controller/server/orchestrator.ts";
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

/** In the starts of the UPS, writes another event in place of a node's command. */
const replaceStart = (replace: (run: Run, node: string) => UnstampedEvent | null): Flaws => ({
  ...sound,
  controller: () => ({
    ...soundController,
    think: (run, input) => {
      const decision = decide(run, input);
      if (run.plan.verb !== "start" || run.approval?.is !== "armed") return decision;
      const [event] = decision.effects.flatMap((one) =>
        one.do === "append" && one.event.type === "command-issued" ? (replace(run, one.event.node) ?? []) : [],
      );
      return event ? { ...decision, effects: [{ do: "append", event }] } : decision;
    },
  }),
});

export const powerBugs: Readonly<Record<string, Flaws>> = {
  "give-up-after-takeover": replaceStart(({ epoch }) =>
    epoch > 1 ? { type: "abort-asked", who: "a bug", reason: "" } : null,
  ),
  "skip-rebooted-host": replaceStart(({ boots }, node) =>
    node.endsWith("3") && !boots?.get(node)?.endsWith("-1")
      ? { type: "skipped", node, who: "a bug", reason: "" }
      : null,
  ),
  "log-out-at-forced-shutdown": { ...sound, keepsLogin: false },
  "start-every-cluster": changeOffice(({ jobs, clusters }) => {
    const start = jobs.start.bind(jobs);
    jobs.start = (request) =>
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
          if (isDue) office.jobs.start({ ...about, verb: "stop", clusters: ["db"], options }).catch(() => undefined);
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
  "stop-all-at-once": changeOffice(({ jobs }) => {
    const plan = jobs.plan.bind(jobs);
    jobs.plan = async (...asked) => {
      const made = await plan(...asked);
      return {
        ...made,
        steps: made.steps.map((step) => (made.deadline && step.verb === "stop" ? { ...step, after: [] } : step)),
      };
    };
  }),
};
