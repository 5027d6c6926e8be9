/** What a person does while a command waits for other work to end. Pure. */
import type { ClusterNode } from "../../../shared/cluster/cluster.ts";
import type { PlannedPhase } from "../plan-types.ts";
import { probesReadBy } from "../required-probes.ts";
import { foundFirst, spoken } from "./group-by-node.ts";
import { askProbe } from "./probe-lines.ts";
import { type HandLine, type HandWork, type RunbookInput, say } from "./runbook-types.ts";
import { typedCommand } from "./typed-command.ts";

/** Runs on a node that can report the holders and is not itself held. */
export function heldWork(input: RunbookInput, phase: PlannedPhase): HandWork[] {
  const { held, nodes } = phase;
  if (!held || nodes.length === 0) return [];
  const { snapshot, request } = input;
  const able = snapshot.cluster.nodes.filter(
    ({ name, roles }) => !request.options.without.includes(name) && roles.some((role) => held.ask.includes(role)),
  );
  const outside = able.filter(({ name }) => !nodes.includes(name));
  const reporters = outside.length > 0 ? outside.slice(0, 1) : able;
  const [reporter] = reporters;
  // The only node that could report them is the one that waits.
  if (!reporter || (outside.length === 0 && able.length === 1)) return [];
  const names = reporters.map(({ name }) => spoken(snapshot.cluster, name)).join(", ");
  const where = outside.length > 0 ? names : `another of ${names} than the one that waits`;
  return [
    { where: `While it waits, on ${where}`, nodes: [reporter.name], lines: foundFirst(holds(input, held, reporter)) },
  ];
}

function holds(input: RunbookInput, held: NonNullable<PlannedPhase["held"]>, reporter: ClusterNode): HandLine[] {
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

/** The host kills it after a limit of its own. */
export function limitLines(input: RunbookInput, { withinSeconds }: PlannedPhase, node: ClusterNode): HandLine[] {
  if (withinSeconds === undefined) return [];
  const shows = probesReadBy(input.definition, node, [withinSeconds]).flatMap((probe) => askProbe(input, node, probe));
  return [say("Its host has a time limit of its own, and ends it by force then. This shows the limit:"), ...shows];
}
