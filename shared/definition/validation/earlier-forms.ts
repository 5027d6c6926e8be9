/** Gives a definition that was written for an earlier version its safe meaning, with a warning for each change. Pure. */
import type { ReadDocument } from "../../document/read.ts";
import { httpRequestOf } from "../schema/probe-schema.ts";
import type { DefinitionFile, ProbeDefinition } from "../schema.ts";
import { placeholders } from "../template.ts";
import { listGuardedTemplates, serverIn } from "./guarded-templates.ts";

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
  // Before the key existed, the name of an action had this meaning.
  for (const [name, action] of Object.entries(value.actions)) if (name.includes("restart")) action.takesDown ??= true;
  return { value, warnings };
}

// Finds options that a cluster file could use to become root or to read a secret on a host, because they lack `decidedBy: host`. Pure.

/** By option: why no cluster file may choose it. */
const findOpenOptions = (definition: DefinitionFile): Map<string, string> =>
  new Map([...reasonsOf(definition)].filter(([name]) => !definition.options[name]?.decidedBy).toReversed());

type Reason = [option: string, reason: string];

/** The options that decide what runs as root, or concern a secret. */
export function* reasonsOf({ options, actions, probes }: DefinitionFile): Generator<Reason> {
  for (const [name, { type }] of Object.entries(options)) if (type === "user") yield [name, "names a user"];
  for (const probe of Object.values(probes)) yield* ofProbe(probe);
  for (const { template, reason, anyType } of listGuardedTemplates({ actions, probes }))
    yield* each(template, reason).filter(([name]) => anyType || ["path", "text"].includes(options[name]?.type ?? ""));
  for (const command of [...Object.values(actions), ...Object.values(probes)])
    if ("run" in command && command.user === undefined)
      yield* each(command.run[0], "names a program that runs as the agent's user");
}

function* ofProbe(probe: ProbeDefinition): Generator<Reason> {
  if ("run" in probe && probe.user === undefined)
    yield* each(probe.shortcut?.run[0], "names a program that runs as the agent's user");
  if ("sql" in probe) yield* each(probe.sql.passwordFile, "names a secret");
  if ("lines" in probe) yield* each(probe.lines.file, "names a file whose lines are published");
  for (const file of "errors" in probe && probe.errors.user === undefined ? probe.errors.files : [])
    yield* each(file, "names a file whose lines are published");
  if (!("http" in probe)) return;
  const { passwordFile, tokenFile, authority, url } = httpRequestOf(probe);
  const secret = passwordFile ?? tokenFile;
  if (secret === undefined) return;
  yield* each(secret, "names a secret");
  yield* each(`${authority ?? ""}${serverIn(url)}`, "decides who gets a secret");
}

const each = (template: string | undefined, reason: string): Reason[] =>
  placeholders(template ?? "").map((name) => [name, reason]);
