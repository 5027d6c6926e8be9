/**
 * The schema of a product definition: the one YAML file with everything Muster knows about a product. Expressions are CEL; one that fails
 * or lacks a key yields unknown.
 */
import { z } from "zod";
import { actionSchema } from "./schema/action-schema.ts";
import { bindingSchema, type mostAdvancedSchema } from "./schema/binding-schema.ts";
import { conditionSchema } from "./schema/condition-schema.ts";
import { healthSchema } from "./schema/health-schema.ts";
import { identitySchema, writersSchema } from "./schema/identity-schema.ts";
import { layoutSchema } from "./schema/layout-schema.ts";
import { optionSchema } from "./schema/option-schema.ts";
import { expression, name, parameterName, type selectorSchema, template, valueName } from "./schema/parts.ts";
import type { heldSchema, phaseSchema } from "./schema/phase-schema.ts";
import { type CommandProbe, type ProbeDefinition, probeSchema } from "./schema/probe-schema.ts";
import { type firstPhaseSchema, procedureSchema, type rollSchema } from "./schema/procedure-schema.ts";
import { proxySchema } from "./schema/proxy-schema.ts";
import {
  checkSchema,
  noteSchema,
  requirementSchema,
  riskSchema,
  ruleSchema,
  toleranceSchema,
} from "./schema/rule-schema.ts";
import { discoverySchema, serverSchema } from "./schema/server-schema.ts";

export type { CommandProbe, ProbeDefinition };

const roleSchema = z.strictObject({
  min: z.int().min(0).default(0),
  max: z.int().min(1).optional(),
  title: z.string(),
  why: z.string().optional(),
});

/** For runbooks: a value that Muster reads itself but a person has to find, by the placeholder it fills. */
const valueByHandSchema = z.strictObject({
  /** What it is, for people. */
  what: z.string(),
  /** CEL over the node's values: the value, if it was seen. Of several, the first that is known. */
  is: z.union([expression, z.array(expression).min(1)]).optional(),
  /** The value, if the cluster file declares what this reads. */
  declared: template.optional(),
  /** The probe or `PROBE.STATEMENT` that shows it; or a command. */
  shownBy: z.string().optional(),
  run: z.array(template).min(1).optional(),
  user: template.optional(),
});

/** What a stop with a deadline may do to save time, or to get past a rule. */
const shortcutSchema = z.strictObject({
  /** Flag options with `perRun`, set when time is short. */
  set: z.record(z.string(), z.boolean()).default({}),
  /** Rules that do not refuse such a stop. */
  overrides: z.array(name).default([]),
  /** The overrides hold only for the nodes of this role. */
  role: name.optional(),
  /** Shown in the plan. */
  cost: z.string().min(1),
});

/** CEL over the node's values. */
const runningSchema = z.strictObject({
  /** Text: the version of the running server. */
  version: expression.optional(),
  /** Text that changes with the release series, such as PostgreSQL's major version. Left out: the first two numbers of the version. */
  series: expression.optional(),
  /** How the vendor upgrades the product, if a patch must not. A patch then pauses at any change of version. */
  upgradedBy: expression.optional(),
  /** A probe that lists every node. A node that has no result of it reads that of another node. */
  listedBy: name.optional(),
  /** A list of texts: the settings, or their files, that only a restart loads. Left out: not checked. */
  settings: expression.optional(),
  /** A list of paths: the programs and libraries that were replaced. */
  programs: expression,
});

const unitsSchema = z.array(z.strictObject({ unit: template, on: z.array(name).min(1).optional() }));

/** What happens if the product's units start at boot, without Muster. */
const bootSchema = z.strictObject({
  /** Left out: those of its `unit` probes. */
  units: unitsSchema.optional(),
  /** Further units that a task under --while-down holds. A stopped node must run none of them. */
  alsoHeld: unitsSchema.optional(),
  /** For the search of a host's own boot entries: commands that start a node, each as a program and the words that follow it. */
  starters: z.array(z.string().regex(/^\S+( \S+)*$/)).optional(),
  /** Programs and services that carry the product's name and start no node, such as its web interface. */
  except: z.array(z.string().regex(/^\S+$/)).optional(),
  /** What can go wrong. Left out: they may be enabled. */
  risk: z.string().min(1).optional(),
  /** False: enabled units do not bring the cluster back after all its nodes were down. */
  suffices: z.boolean().default(true),
});

