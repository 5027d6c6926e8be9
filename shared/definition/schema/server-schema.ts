/** How an agent finds the servers of a product on its host, and what `muster discover` makes of them. */
import { z } from "zod";
import { expression, name, valueName } from "./parts.ts";
import { NAMES_A_SECRET } from "./probe-schema.ts";

const programs = z.array(z.string().regex(/^[\w.+-]+$/, "write the name of a program, without its folder"));

const settings = z.record(
  valueName.refine((key) => !NAMES_A_SECRET.test(key), "settings are published: do not read a secret"),
  z.array(z.string().min(1)).min(1),
);

export const serverSchema = z.strictObject({
  /** For people. Left out: the product's title. */
  title: z.string().optional(),
  /** The roles of the nodes that run it. Left out: all. */
  on: z.array(name).min(1).optional(),
  /** The option that names its unit. */
  unit: valueName.default("unit"),
  /** A pattern. A unit with another name must be pinned, or have been seen running this server. */
  unitsLike: z.string().min(1).optional(),
  /** Its programs or scripts. */
  named: programs.min(1),
  /** Other programs by which a unit may start it. */
  startedBy: programs.default([]),
  /** Texts that its command line has, or does not have. */
  contains: z.string().min(1).optional(),
  lacks: z.string().min(1).optional(),
  /** Where each is read from, the first that is set: a flag, a variable, or `operand` for the first absolute path that follows no flag. */
  settings: settings.default({}),
  /** Flags that take no value, so that an operand may follow them. */
  switches: z.array(z.string().min(1)).optional(),
  /** More settings, from the file that the setting `config` names: for each, the first of its keys that is set, such as `storage.dbPath`. Without that setting, `path` is read if it exists. */
  file: z
    .strictObject({
      path: z.string().startsWith("/").optional(),
      syntax: z.enum(["yaml", "ini", "json"]),
      keys: settings,
    })
    .optional(),
  /** An inspection that returns more settings. Its inputs are the others, and `unit`, `program`, `home`, `folder` and `pid`. */
  inspect: z.string().optional(),
  /** Prints more settings as KEY=VALUE. Runs as the server's user, with the others in `SERVER_name`. Not a template. */
  run: z.array(z.string().min(1)).min(1).optional(),
});

/** What only a person can supply. */
const askSchema = z.strictObject({
  when: expression,
  /** What is needed, and why. */
  says: z.string().min(1),
  /** Text: a shell command for one node of the cluster, such as the one that creates a login. */
  once: expression.optional(),
  /** Text: a shell command for each host. */
  each: expression.optional(),
  /** The values for `pinnedOptions`. One that is "" is left out. */
  pins: z.record(valueName, expression).default({}),
});

/** CEL over a node's probes, and over `found`: its servers by name. */
export const discoverySchema = z.strictObject({
  /** Whether anything of the product runs on the host. For products without `servers`. */
  present: expression.optional(),
  /** Text, the same on all nodes of one cluster. Without it, or with "", nodes belong together if one lists the other. */
  identity: expression.optional(),
  /** Text: what the cluster calls itself. */
  name: expression.optional(),
  /** Text: the node's `member`. */
  member: expression.optional(),
  /** A list of `{roles, id, port, members}`, where a host may have several nodes. Replaces the roles of `discover`. */
  nodes: expression.optional(),
  /** A list of texts: every node that this one knows of, by its `member`, or as HOST or HOST:PORT. */
  members: expression.optional(),
  /** A list of HOST:PORT: the servers of other clusters that it needs. */
  uses: expression.optional(),
  /** A list of texts: the units that start it at boot. For products without `servers`. */
  enabledUnits: expression.optional(),
  /** For the cluster file. One that has its default is left out. */
  options: z.record(valueName, expression).default({}),
  /** Options for the nodes of its cluster on which all of them are unknown. */
  lends: z.record(valueName, expression).default({}),
  /** By role: why Muster cannot manage a cluster in which no node has it. */
  requires: z.record(name, z.string().min(1)).default({}),
  /** Text: why Muster cannot manage it, or "". */
  unsupported: expression.optional(),
  /** Products that are a part of it, and so no cluster of their own on its hosts. */
  includes: z.array(name).default([]),
  asks: z.array(askSchema).default([]),
});

export type ServerDefinition = z.infer<typeof serverSchema>;
