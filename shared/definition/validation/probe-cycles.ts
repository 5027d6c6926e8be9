/** Finds probes that wait for their own result through `askIf`, `rests` or `given`. Pure. */
import type { ReadDocument } from "../../document/read.ts";
import type { Problem } from "../../errors.ts";
import { listInputs } from "../conditions/probe-inputs.ts";
import type { DefinitionFile, ProbeDefinition } from "../schema.ts";

export function findProbeCycles(document: ReadDocument<DefinitionFile>): Problem[] {
  const { probes } = document.value;
  const names = Object.keys(probes);
  const inputs = new Map(Object.entries(probes).map(([name, probe]) => [name, listAllInputs(names, probe)]));
  const needsItself = (name: string): boolean => {
    const needed = new Set(inputs.get(name));
    for (const input of needed) for (const next of inputs.get(input) ?? []) needed.add(next);
    return needed.has(name);
  };
  return names.filter(needsItself).map((name) => ({
    file: document.file,
    line: document.lineOf(["probes", name]),
    message: `the probe ${name} needs its own result before it can run`,
    fix: "let its askIf, rests and given read only probes that do not depend on it",
  }));
}

export function listAllInputs(names: readonly string[], declared: ProbeDefinition): string[] {
  const { askIf, rests, given } = declared;
  const guards = [askIf, "run" in declared ? declared.shortcut?.askIf : undefined];
  return [
    ...guards.flatMap((guard) => (guard ? listInputs(names, guard.probe, guard.that) : [])),
    ...(rests ? [rests.while, rests.is].flatMap((source) => listInputs(names, rests.probe, source)) : []),
    ...Object.values(given).flatMap(({ probe, is }) => listInputs(names, probe, is)),
  ];
}
