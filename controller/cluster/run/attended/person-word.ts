/**
 * What a person tells a manual run with `resume --override`: that they ran a command, or that a node is fine although its gate is shut.
 * Pure.
 */

import { routeProbes } from "../../../../shared/definition/coordinator.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { MusterError } from "../../../../shared/errors.ts";
import { spokenState } from "../../plan/node-states.ts";
import { issuesCommands } from "../../plan/phase-kinds.ts";
import type { Choice } from "../base/choice.ts";
import { askFor } from "../base/choice.ts";
import type { DecisionInput, UnstampedEvent } from "../base/decision.ts";
import { listPending } from "../model/evolve-manual.ts";
import { currentPhase, getActingNode, isOver, type Run } from "../model/run.ts";
import type { IssuedCommand } from "../model/run-events.ts";
import { truncateEvidence } from "../model/truncate-evidence.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";

/**
 * The override word that confirms a command. Each word names one command or one gate, so that a request that is sent twice cannot answer
 * for the next one.
 */
const nameCommand = ({ id }: IssuedCommand): string => `ran:${id.slice(id.indexOf("/") + 1)}`;

export const isConfirmation = (word: string): boolean => word.startsWith("ran:");
export const isOverruling = (word: string): boolean => word.startsWith("gate:");

export interface ShutGate {
  readonly word: string;
  readonly phase: number;
  readonly node: string;
  readonly condition: string;
  readonly evidence: string;
  /** `unread`: it is unknown whether the condition is met. `advancing`: the node reports progress towards it. `shut`: it is not met. */
  readonly standing: "unread" | "advancing" | "shut";
  /** The probes that the condition reads, grouped by the node that answers them. */
  readonly probes: readonly { readonly node: string; readonly probes: readonly string[] }[];
}

/** The gates that a manual run waits for. A node that is seen to still need its command has no such gate. */
function listShutGates(run: Run, input: DecisionInput): ShutGate[] {
  const current = currentPhase(run);
  if (!run.options?.manual || !current || (run.status.is !== "running" && run.status.is !== "paused")) return [];
  const { definition } = input;
  const { plan, steps } = current.phase;
  const condition = plan.until ?? definition.requirements[plan.enough?.[0] ?? ""]?.show;
  if (condition === undefined || !definition.conditions[condition]) return [];
  const unfinished = [...steps].filter(([, step]) => !isOver(step));
  return (plan.mode === "serial" && issuesCommands(plan) ? unfinished.slice(0, 1) : unfinished).flatMap(
    ([node, step]): ShutGate[] => {
      const { verdict, probeRequest, movement } = evaluateNode(run, input, node, condition, 0);
      const needsCommand = issuesCommands(plan) && step.is === "ahead" && verdict.holds !== "unknown";
      if (verdict.holds === "yes" || needsCommand || probeRequest.do !== "probe") return [];
      const probes = routeProbes({ cluster: run.cluster, definition }, probeRequest);
      const evidence = truncateEvidence(verdict.evidence);
      const standing = verdict.holds === "unknown" ? "unread" : movement.progress ? "advancing" : "shut";
      return [
        { standing, word: `gate:${current.index}/${node}`, phase: current.index, node, condition, evidence, probes },
      ];
    },
  );
}

/** Finds the shut gate that a person's words name. Throws MusterError("wrong-run-state") if there is none. */
export function findShutGate(run: Run, input: DecisionInput, words: readonly string[]): ShutGate {
  const gate = listShutGates(run, input).find(({ word }) => word === words.join());
  if (!gate) throw refuse(run, words, "gate that is shut");
  return gate;
}

/** The event by which a person confirms a pending command. Throws MusterError("wrong-run-state") if the words name none. */
export function confirmCommand(run: Run, who: string, words: readonly string[]): UnstampedEvent {
  const { command } = listPending(run).find((one) => nameCommand(one.command) === words.join()) ?? {};
  if (!command) throw refuse(run, words, "command that it waits for");
  return { type: "command-performed", id: command.id, who, evidence: `${who} confirmed ${command.action}` };
}

const refuse = ({ id }: Run, words: readonly string[], what: string): MusterError =>
  new MusterError(
    "wrong-run-state",
    `run ${id}: ${words.join(", ")} does not name one ${what} now; see: muster why ${id}`,
  );

const acceptWord = ({ id }: Run, word: string): Pick<Choice, "command" | "asks" | "accept"> =>
  askFor({ do: "resume", target: id, overrides: [word] });

/** Whether a person must confirm the command, because no probe shows that it has run. */
export const needsConfirmation = ({ phases }: Run, { phase, node, remedy }: IssuedCommand): boolean =>
  remedy !== undefined || phases[phase]?.plan.until === null || phases[phase]?.values[node] !== undefined;

/** Whether an automatic run would continue if this command failed. */
export const mayFail = ({ phases }: Run, { actions }: Definition, { phase, action }: IssuedCommand): boolean =>
  phases[phase]?.plan.until === null && actions[action]?.optional === true;

export const offerConfirmation = (run: Run, command: IssuedCommand): Choice => ({
  does: `confirm that you ran ${command.action} on ${getActingNode(command.id)}`,
  ...acceptWord(run, nameCommand(command)),
  follows: needsConfirmation(run, command)
    ? "recorded with your name, as confirmed and not as seen"
    : "recorded with your name; Muster still waits until it sees the result",
});

/** How many gates a person is offered to overrule. More would hide the other choices. The next ones are offered as these are resolved. */
const MAX_OFFERED = 5;

export const offerOverruling = (run: Run, input: DecisionInput, isOffered: (gate: ShutGate) => boolean): Choice[] =>
  listShutGates(run, input)
    .filter(isOffered)
    .slice(0, MAX_OFFERED)
    .map(({ word, node, condition }) => {
      const { what, state } = spokenState(input.definition, node, condition);
      return {
        does: `continue because you know that ${what} is ${state}`,
        ...acceptWord(run, word),
        follows:
          "if you are wrong, the next command comes too early, which can cause a failover or lose data. The probes' answers are kept, and the run ends as not verified",
      };
    });
