/** The deliberate bugs that only reboots with autostart show. */
import { unknown } from "../../../agent/probes/probe-answer.ts";
import type { AutostartDecision } from "../../../controller/jobs/power/autostart/decide-autostart.ts";
import type { Journal } from "../../../controller/journal/journal-api.ts";
import type { Orchestrator } from "../../../controller/server/orchestrator.ts";
import type { ControlData } from "../../../shared/parsers/controldata.ts";
import { type ControllerFlaws, type Flaws, sound, soundController } from "./flaws.ts";

type Stored = Awaited<ReturnType<Journal["all"]>>["events"][number];

/** A controller that takes over folds the journal with these events changed, and without a snapshot's help. */
const misread = (change: (event: Record<string, unknown>) => object): Flaws => ({
  ...sound,
  hasSnapshots: false,
  controller: () => ({
    ...soundController,
    journal: (journal) => {
      const all = journal.all.bind(journal);
      const reread = (one: Stored): Stored => ({ ...one, event: change(one.event as Record<string, unknown>) });
      journal.all = async () => {
        const read = await all();
        return { ...read, events: read.events.map(reread) };
      };
      return journal;
    },
  }),
});

const inController = (build: () => Partial<ControllerFlaws>): Flaws => ({
  ...sound,
  controller: () => ({ ...soundController, ...build() }),
});

/** Learns nothing of the nodes that autostart leaves out. */
function ignoreLeftOut(): Partial<ControllerFlaws> {
  let leader: Orchestrator | undefined;
  return {
    office(office) {
      leader = office;
      return office;
    },
    observation(seen, retained) {
      const decision = leader?.autostart.describe(seen.cluster) as AutostartDecision | null;
      const isLeftOut = decision?.start?.without.includes(seen.node);
      return { observation: isLeftOut ? { ...seen, yields: unknown("it is left out") } : seen, retained };
    },
  };
}

/** Only the general alarms about stopped nodes remain. */
function hideBlockedStart(office: Orchestrator): Orchestrator {
  const describe = office.autostart.describe.bind(office.autostart);
  office.autostart.describe = (name) => (describe(name)?.state === "blocked" ? null : describe(name));
  return office;
}

const overlookShutdown: ControllerFlaws["observation"] = (observation, retained) => {
  const { probe, yields } = observation;
  if (probe !== "controldata" || yields.result !== "seen") return { observation, retained };
  const { shutdownEnd: _, ...value } = yields.value as ControlData;
  return { observation: { ...observation, yields: { ...yields, value } }, retained };
};

export const rebootBugs: Readonly<Record<string, Flaws>> = {
  // Takes a person's stop for one of the UPS, after which a start is owed.
  "start-what-a-person-stopped": misread((event) =>
    event.type === "run-created" && !event.approval ? { ...event, approval: { is: "armed", who: "" } } : event,
  ),
  "start-what-was-down-before": misread((event) => (event.type === "nodes-seen" ? { ...event, down: [] } : event)),
  "forget-what-ran": misread((event) => (event.type === "nodes-seen" ? { ...event, up: {} } : event)),
  "leave-a-stopped-copy-unread": inController(ignoreLeftOut),
  "hide-a-blocked-start": inController(() => ({ office: hideBlockedStart })),
  "overlook-a-leaders-shutdown": inController(() => ({ observation: overlookShutdown })),
};
