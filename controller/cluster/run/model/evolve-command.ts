/** Applies the start and the end of a command to a run. Pure. */

import { isAuxiliary } from "../../plan/phase-kinds.ts";
import type { EditMap } from "./edit-maps.ts";
import type { OpenCommand, Remedy, Run, Step } from "./run.ts";
import type { RunEvent } from "./run-events.ts";
import { withPhase, withStep } from "./update-run.ts";

type Issued = Extract<RunEvent, { type: "command-issued" }>;

export function commandIssued(run: Run, event: Issued, edit: EditMap): Run {
  return event.remedy ? remedyIssued(run, event, event.remedy, edit) : stepIssued(run, event, edit);
}

function stepIssued(run: Run, event: Issued, edit: EditMap): Run {
  const { id, node, action, phase, attempt } = event;
  const open: OpenCommand = { id, node, action, phase, issuedAtMs: event.atMs, unsettled: false, remedy: false };
  const achieved = edit(run.achieved);
  const known = achieved.get(node);
  // A hook does not change what the node itself has achieved.
  if (known && !known.hook && isAuxiliary(run.phases[phase]?.plan)) achieved.set(node, { ...known, also: null });
  else achieved.delete(node);
  const before = run.phases[phase]?.steps.get(node);
  // The command may have passed over values that were no longer listed.
  const from = itemOf(before).item ?? 0;
  const given = Object.values(event.parameters ?? {});
  const item = run.phases[phase]?.values[node]?.findIndex((value, i) => i >= from && given.includes(value)) ?? from;
  return {
    ...withStep(
      { ...run, phases: withPhase(run, phase, (own) => ({ issuedAtMs: event.atMs, ...own })) },
      phase,
      node,
      { is: "open", attempt, command: id, ...(item > from ? { item } : itemOf(before)) },
      edit,
    ),
    open: edit(run.open).set(id, event.boot === undefined ? open : { ...open, boot: event.boot }),
    waited: { issuedAtMs: event.atMs, beforeMs: 0, asked: false },
    achieved,
    skipsEvaluatedFor: run.phases[phase]?.plan.part,
    issued: edit(run.issued).set(node, { action, atMs: event.atMs }),
    marks: event.marks ? edit(run.marks).set(node, event.marks) : run.marks,
    debts: unconfirmDebts(run.debts, event),
  };
}

function unconfirmDebts(debts: Run["debts"], { node, mayRestore }: Issued): Run["debts"] {
  if (!mayRestore) return debts;
  return debts.map((debt) => {
    const unconfirmed = debt.node === node && mayRestore[debt.what];
    return unconfirmed ? { ...debt, unconfirmed } : debt;
  });
}

function remedyIssued(
  run: Run,
  { id, node, action, phase, atMs }: Issued,
  about: { readonly node: string; readonly of: string },
  edit: EditMap,
): Run {
  const open: OpenCommand = { id, node, action, phase, issuedAtMs: atMs, unsettled: false, remedy: true };
  const remedy = { command: id, action, ...about, ended: null };
  return {
    ...run,
    open: edit(run.open).set(id, open),
    phases: withPhase(run, phase, (p) => ({ ...p, remedies: [...p.remedies, remedy] })),
  };
}

export function commandEnded(run: Run, event: Extract<RunEvent, { type: "command-ended" }>, edit: EditMap): Run {
  const command = run.open.get(event.id);
  if (!command) return run;
  const open = edit(run.open);
  open.delete(event.id);
  if (command.remedy) {
    const ended = (remedy: Remedy) => (remedy.command === event.id ? { ...remedy, ended: event.ended } : remedy);
    const phases = withPhase(run, command.phase, (p) => ({ ...p, remedies: p.remedies.map(ended) }));
    return { ...run, phases, open, watermark: event.token };
  }
  const phase = run.phases[command.phase];
  const before = phase?.steps.get(command.node);
  const attempt = before && "attempt" in before ? before.attempt : 1;
  const item = itemOf(before).item ?? 0;
  const more = item + 1 < (phase?.values[command.node]?.length ?? 0);
  const wentWell = event.ended.outcome === "exited" && event.ended.code === 0;
  // A void command never ran: the step can be tried again, with a new id.
  const step: Step =
    event.ended.outcome === "void"
      ? { is: "ahead", attempt: attempt + 1, ...itemOf(before) }
      : wentWell && more
        ? { is: "ahead", attempt: attempt + 1, item: item + 1 }
        : { is: "ended", attempt, command: event.id, ended: event.ended, tail: event.tail, ...itemOf(before) };
  const debts = wentWell ? confirmDebts(run.debts, command.node, command.action) : run.debts;
  return { ...withStep(run, command.phase, command.node, step, edit), open, debts, watermark: event.token };
}

function confirmDebts(debts: Run["debts"], node: string, action: string): Run["debts"] {
  const caused = debts.filter((debt) => debt.node === node && debt.unconfirmed === action);
  if (caused.length === 0) return debts;
  return debts.map((debt) => {
    const { unconfirmed: _, ...confirmed } = debt;
    return caused.includes(debt) ? confirmed : debt;
  });
}

/** The index of the value that the node's command is about. Absent if there is only one command. */
export const itemOf = (step: Step | undefined): { item?: number } =>
  step && "item" in step && step.item !== undefined ? { item: step.item } : {};

/**
 * Marks a command as acknowledged: the agent answered, so it needs no resolving. Not in the journal, because a takeover
 * must ask again.
 */
export function acknowledge(run: Run, id: string): Run {
  const command = run.open.get(id);
  if (!command?.unsettled) return run;
  return { ...run, open: new Map(run.open).set(id, { ...command, unsettled: false }) };
}