export const definitionSchema = z.strictObject({
  product: name,
  title: z.string(),
  source: z.string(),
  /** Who to call if waiting is pointless: shown when a run pauses for that reason, with how to record what is seen. */
  support: z.string().optional(),
  roles: z.record(name, roleSchema),
  options: z.record(z.string().regex(/^[a-z][A-Za-z0-9]*$/), optionSchema).default({}),
  /** How an agent finds them on its host, for the options with `found` and for `muster discover`. */
  servers: z.record(valueName, serverSchema).optional(),
  /** Named expressions: `@name` stands for one in any other expression. */
  values: z.record(z.string().regex(/^[a-z][A-Za-z0-9]*$/), expression).default({}),
  actions: z.record(name, actionSchema),
  /** Text for a placeholder in commands that a person types. */
  byHand: z.record(parameterName, valueByHandSchema).default({}),
  probes: z.record(name, probeSchema),
  conditions: z.record(name, conditionSchema),
  /** What a stop records of each node, as CEL: the next start must reach it again. */
  baseline: z.record(name, expression).default({}),
  /** What a node runs, and why it needs a restart. Left out: unknown. */
  running: runningSchema.optional(),
  /** CEL: what a task is told of its node. Left out: the node's `id` and `port` in the cluster file, and no data folder. */
  tellsTasks: z
    .strictObject({ id: expression.optional(), port: expression.optional(), data: expression.optional() })
    .optional(),
  /** Left out: a start at boot counts as unsafe if a binding compares copies. */
  boot: bootSchema.optional(),
  bindings: z.record(name, bindingSchema).default({}),
  /** Changes with each start of a node's server. Only needed if that is not the main process of a probed unit. */
  instance: expression.optional(),
  /** Whether a stopped node has failed, for the status. Left out: whether its probe `unit` says so. */
  failed: expression.optional(),
  /** Conditions that show a node's state; if left out, the goals of the first actions of `start` and `stop`. */
  standing: z
    .strictObject({ up: name, stopped: name, goingUp: name.optional(), goingDown: name.optional() })
    .optional(),
  requirements: z.record(name, requirementSchema).default({}),
  tolerances: z.record(name, toleranceSchema).optional(),
  rules: z.record(name, ruleSchema).default({}),
  notes: z.record(name, noteSchema).default({}),
  checks: z.record(name, checkSchema).optional(),
  /** Left out: the requirements of its roll, and its checks for the next start, are its problems. */
  health: healthSchema.optional(),
  /** Who a node is. A node that Muster has changed must come back as the same. Left out: not checked. */
  identity: identitySchema.optional(),
  /** Left out: two leaders are noticed only where the listings of a binding disagree. */
  writers: writersSchema.optional(),
  risks: z.record(name, riskSchema).optional(),
  /** By role, CEL over a host's probes: whether the host has that role. `muster discover` uses it for hosts without a cluster file. */
  discover: z.record(name, expression).default({}),
  discovery: discoverySchema.optional(),
  /** Left out: only the listings of bindings are compared with the cluster file. */
  layout: layoutSchema.optional(),
  procedures: z.record(name, procedureSchema),
  shortcuts: z.record(name, shortcutSchema).optional(),
  /** Makes it the definition of a proxy, which cluster files name under `proxies`. */
  proxy: proxySchema.optional(),
});

export type DefinitionFile = z.infer<typeof definitionSchema>;
export type ActionDefinition = DefinitionFile["actions"][string];
export type ConditionDefinition = DefinitionFile["conditions"][string];
export type ClauseDefinition = ConditionDefinition["all"][number];
export type PhaseDefinition = z.infer<typeof phaseSchema>;
export type FirstPhaseDefinition = z.infer<typeof firstPhaseSchema>;
export type SelectorDefinition = z.infer<typeof selectorSchema>;
export type BindingDefinition = DefinitionFile["bindings"][string];
export type MostAdvancedDefinition = z.infer<typeof mostAdvancedSchema>;
export type RuleDefinition = DefinitionFile["rules"][string];
export type CheckDefinition = z.infer<typeof checkSchema>;
export type RiskDefinition = z.infer<typeof riskSchema>;
export type RollDefinition = z.infer<typeof rollSchema>;
export type RequirementDefinition = DefinitionFile["requirements"][string];
export type ToleranceDefinition = z.infer<typeof toleranceSchema>;
export type HeldDefinition = z.infer<typeof heldSchema>;
export type OptionDefinition = DefinitionFile["options"][string];

/** A loaded definition. */
export interface Definition extends DefinitionFile {
  /** sha256 of the file's bytes and its scripts, first 12 hex digits. Controller and agents must have the same. */
  readonly digest: string;
  readonly file: string;
  /** Names of the script files beside it. Their texts are part of its commands. */
  readonly scripts?: readonly string[];
  /** By the name of a rule or requirement in the file: its `reportedAs`, which is its name everywhere else. */
  readonly reportedAs?: Readonly<Record<string, string>>;
  /** Where it was written for an earlier version, and what that means now. */
  readonly warnings?: readonly string[];
}
