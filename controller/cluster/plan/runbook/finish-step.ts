/** Makes the work of one step readable: explains each placeholder once, and gives each change of host a heading. Pure. */
import { nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { askProbe } from "./probe-lines.ts";
import { type HandLine, type HandWork, isCommand, moveTo, type RunbookInput, say, spoken } from "./runbook-steps.ts";
import { inWords, typedCommand } from "./typed-command.ts";

export function finishStep(input: RunbookInput, works: readonly HandWork[]): HandWork[] {
  const printed = new Set<string>();
  const finished: HandWork[] = [];
  for (const whole of works) {
    const lines = whole.lines.flatMap((line) => explainLine(input, whole.nodes, line, printed));
    for (const work of splitByHost(input, { ...whole, lines })) {
      const before = finished.at(-1)?.where === work.where ? finished.pop() : undefined;
      const plain = work.lines.map(({ kind, text }) => ({ kind, text }));
      finished.push({ ...work, lines: [...(before?.lines ?? []), ...plain] });
    }
  }
  return finished;
}

/**
 * Puts before a line the explanations of its new placeholders. `printed` records, by node, the commands and placeholders that the step has
 * shown so far.
 */
function explainLine(input: RunbookInput, nodes: readonly string[], line: HandLine, printed: Set<string>): HandLine[] {
  const places = line.on === undefined ? nodes : [line.on];
  const isPrinted = (text: string): boolean => places.every((place) => printed.has(`${place} ${text}`));
  const record = (text: string): void => {
    for (const place of places) printed.add(`${place} ${text}`);
  };
  const explanations = (line.lacks ?? []).flatMap((name) => {
    if (isPrinted(name)) return [];
    record(name);
    const stands = `${inWords(name)} stands for ${input.definition.byHand[name]?.what ?? `the node's ${name}`}`;
    const asks = askValue(input, places[0] ?? "", name);
    if (asks.length === 0) return [say(`${stands}.`)];
    if (asks.every(({ text }) => isPrinted(text))) return [say(`${stands}, as shown above.`)];
    const shown = (line.on === undefined ? asks : moveTo(line.on, asks)).flatMap((ask) =>
      explainLine(input, nodes, ask, printed),
    );
    return [...shown.slice(0, -asks.length), say(`${stands}. This shows it:`), ...shown.slice(-asks.length)];
  });
  if (isCommand(line)) record(line.text);
  return [...explanations, line];
}

function askValue(input: RunbookInput, place: string, name: string): HandLine[] {
  const { shownBy, run, user } = input.definition.byHand[name] ?? {};
  const node = nodeNamed(input.snapshot.cluster, place);
  const [probe, ...statement] = shownBy?.split(".") ?? [];
  if (probe !== undefined) return askProbe(input, node, probe, statement);
  return run ? typedCommand(input, node, { argv: run, user }) : [];
}

/** Splits work where its commands change hosts. A sentence goes with the command after it, and what must be seen with the one before. */
function splitByHost({ snapshot }: RunbookInput, work: HandWork): HandWork[] {
  const parts: { readonly on: string | undefined; readonly lines: HandLine[] }[] = [];
  let waiting: HandLine[] = [];
  for (const line of work.lines) {
    if (isCommand(line) && (parts.length === 0 || parts.at(-1)?.on !== line.on)) parts.push({ on: line.on, lines: [] });
    waiting.push(line);
    if (line.kind === "say") continue;
    parts.at(-1)?.lines.push(...waiting);
    waiting = [];
  }
  if (parts.every(({ on }) => on === undefined)) return [work];
  parts.at(-1)?.lines.push(...waiting);
  return parts.map(({ on, lines }) =>
    on === undefined
      ? { ...work, lines }
      : { where: `On ${spoken(snapshot.cluster, on)}, for ${work.nodes.join(", ")}`, nodes: [on], lines },
  );
}
