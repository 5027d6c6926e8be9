/**
 * The schema of agent.yaml. Every key has a default, so an empty file is valid.
 */

import { hostname } from "node:os";
import { z } from "zod";
import { durationSchema } from "../definition/duration.ts";
import { TASK_NAME, TASK_NAME_FIX } from "../tasks.ts";
import { endpointSchema, natsSchema, productsSchema, rehearsalSchema, tlsSchema } from "./parts.ts";

const hostCommandSchema = z
  .array(z.string().max(1000))
  .max(64)
  .refine(
    ([program]) => program?.startsWith("/"),
    "begin with the program's full path, which command -v PROGRAM prints",
  )
  .optional();
const WEEK_MS = 7 * 24 * 3_600_000;
const deadlineSchema = durationSchema.refine((ms) => ms > 0 && ms <= WEEK_MS, "write a duration above 0, up to 168h");

/** env would take a path with = for a variable. */
const taskCommandSchema = hostCommandSchema
  .unwrap()
  .refine(([program]) => !program?.includes("="), "use a path without =");
const taskSchema = z.strictObject({
  /** For `muster tasks` and the console. */
  description: z.string().max(200).optional(),
  run: taskCommandSchema,
  /** For `muster abort --undo`. It must work while the node is down, and after `run` has failed halfway. */
  undo: taskCommandSchema.optional(),
  /** Default: the agent's own user. */
  user: z
    .string()
    .regex(/^\w[\w.@-]{0,63}$/, "write the name of a user")
    .optional(),
  within: deadlineSchema.prefault("10m"),
  /** It runs on one host for the whole run, instead of once for each node. */
  once: z.boolean().default(false),
  /** It runs in a login shell of its user: with that user's profile and PATH, in the home folder. */
  login: z.boolean().default(false),
  /** Under `--while-down` it starts its node's server itself, so the unit is not held. */
  startsServer: z.boolean().default(false),
  /** Default: every cluster on this host. */
  clusters: z.array(z.string().max(200)).min(1).max(100).optional(),
});

export const agentConfigSchema = z.strictObject({
  /** This host's name in cluster files. */
  host: z.string().default(() => hostname()),
  /** Address of the gRPC server. Default: port 7420 of every address, once this host has joined a fleet. */
  listen: endpointSchema.optional(),
  nats: natsSchema,
  /** Folder for the ledger, the highest epoch and command output. */
  state: z.string().startsWith("/").default("/var/lib/muster/agent"),
  products: productsSchema,
  tls: tlsSchema.optional(),
  /** How commands run: transient systemd units, or detached child processes on hosts without systemd. */
  runner: z.enum(["auto", "systemd", "detached"]).default("auto"),
  /**
   * Options that this host pins, by product. A cluster file with another value is rejected. Options with `decidedBy: host` in the definition
   * can be changed only here.
   */
  pinnedOptions: z.record(z.string(), z.record(z.string(), z.unknown())).default({}),
  /** An agent that belongs to no fleet joins at this controller, HOST:PORT, with the token in this file. */
  join: z
    .strictObject({
      controller: z.string().regex(/^\S+:\d{1,5}$/, "write HOST:PORT, such as db-admin:7410"),
      tokenFile: z.string().startsWith("/", "write the whole path"),
    })
    .optional(),
  /** The agent only reports, and refuses whatever would change this host. */
  observeOnly: z.boolean().default(false),
  /** What `muster patch` runs on this host. A command that is left out never runs. */
  patching: z
    .strictObject({
      /** Fetches the updates while the nodes run. If `patch` is a bundled script, the default is that script's `download`. */
      download: hostCommandSchema,
      /** Exits with 0 if `patch` would install something, and with 1 if not. */
      hasUpdates: hostCommandSchema,
      patch: hostCommandSchema,
      /** Exits with 0 if a reboot is needed, and with 1 if not. */
      rebootNeeded: hostCommandSchema,
      reboot: hostCommandSchema,
      patchWithin: deadlineSchema.prefault("1h"),
      rebootWithin: deadlineSchema.prefault("15m"),
    })
    .prefault({}),
  /** The reading of pending updates, kernels and the need to reboot, for `muster hosts`. */
  inventory: z
    .strictObject({
      enabled: z.boolean().default(true),
      every: durationSchema
        .refine((ms) => ms >= 600_000 && ms <= WEEK_MS, "write a duration from 10m to 168h")
        .prefault("6h"),
    })
    .prefault({}),
  /** What `--before`, `--while-down`, `--after` and `--by-task` may name. */
  tasks: z.record(z.string().regex(TASK_NAME, TASK_NAME_FIX), taskSchema).default({}),
  /** What `muster stop --power-off` runs on this host. Without it, Muster never powers this host off. */
  power: z
    .strictObject({
      powerOff: hostCommandSchema,
      powerOffWithin: deadlineSchema.prefault("5m"),
      /** Units or products whose servers may run while this host loses power. A declared node always counts. */
      ignoreServers: z.array(z.string().min(1).max(255)).max(64).default([]),
    })
    .prefault({}),
  /** Only in rehearsals and tests. */
  rehearsal: rehearsalSchema.optional(),
  logLevel: z.enum(["debug", "info", "warn", "error", "silent"]).default("info"),
});

export type AgentConfig = z.infer<typeof agentConfigSchema>;
