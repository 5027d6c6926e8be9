/** Gives a definition that was written for an earlier version its safe meaning, with a warning for each change. Pure. */
import type { ReadDocument } from "../../document/read.ts";
import type { DefinitionFile } from "../schema.ts";
import { findOpenOptions } from "./host-decided.ts";

/** Command lines may hold secrets, so processes no longer have `command`. These are its uses in the first bundled definitions. */
const IN_MESSAGE = "+ p.command +";
const OF_MEMSQL_NODE = '"memsqld_safe"] && p.command.contains("/" + id)';
const BY_CONFIG = `"memsqld_safe"] && (size(nodes.nodes) == 1 || (p.arguments.config == null ? unknown("no --defaults-file") : p.arguments.config.contains("/" + id)))`;

export function upgradeDefinition({ value: written, lineOf }: ReadDocument<DefinitionFile>): {
  value: DefinitionFile;
  warnings: string[];
} {
  const value = structuredClone(written);
  const warnings: string[] = [];
  const open = findOpenOptions(value);
  for (const [name, option] of Object.entries(value.options)) {
    if (!open.has(name)) continue;
    value.options[name] = { ...option, decidedBy: "host", perRun: false };
    const meaning = "hosts accept only its default or the value in their pinnedOptions";
    const fix = `Add decidedBy: host${option.perRun ? " and remove perRun" : ""}`;
    warnings.push(`line ${lineOf(["options", name])}: option ${name} ${open.get(name)}, so ${meaning}. ${fix}`);
  }
  const { processes } = value.probes;
  if (value.values.programs?.includes(OF_MEMSQL_NODE) && processes && "processes" in processes) {
    value.values.programs = value.values.programs.replace(OF_MEMSQL_NODE, BY_CONFIG);
    processes.processes.arguments = { ...processes.processes.arguments, config: "--defaults-file" };
  }
  for (const note of Object.values(value.notes))
    if (note.says.startsWith("processes.others.map(p,")) note.says = note.says.replace(IN_MESSAGE, "+ p.shown +");
  return { value, warnings };
}
