/**
 * Describes how to do each phase of a plan without Muster: on which host, as which user, with which command, and what
 * to check before the next one. Everything comes from the definition. Pure.
 */
import { type ClusterNode, nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { issuesCommands } from "../phase-kinds.ts";
import type { Plan, PlannedPhase, PlanRequest } from "../plan-types.ts";
import { probesReadBy } from "../required-probes.ts";
import { beginWork } from "./before-start.ts";
import { checkLines } from "./check-lines.ts";
import { commandLines, findRestoringPhase, firstLines } from "./command-lines.ts";
import { finishStep } from "./finish-step.ts";
import { askProbe } from "./probe-lines.ts";
import { enoughWork, requiredWork } from "./requirement-work.ts";
import { rolesWork } from "./roles-work.ts";
import { grouped, type HandLine, type HandWork, type OnNode, type RunbookInput, say, spoken } from "./runbook-steps.ts";
import { typedCommand } from "./typed-command.ts";

/**
 * Returns a function that describes a phase's work by hand. `request` is what the plan was made from; its observations fill in values that
 * a person would otherwise have to find.
 */
export function runbookWork(plan: Plan, request: PlanRequest): (phase: PlannedPhase) => HandWork[] {
  const { cluster, definition, readObservation, clusterRecord } = request;
  const input = {
    plan,
    request,
    definition,
    snapshot: { cluster, definition, readObservation, baseline: clusterRecord.baseline },
  };
  return (phase) => finishStep(input, handWork(input, phase));
}

function handWork(input: RunbookInput, phase: PlannedPhase): HandWork[] {
  if (phase.kind === "roll-call") return beginWork(input);
  const restoring = phase.nodes.map((node) => findRestoringPhase(input, phase, node));
  if (restoring[0] && restoring.every(Boolean)) {
    const lines = [say(`Nothing to do, if the step "${restoring[0].name}" has passed.`)];
    return grouped(
      input.snapshot.cluster,
      "each",
      phase.nodes.map((node) => ({ node, lines })),
    );
  }
  if (!issuesCommands(phase)) return gateWork(input, phase);
  const steps = phase.proxies?.steps.map((step) => say(step));
  const proxies = steps?.length
    ? [{ where: "on the proxies, around the commands below", nodes: [], lines: steps }]
    : [];
  const before = [...rolesWork(input, phase), ...requiredWork(input, phase), ...proxies];
  return [...before, ...(inTurn(input, phase) ? serialWork(input, phase) : parallelWork(input, phase))];
}

/** Whether the phase goes node by node. That is also so if something must be done node by node before a command that could run on all. */
function inTurn({ definition }: RunbookInput, phase: PlannedPhase): boolean {
  if (phase.kind === "task" && (phase.atOnce ?? Infinity) < phase.nodes.length) return true;
  return (
    phase.mode === "serial" || (phase.ifNeeded !== undefined && definition.actions[phase.ifNeeded]?.alone === true)
  );
}

function serialWork(input: RunbookInput, phase: PlannedPhase): HandWork[] {
  const { cluster } = input.snapshot;
  const work = nodesOf(input, phase).map((node) => ({
    node: node.name,
    lines: [...actLines(input, phase, node), ...(phase.enough ? [] : goalLines(input, phase, node))],
  }));
  return [...grouped(cluster, "in turn", work), ...blockedWork(input, phase), ...enoughWork(input, phase)];
}

function parallelWork(input: RunbookInput, phase: PlannedPhase): HandWork[] {
  const { cluster } = input.snapshot;
  const on = (names: readonly string[], lines: (node: ClusterNode) => HandLine[]): OnNode[] =>
    names.map((name) => ({ node: name, lines: lines(nodeNamed(cluster, name)) }));
  const acts = on(phase.nodes, (node) => actLines(input, phase, node));
  const checks = on([...phase.nodes, ...phase.already], (node) => [
    ...(phase.already.includes(node.name) ? ALREADY : []),
    ...(phase.enough ? [] : goalLines(input, phase, node)),
  ]);
  return [
    ...grouped(cluster, { apartMs: phase.staggerMs }, acts),
    ...grouped(cluster, "each", checks),
    ...enoughWork(input, phase),
  ];
}

const ALREADY: readonly HandLine[] = [
  say(
    "It was already in this state when the runbook was printed: only check it. If that has changed, print this again.",
  ),
];

/** The work of a phase that only waits. */
function gateWork(input: RunbookInput, phase: PlannedPhase): HandWork[] {
  const work = phase.enough
    ? []
    : nodesOf(input, phase).map((node) => ({ node: node.name, lines: goalLines(input, phase, node) }));
  return [...grouped(input.snapshot.cluster, "each", work), ...enoughWork(input, phase)];
}

const nodesOf = ({ snapshot }: RunbookInput, { nodes, already }: PlannedPhase) =>
  [...nodes, ...already].map((name) => nodeNamed(snapshot.cluster, name));

function actLines(input: RunbookInput, phase: PlannedPhase, node: ClusterNode): HandLine[] {
  if (phase.already.includes(node.name)) return [...ALREADY];
  return [...limitLines(input, phase, node), ...firstLines(input, phase, node), ...commandLines(input, phase, node)];
}

function goalLines(input: RunbookInput, phase: PlannedPhase, node: ClusterNode): HandLine[] {
  if (phase.until === null) return [say(`Continue only after ${phase.gate.condition}.`)];
  return [say(`Continue only after you see: ${phase.gate.condition}`), ...checkLines(input, node, phase.until)];
}

// What a person does while a command waits for other work to end. Pure.

/** Describes how to see and end the work that blocks the phase. The lines run on a node that can report that work and is not blocked. */
function blockedWork(input: RunbookInput, phase: PlannedPhase): HandWork[] {
  const { held, nodes } = phase;
  if (!held || nodes.length === 0) return [];
  const { snapshot, request } = input;
  const able = snapshot.cluster.nodes.filter(
    ({ name, roles }) => !request.options.without.includes(name) && roles.some((role) => held.ask.includes(role)),
  );
  const outside = able.filter(({ name }) => !nodes.includes(name));
  const reporters = outside.length > 0 ? outside.slice(0, 1) : able;
  const [reporter] = reporters;
  // There is nothing to describe if the only node that could report the work is the one that waits.
  if (!reporter || (outside.length === 0 && able.length === 1)) return [];
  const names = reporters.map(({ name }) => spoken(snapshot.cluster, name)).join(", ");
  const where = outside.length > 0 ? names : `another of ${names} than the one that waits`;
  return [
    {
      where: `While it waits, on ${where}`,
      nodes: [reporter.name],
      lines: listBlockingWorkLines(input, held, reporter),
    },
  ];
}

function listBlockingWorkLines(
  input: RunbookInput,
  held: NonNullable<PlannedPhase["held"]>,
  reporter: ClusterNode,
): HandLine[] {
  const sources = [held.by, held.besides ?? ""].filter((source) => source !== "");
  const shows = probesReadBy(input.definition, reporter, sources).flatMap((probe) => askProbe(input, reporter, probe));
  const remedies = [...new Set(Object.values(held.remedies).flat())].flatMap((name) => {
    const action = input.definition.actions[name];
    return action ? typedCommand(input, reporter, { ...action, argv: action.run, acts: true }) : [];
  });
  if (remedies.length === 0) return [say("This shows what it waits for:"), ...shows];
  return [
    say("This shows what it waits for:"),
    ...shows,
    say(
      "Wait for it to end. Only if it may be lost, end it; the later command only where the one before did not help:",
    ),
    ...remedies,
  ];
}

/** The lines that show the host's own time limit, after which the host ends the node's stop by force. */
function limitLines(input: RunbookInput, { withinSeconds }: PlannedPhase, node: ClusterNode): HandLine[] {
  if (withinSeconds === undefined) return [];
  const shows = probesReadBy(input.definition, node, [withinSeconds]).flatMap((probe) => askProbe(input, node, probe));
  return [say("The host ends the following stop by force after a time limit. This shows the limit:"), ...shows];
}
