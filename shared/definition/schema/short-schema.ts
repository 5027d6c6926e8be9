/**
 * A definition with `format: 2`, as it is written. Keys that a preset, an endpoint or a default may supply are optional here, and checked
 * once short-forms.ts has written them out.
 */
import { z } from "zod";
import { definitionSchema } from "../schema.ts";
import { NEEDS } from "./access-preset.ts";
import { actionSchema } from "./action-schema.ts";
import { conditionSchema } from "./condition-schema.ts";
import { optionSchema } from "./option-schema.ts";
import { expression, name, template, valueName } from "./parts.ts";
import { phaseSchema } from "./phase-schema.ts";
import { probeSchemas } from "./probe-schema.ts";
import { procedureSchema } from "./procedure-schema.ts";
import { checkSchema, noteSchema, requirementSchema, ruleSchema } from "./rule-schema.ts";
import { discoverySchema, serverSchema } from "./server-schema.ts";

export const SCRIPT_NAME = /^[a-z][a-z0-9-]*\.(sh|sql|erl|awk)$/;

const partly = (...shapes: readonly z.ZodRawShape[]) => z.strictObject(Object.assign({}, ...shapes)).partial();

const fileName = z.string().regex(SCRIPT_NAME, "name a .sh, .sql, .erl or .awk file in the definition's own folder");
/** `file`: the lines of a file beside the definition, joined with spaces, without its comment lines. */
const text = z.union([template, z.strictObject({ file: fileName })]);
const words = z.array(text).min(1);

const { http, sql, run } = probeSchemas;
const { ask, ...connection } = sql.shape.sql.shape;
const command = {
  /** The entry of `endpoints` that supplies what is left out here. */
  endpoint: name,
  /** A shell script beside the definition. `run` gives its arguments. */
  script: fileName,
  /** With an endpoint or a script: the arguments that follow. */
  run: words,
};
const probe = partly(...Object.values(probeSchemas).map(({ shape }) => shape), command, {
  shortcut: partly(run.shape.shortcut.unwrap().shape, { run: words }),
  sql: partly(connection, { ask }),
  /** Statements for an sql endpoint. */
  ask: z.record(ask.keyType, z.union([text, ask.valueType])),
  /** Appended to the url of an http endpoint. */
  path: template,
  keys: http.shape.http.options[1].shape.keys,
});
const action = partly(actionSchema.shape, command, {
  /** Statements for an sql endpoint: they run in order until one fails. */
  sql: words,
  /** A statement that runs last in any case, on a new connection. */
  finally: text,
});

/** A list holds the lines of a template. */
const shellCommand = z.union([z.array(template).min(1), expression]);
const discoveryAsk = partly(discoverySchema.shape.asks.unwrap().element.shape, {
  /** The instruction of the preset `access` that this entry completes. */
  for: z.enum(NEEDS),
  /** The probe whose failure calls for that instruction. */
  probe: name,
  /** Text: the file for the password, which is pinned as `passwordFile`. */
  file: expression,
  /** Values for the templates, besides the options. */
  given: z.record(valueName, expression),
  once: shellCommand,
  each: shellCommand,
});

const { all } = conditionSchema.shape;
/** A name stands for a clause of a preset. */
const clauses = z.array(z.union([all.element, name]));
/** The name in plans, JSON, metrics and the journal, if it was released under another. `--override` takes both. */
const reportedAs = name;
const [phased, ...otherProcedures] = procedureSchema.options;
const section = <Entry extends z.ZodType>(entry: Entry) => z.record(name, entry).optional();

export const shortSchema = z.strictObject({
  format: z.literal(2),
  presets: z.array(z.enum(["systemd", "data-folder", "tls", "access"])).optional(),
  ...definitionSchema.shape,
  options: z
    .record(
      valueName,
      partly(...optionSchema.options.map(({ shape }) => shape).toReversed(), {
        type: z.enum(optionSchema.options.map(({ shape }) => shape.type.value)),
        default: z.unknown(),
      }),
    )
    .optional(),
  servers: z.record(valueName, serverSchema.omit({ run: true }).extend({ script: fileName.optional() })).optional(),
  discovery: discoverySchema.extend({ asks: z.array(discoveryAsk).optional() }).optional(),
  /** What several probes or actions have in common. */
  endpoints: section(z.union([probe, action].map((one) => one.omit({ endpoint: true })))),
  actions: section(action),
  probes: section(probe),
  conditions: section(partly(conditionSchema.shape, { all: clauses, hopeless: clauses, failed: clauses })),
  requirements: section(partly(requirementSchema.shape, { reportedAs })),
  rules: section(partly(ruleSchema.shape, { reportedAs })),
  notes: section(partly(noteSchema.shape)),
  checks: section(partly(checkSchema.shape)),
  procedures: z.record(
    name,
    z.union([phased.extend({ phases: z.array(phaseSchema.partial({ on: true })).min(1) }), ...otherProcedures]),
  ),
});
