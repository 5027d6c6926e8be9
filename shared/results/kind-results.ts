/** What each kind of probe yields, unless a parser or an inspection decides it. */
import { z } from "zod";
import { FORMAT_RESULTS } from "./format-results.ts";
import { rawRows, texts } from "./result.ts";

/** The last entry of a list that was cut: how many are left out. */
const more = z.object({ more: z.number() });

export const portsResult = z.object({
  ports: z.array(
    z.object({ port: z.number(), state: z.enum(["open", "closed", "unknown"]), reason: z.string().exactOptional() }),
  ),
});

export const httpResult = z.object({
  /** Null if the connection was refused. */
  status: z.number().nullable(),
  reachable: z.enum(["yes", "refused"]),
  /** Left out if longer than 64 KiB, never cut: a condition might need what was cut off. Invalid UTF-8 becomes U+FFFD. */
  body: z.string().exactOptional(),
  /** The whole body parsed, with sanitized texts; null if it is not a JSON object or array, or is longer than 256 KiB. */
  json: z.unknown(),
});

export const fileResult = z.object({ exists: z.boolean(), sha256: z.string().nullable() });

export const linesResult = z.object({
  exists: z.boolean(),
  /** `DEVICE:INODE`: a change means that the log was rotated. */
  file: z.string().nullable(),
  /** Size in bytes when the search began. */
  size: z.number(),
  /** Offset of the newest matching line; null if there is none since `searchedFrom`. */
  lastAt: z.number().nullable(),
  /**
   * The line without its line end, as far as it is written; invalid UTF-8 becomes U+FFFD. Left out if longer than 4 KiB, or if something in
   * it looks like a secret.
   */
  line: z.string().nullable().exactOptional(),
  /** Then, for people: the first 4 KiB, without secrets. */
  shown: z.string().exactOptional(),
  /** Lines that begin before this byte were not searched. */
  searchedFrom: z.number(),
});

/** It contains nothing of the command line but the definition's own words. */
const processActivity = z.object({
  pid: z.number(),
  parent: z.number(),
  /** The kernel's name for it. */
  name: z.string(),
  /** Its systemd service or scope, or "". */
  unit: z.string(),
  /** Those of the definition's `titles` that its title has. */
  titles: texts,
  /** `io`: one of its threads was in an uninterruptible wait at both ends of the sample. */
  state: z.enum(["stopped", "io", "running", "sleeping"]),
  /** Of one core. */
  cpuPercent: z.number(),
  ageSeconds: z.number(),
});

export const nodeActivity = z.object({
  /** The most telling ones first. */
  processes: z.array(processActivity),
  /** With those that are not listed. */
  count: z.number(),
});

export const excerpt = z.object({
  /** Set if it is from another node than the one that failed. */
  node: z.string().exactOptional(),
  /** The unit's journal, or a file. */
  source: z.string(),
  lines: texts,
});

export const countedError = z.object({
  text: z.string(),
  /** In the part of the log that was read. */
  count: z.number(),
});

export const errorsResult = z.object({
  /** The most telling error, on one line; empty if there is none. */
  first: z.string(),
  excerpts: z.array(excerpt),
  /** The node's last command, since whose start the logs were read. Null if it has none in an open run. */
  command: z.string().nullable(),
  /** The lines of all excerpts, for expressions. */
  text: z.string(),
  /** Why a log is missing. */
  unread: texts,
  /** The errors since that command, and those of the last half minute. */
  counted: z.array(countedError),
  recent: z.array(countedError),
  /** Missing soon after a command. */
  activity: nodeActivity.exactOptional(),
});

/** `options` and `searched`: the keys of the probe's `arguments` and `contains`. */
export function declareProcesses(options: z.ZodType<string, string>, searched: z.ZodType<string, string>) {
  const process = z.object({
    pid: z.number(),
    name: z.string(),
    /** The path of the executable, for people; the name if it cannot be read. */
    shown: z.string(),
    /** Values of the options that the definition names, from the whole command line; null if the option is not given. */
    arguments: z.record(options, z.string().nullable()),
    /** Whether the command line contains the texts that the definition names. */
    contains: z.record(searched, z.boolean()),
    user: z.string(),
    tty: z.string(),
    /** Only with `named`: its systemd service or scope, or "". */
    unit: z.string().exactOptional(),
    /** Only with `containers`: it runs in one, and uses the node's data or ports. */
    inContainer: z.literal(true).exactOptional(),
  });
  return z.object({
    /** `partial`: processes of users other than the product's could not be inspected. */
    visible: z.enum(["all", "partial"]),
    processes: z.array(process),
    /** Other processes of the product's user, such as a forgotten shell or an administrator's job: the first ones, and how many more. */
    others: z.array(z.union([process, more])),
  });
}

export const replacedResult = z.object({
  programs: texts,
  settings: texts,
  /** For the controller: the processes' resource limits. Missing if they cannot be read. */
  limits: z.array(z.unknown()).exactOptional(),
});

export const ownedResult = z.object({
  /** Files of other owners: the first 20, and how many more. */
  strangers: z.array(z.union([z.object({ path: z.string(), owner: z.string() }), more])),
});

export const dataFolder = z.object({
  path: z.string(),
  /** The folder has an entry other than lost+found and hidden ones. */
  present: z.boolean(),
  /** The mount point of its file system. */
  volume: z.string(),
  inMemory: z.boolean(),
  /** The folder is empty because the node's unit mounts its volume only when it starts. */
  mountedByStart: z.boolean(),
});

export const needsResult = FORMAT_RESULTS.outcome.extend({
  /** For the controller: what the next boot would not bring back. */
  boot: z.array(z.unknown()),
  data: dataFolder.exactOptional(),
});

/** Rows by the name of their statement. `failed` says why a statement has none. */
export function declareStatements(names: readonly string[]): z.ZodType {
  const failed = z.record(z.enum([...names, "session"]), z.string());
  return z.object({ ...Object.fromEntries(names.map((name) => [name, rawRows.optional()])), failed });
}
