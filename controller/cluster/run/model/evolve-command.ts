/** Applies the start and the end of a command to a run. Pure. */

import { isAuxiliary } from "../../plan/phase-kinds.ts";
import type { EditMap } from "./edit-maps.ts";
import type { OpenCommand, Remedy, Run, Step } from "./run.ts";
import type { RunEvent } from "./run-events.ts";
import { withPhase, withStep } from "./update-run.ts";

type Issued = Extract<RunEvent, { type: "command-issued" }>;
type CommandEnd = Extract<RunEvent, { type: "command-ended" }>;

export function commandIssued(run: Run, event: Issued, edit: EditMap): Run {
  return event.remedy ? remedyIssued(run, event, event.remedy, edit) : stepIssued(run, event, edit);
}

/** Opens the node's step with the issued command, and forgets what the node had achieved before. */
function stepIssued(run: Run, event: Issued, edit: EditMap): Run {
  const { id, node, action, phase, attempt } = event;
  const open: OpenCommand = { id, node, action, phase, issuedAtMs: event.atMs, unsettled: false, remedy: false };
  const achieved = edit(run.achieved);
  const previous = achieved.get(node);
  // An auxiliary phase, such as a hook, leaves what the node itself has achieved. It resets only what a hook has added.
  const keepsAchievement = previous && !previous.hook && isAuxiliary(run.phases[phase]?.plan);
  if (keepsAchievement) achieved.set(node, { ...previous, also: null });
  else achieved.delete(node);
  const step: Step = { is: "open", attempt, command: id, ...findIssuedItem(run, event) };
  // The spread comes last, so that a phase keeps the time of its first command.
  const phases = withPhase(run, phase, (own) => ({ issuedAtMs: event.atMs, ...own }));
  return {
    ...withStep({ ...run, phases }, phase, node, step, edit),
    open: edit(run.open).set(id, event.boot === undefined ? open : { ...open, boot: event.boot }),
    waited: { issuedAtMs: event.atMs, beforeMs: 0, asked: false },
    achieved,
    skipsEvaluatedFor: run.phases[phase]?.plan.part,
    issued: edit(run.issued).set(node, { action, atMs: event.atMs }),
    marks: event.marks ? edit(run.marks).set(node, event.marks) : run.marks,
    debts: unconfirmDebts(run.debts, event),
  };
}

/**
 * Finds which value an issued command is about, if its action is repeated for several values, such as databases. The
 * command may have passed over values that were no longer listed, so the index is looked up from its parameters.
 */
function findIssuedItem(run: Run, { phase, node, parameters }: Issued): { item?: number } {
  const before = run.phases[phase]?.steps.get(node);
  const expected = itemOf(before).item ?? 0;
  const given = Object.values(parameters ?? {});
  const values = run.phases[phase]?.values[node];
  const item = values?.findIndex((value, i) => i >= expected && given.includes(value)) ?? expected;
  return item > expected ? { item } : itemOf(before);
}

/** A start may switch on again what the run has switched off, so the debts that it may undo become unconfirmed. */
function unconfirmDebts(debts: Run["debts"], { node, mayRestore }: Issued): Run["debts"] {
  if (!mayRestore) return debts;
  return debts.map((debt) => {
    const unconfirmed = debt.node === node && mayRestore[debt.what];
    return unconfirmed ? { ...debt, unconfirmed } : debt;
  });
}

/** Records a remedy: a command that ends work which blocks a node. It does not change any node's step. */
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

export function commandEnded(run: Run, event: CommandEnd, edit: EditMap): Run {
  const command = run.open.get(event.id);
  if (!command) return run;
  const open = edit(run.open);
  open.delete(event.id);
  if (command.remedy) {
    const ended = (remedy: Remedy) => (remedy.command === event.id ? { ...remedy, ended: event.ended } : remedy);
    const phases = withPhase(run, command.phase, (p) => ({ ...p, remedies: p.remedies.map(ended) }));
    return { ...run, phases, open, watermark: event.token };
  }
  const step = computeStepAfter(run, command, event);
  const debts = hasSucceeded(event) ? confirmDebts(run.debts, command.node, command.action) : run.debts;
  return { ...withStep(run, command.phase, command.node, step, edit), open, debts, watermark: event.token };
}

const hasSucceeded = ({ ended }: CommandEnd): boolean => ended.outcome === "exited" && ended.code === 0;

/** Returns the node's step after its command has ended. The step is "ahead" again if it needs another command. */
function computeStepAfter(run: Run, command: OpenCommand, event: CommandEnd): Step {
  const phase = run.phases[command.phase];
  const before = phase?.steps.get(command.node);
  const attempt = before && "attempt" in before ? before.attempt : 1;
  // A void command never ran: the step can be tried again, with a new id.
  if (event.ended.outcome === "void") return { is: "ahead", attempt: attempt + 1, ...itemOf(before) };
  const nextItem = (itemOf(before).item ?? 0) + 1;
  const hasMoreValues = nextItem < (phase?.values[command.node]?.length ?? 0);
  if (hasSucceeded(event) && hasMoreValues) return { is: "ahead", attempt: attempt + 1, item: nextItem };
  return { is: "ended", attempt, command: event.id, ended: event.ended, tail: event.tail, ...itemOf(before) };
}

/** Confirms the node's debts that this action causes, now that the action has succeeded. */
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
