/** Applies the events of a manual run, in which a person runs the commands. Pure. */

import { isAuxiliary, issuesCommands } from "../../plan/phase-kinds.ts";
import type { EditMap } from "./edit-maps.ts";
import { commandEnded, commandIssued } from "./evolve-command.ts";
import { reverifying } from "./evolve-request.ts";
import { getActingNode, isOver, type ManualWork, type Run, type ShownCommand } from "./run.ts";
import type { ManualEvent } from "./run-events.ts";
import { withStep } from "./update-run.ts";

const NO_WORK: ManualWork = { shown: [], confirmed: [], disagreements: [] };

export function evolveManual(run: Run, event: ManualEvent & { readonly atMs: number }, edit: EditMap): Run {
  const work = run.manual ?? NO_WORK;
  const { atMs } = event;
  switch (event.type) {
    case "command-shown": {
      const { command, typed, wasIn } = event;
      const others = listPending(run).filter((one) => one.command.id !== command.id);
      const isRepeated = work.shown.some((one) => one.command.id === command.id);
      // The person may act at any moment, so the node's earlier state is no longer relied on.
      const { achieved, marks, debts } = commandIssued(run, { ...command, atMs }, (map) => new Map(map));
      const shown = [...others, { command, typed, wasIn, isRepeated, isWithdrawn: false }];
      const before = event.instance && { instances: { [command.node]: event.instance, ...work.instances } };
      return { ...run, achieved, marks, debts, manual: { ...work, shown, ...before } };
    }
    case "command-withdrawn":
      return { ...run, ...withdrawShown(run, event.id) };
    case "command-performed": {
      const { id, who, evidence, token } = event;
      const { command } = work.shown.find((one) => one.command.id === id) ?? {};
      if (!command) return run;
      const begun = commandIssued(run, { ...command, atMs }, edit);
      const ended = { outcome: "exited", code: 0 } as const;
      const isUnseen = who !== null && run.phases[command.phase]?.plan.until === null;
      return {
        ...commandEnded(begun, { type: "command-ended", id, ended, tail: [evidence], token, atMs }, edit),
        manual: {
          ...work,
          shown: work.shown.filter((one) => one.command.id !== id),
          confirmed: [
            ...work.confirmed,
            ...(isUnseen ? [{ action: command.action, node: getActingNode(id), who }] : []),
          ],
        },
      };
    }
    case "gate-overruled": {
      const { phase, node, who, condition, evidence, token } = event;
      const achieved = edit(run.achieved);
      if (!isAuxiliary(run.phases[phase]?.plan)) achieved.delete(node);
      const next = withStep(run, phase, node, { is: "overruled", who, evidence }, edit);
      const disagreements = [...work.disagreements, { phase, node, who, condition, evidence }];
      return reverifying({ ...next, achieved, manual: { ...work, disagreements } }, token);
    }
  }
}

/**
 * Withdraws the shown command with this id, or all shown commands if there is no id. Nothing is checked during a pause or a takeover, so no
 * command is known to be safe then.
 */
export function withdrawShown({ manual }: Run, id?: string): Pick<Run, "manual"> {
  if (!manual) return {};
  const shown = manual.shown.map((one) =>
    (id ?? one.command.id) === one.command.id ? { ...one, isWithdrawn: true } : one,
  );
  return { manual: { ...manual, shown } };
}

/** Lists the commands that were shown and that the person may still run, including the withdrawn ones. */
export const listPending = ({ manual, phases }: Run): ShownCommand[] =>
  (manual?.shown ?? []).filter(({ command: { phase, node, remedy } }) => {
    const step = phases[phase]?.steps.get(remedy?.node ?? node);
    return phases[phase]?.state === "begun" && step !== undefined && !isOver(step);
  });

/** The commands that the person is asked to run now. */
export const listShown = (run: Run): ShownCommand[] =>
  run.status.is === "running" ? listPending(run).filter(({ isWithdrawn }) => !isWithdrawn) : [];

/**
 * Whether a person has vouched for this node, and no command has changed it since. With `condition`, only a word on that condition counts.
 */
export const isVouchedFor = ({ manual, phases }: Run, name: string, condition?: string): boolean =>
  (manual?.disagreements ?? []).some(
    (one) =>
      one.node === name &&
      (condition ?? one.condition) === one.condition &&
      phases
        .slice(one.phase + 1)
        .every(({ plan, steps }) => !issuesCommands(plan) || (steps.get(name)?.is ?? "ahead") === "ahead"),
  );
