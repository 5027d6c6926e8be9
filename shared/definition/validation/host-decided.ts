/**
 * Finds options that a cluster file could use to become root or to read a secret on a host, because they lack `decidedBy: host`. Pure.
 */
import type { ReadDocument } from "../../document/read.ts";
import type { Problem } from "../../errors.ts";
import { httpRequestOf } from "../schema/probe-schema.ts";
import type { DefinitionFile, ProbeDefinition } from "../schema.ts";
import { placeholders } from "../template.ts";
import { listGuardedTemplates } from "./guarded-templates.ts";
import { serverIn } from "./server-in.ts";

export function openToClusters({ file, lineOf, value }: ReadDocument<DefinitionFile>): Problem[] {
  const reasons = new Map([...reasonsOf(value)].toReversed());
  return Object.entries(value.options).flatMap(([name, { decidedBy, perRun }]) => {
    const line = lineOf(["options", name]);
    if (decidedBy && perRun) {
      const message = `option ${name} is decided by each host, so it cannot be set for one run`;
      return [{ file, line, message, fix: "remove perRun" }];
    }
    const reason = reasons.get(name);
    if (decidedBy || reason === undefined) return [];
    return [
      { file, line, message: `option ${name} ${reason}: no cluster file may choose it`, fix: "add decidedBy: host" },
    ];
  });
}

type Reason = [option: string, reason: string];

function* reasonsOf({ options, actions, probes }: DefinitionFile): Generator<Reason> {
  for (const [name, { type }] of Object.entries(options)) if (type === "user") yield [name, "names a user"];
  for (const probe of Object.values(probes)) yield* ofProbe(probe);
  for (const { template, reason, anyType } of listGuardedTemplates({ actions, probes }))
    yield* each(template, reason).filter(([name]) => anyType || ["path", "text"].includes(options[name]?.type ?? ""));
  for (const command of [...Object.values(actions), ...Object.values(probes)])
    if ("run" in command && command.user === undefined)
      yield* each(command.run[0], "names a program that runs as the agent's user");
}

function* ofProbe(probe: ProbeDefinition): Generator<Reason> {
  if ("sql" in probe) yield* each(probe.sql.passwordFile, "names a secret");
  if ("lines" in probe) yield* each(probe.lines.file, "names a file whose lines are published");
  if (!("http" in probe)) return;
  const { passwordFile, tokenFile, authority, url } = httpRequestOf(probe);
  const secret = passwordFile ?? tokenFile;
  if (secret === undefined) return;
  yield* each(secret, "names a secret");
  yield* each(`${authority ?? ""}${serverIn(url)}`, "decides who gets a secret");
}

const each = (template: string | undefined, reason: string): Reason[] =>
  placeholders(template ?? "").map((name) => [name, reason]);
