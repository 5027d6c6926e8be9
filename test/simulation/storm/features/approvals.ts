/** A second person must approve each change. Mostly they do so at once. */

import { isUnattendedRequest } from "../../../../controller/cluster/plan/origin.ts";
import { addToClusterFile, type Feature } from "../feature.ts";

const NOTICED_MS = 300_000;

export const approvals: Feature = {
  chance: 0.35,
  disturbs: true,
  setUp({ clusters: [main] }, dice) {
    addToClusterFile(main, "approval: true");
    return (site, noteActive) => {
      let isAway = false;
      /** Approvals that no run or order has used yet. */
      let given = 0;
      const judgeStart = (log: string): void => {
        noteActive();
        given -= 1;
        // A run whose beginning NATS has lost may begin again.
        if (given < 0 && site.stage.nats.losses === 0) site.fault(`approval: ${log} began without a second person`);
      };
      site.stage.witness.onEvent.add((log, _n, event) => {
        if (event.type === "run-created" && !event.parentJob && event.cluster.name === site.main.name) judgeStart(log);
      });
      site.stage.witness.onJobEvent.add((event, log) => {
        const isOfMain = "steps" in event && event.steps.some(({ cluster }) => cluster === site.main.name);
        if (isOfMain && !isUnattendedRequest(event.options)) judgeStart(log);
      });
      const answer = async (verb: "approve" | "decline", id: string): Promise<void> => {
        const { exit } = await site.type(`${verb} ${id}${verb === "approve" ? " --yes" : ""}`, "bob");
        if (verb === "approve" && [2, 3].includes(exit)) given = Math.max(0, given - 1);
      };
      const listWaiting = async (): Promise<string[]> => {
        const { exit, screen } = await site.read("approvals -o json");
        const all: { id: string; state: string }[] = exit === 0 ? JSON.parse(screen).approvals : [];
        return all.flatMap(({ id, state }) => (state === "waiting" ? id : []));
      };
      // Some commands, such as an undo, do not return before their work has ended.
      const answerAtLast = (): void => {
        const waiting = site.typingForMs > NOTICED_MS && !isAway ? (site.office?.approvals.all() ?? []) : [];
        for (const { id } of waiting.filter(({ status }) => status.is === "waiting")) {
          given += 1;
          site.office?.approvals.approve(id, { who: "bob", shown: "" }).catch(() => undefined);
        }
        site.stage.clock.after(NOTICED_MS, answerAtLast);
      };
      site.stage.clock.after(NOTICED_MS, answerAtLast);
      return {
        beforeTyping(line, user) {
          given += Number(user === "bob" && line.startsWith("approve "));
        },
        async afterTyping(screen) {
          if (isAway || !/muster approve (?!--help)/.test(screen)) return;
          for (const id of await listWaiting()) await answer("approve", id);
        },
        disturbances: {
          "the approver is away"() {
            isAway = true;
          },
          async "the approver answers late"(draw) {
            for (const id of await listWaiting()) await answer(draw.pick(["approve", "decline"] as const), id);
          },
        },
        async calm() {
          isAway = false;
          for (const id of await listWaiting()) await answer(dice.pick(["approve", "decline"] as const), id);
        },
      };
    };
  },
};
