/** How each kind of probe is run. */
import type { ByProbeKind } from "../../shared/definition/probe-kind.ts";
import { expectsAccess, httpRequestOf } from "../../shared/definition/schema/probe-schema.ts";
import { expandFields, expandWords } from "../../shared/definition/template.ts";
import { listSecretFiles } from "../commands/execution/masked-output.ts";
import { readSpellings } from "../host/command-secrets.ts";
import { commandProbe } from "./kinds/command.ts";
import { errorsProbe } from "./kinds/errors.ts";
import { fileProbe } from "./kinds/file.ts";
import { fileOwnershipProbe } from "./kinds/file-ownership.ts";
import { httpProbe } from "./kinds/http.ts";
import { inspectProbe, unitCommandProbe } from "./kinds/inspect.ts";
import { logSearchProbe } from "./kinds/log-search.ts";
import { needsProbe } from "./kinds/needs.ts";
import { whyNoSocket } from "./kinds/postgres-socket.ts";
import { processesProbe } from "./kinds/processes.ts";
import { replacedProbe } from "./kinds/replaced.ts";
import { mayServe } from "./kinds/secret.ts";
import { sqlProbe, sqlQuestion } from "./kinds/sql.ts";
import { tcpProbe } from "./kinds/tcp.ts";
import { unitProbe } from "./kinds/unit.ts";
import { cannotAsk, type ProbeAnswer, seen, unknown } from "./probe-answer.ts";
import type { ProbeDependencies } from "./probe-dependencies.ts";
import { sampleActivity } from "./sample-activity.ts";

export type Expand = (template: string, parameters?: Readonly<Record<string, string>>) => string;

interface ProbeContext {
  /** CLUSTER/NODE/PROBE. */
  readonly key: string;
  readonly expand: Expand;
  /** The systemd units of the node. */
  readonly listUnits: () => readonly string[];
  readonly dependencies: ProbeDependencies;
  readonly signal: AbortSignal;
  readonly onBeat: boolean;
  /** What the node's `processes` probes find. */
  readonly listOwnPids: () => Promise<readonly number[]>;
}

export const RUN_BY_KIND: ByProbeKind<ProbeContext, Promise<ProbeAnswer>> = {
  run: (probe, context) => {
    const { key, expand, dependencies, signal, listOwnPids } = context;
    const { listings, sessions } = dependencies;
    if (probe.asUnit !== undefined) return unitCommandProbe(probe, expand, key, dependencies, signal);
    if (probe.psqlSocket && sessions) return sessions.read(probe, context, context.onBeat);
    const runCommand = (within: number) => commandProbe({ ...probe, within }, expand, key, dependencies, signal);
    if (!(probe.confirmedBy && listings)) return runCommand(probe.within);
    const line = JSON.stringify([key, expandWords(probe.run, expand), expandFields(probe.env, expand)]);
    return listings.read(
      { key: line, server: probe.confirmedBy, format: probe.format, withinMs: probe.within, listOwnPids, runCommand },
      signal,
    );
  },
  inspect: (probe, { key, expand, dependencies, signal }) => inspectProbe(probe, expand, key, dependencies, signal),
  needs: (probe, { key, expand, listUnits, dependencies, signal }) =>
    needsProbe(probe, expand, { key, units: listUnits() }, dependencies, signal),
  unit: (probe, { key, expand, dependencies, signal }) => unitProbe(probe, expand, key, dependencies, signal),
  tcp: ({ tcp, within }, { expand, dependencies, signal }) => {
    const listeners = dependencies.rehearsal ? null : dependencies.listeners;
    const targets = tcp.map((template) => expand(template));
    return tcpProbe(targets, expand("{address}"), within, listeners, signal);
  },
  http: (probe, { expand, signal }) => {
    const { url, keys, ...fields } = httpRequestOf(probe);
    return httpProbe(
      { ...expandFields(fields, expand), url: expand(url), keys },
      probe.within,
      signal,
      expectsAccess(httpRequestOf(probe)),
    );
  },
  file: ({ file, within }, { expand, signal }) => fileProbe(expand(file), within, signal),
  lines: async ({ lines: { file, find, user }, within }, context) => {
    const { expand, signal } = context;
    const search = { file: expand(file), find: expand(find), withinMs: within };
    const owner = await findOwner(user, context);
    return typeof owner === "object" ? owner : logSearchProbe({ ...search, owner }, signal);
  },
  errors: async ({ errors: { units, files, user, find, except, always, titles = [] }, within }, context) => {
    const { key, expand, dependencies, signal } = context;
    const owner = files.length > 0 ? await findOwner(user, context) : undefined;
    if (typeof owner === "object") return owner;
    // The journal of a rehearsal's machine is not that of its simulated host.
    const journals = dependencies.rehearsal ? [] : [...new Set(units.map((unit) => expand(unit)))];
    const logs = files.map((file) => expand(file)).filter((file) => file.startsWith("/"));
    const secrets = await readSpellings(listSecretFiles(dependencies));
    const search = { key, units: journals, files: logs, owner, find, except, always, secrets, withinMs: within };
    const sample = (deadline: AbortSignal) =>
      sampleActivity({ units: journals, titles, listOwnPids: context.listOwnPids }, dependencies.proc, deadline);
    // What a simulated server's process does says nothing about the real one.
    return errorsProbe(
      { ...search, sampleActivity: dependencies.rehearsal ? undefined : sample },
      dependencies,
      signal,
    );
  },
  processes: ({ processes, within }, context) => {
    const { expand, dependencies, signal } = context;
    const scan = {
      root: processes.under === undefined ? undefined : expand(processes.under),
      named: processes.named?.map((name) => expand(name)).filter((name) => name !== ""),
      except: processes.except,
      containers: processes.containers && {
        data: processes.containers.data.map((folder) => expand(folder)).filter((folder) => folder !== ""),
        named: processes.containers.named?.map((name) => expand(name)).filter((name) => name !== ""),
        ports: processes.containers.ports.map((port) => Number(expand(port))),
      },
      user: processes.user === undefined ? null : userOf(processes.user, context),
      host: dependencies.rehearsal?.sysroot,
      withinMs: within,
    };
    const texts = Object.fromEntries(Object.entries(processes.contains).map(([name, text]) => [name, expand(text)]));
    return processesProbe({ ...scan, options: processes.arguments, texts }, dependencies, signal);
  },
  replaced: async ({ replaced: { pids, programs, settings }, within }, { expand, dependencies, signal }) => {
    // Simulated processes run this machine's Node.
    if (dependencies.rehearsal) return { yields: seen({ programs: [], settings: [], limits: [] }) };
    const files = { programs: programs.map((one) => expand(one)), settings: settings.map((one) => expand(one)) };
    return await replacedProbe({ ...files, pids: expand(pids), withinMs: within }, dependencies.proc, signal);
  },
  owned: ({ owned, within }, context) => {
    const under = owned.under.map((template) => context.expand(template));
    const search = { under, user: userOf(owned.user, context), withinMs: within };
    return fileOwnershipProbe(search, context.dependencies, context.signal);
  },
  sql: async ({ sql, within }, context) => {
    const { accounts, rehearsal, listeners } = context.dependencies;
    const question = sqlQuestion(rehearsal ? { ...sql, address: "{address}", tls: undefined } : sql, context.expand);
    const elsewhere = whyNoSocket(question, listeners);
    if (elsewhere !== null) return { yields: cannotAsk(elsewhere) };
    const servedBy = rehearsal ? undefined : question.servedBy;
    const trusts = (uid: number) => mayServe(uid, servedBy, accounts, context.signal);
    return sqlProbe({ question, mayServe: trusts }, within, context.signal);
  },
};

/** The id of the user whose logs are read; the probe's answer instead, if the host does not know that user. */
async function findOwner(user: string | undefined, context: ProbeContext): Promise<number | undefined | ProbeAnswer> {
  const name = user === undefined ? null : userOf(user, context);
  if (name === null || name === "") return undefined;
  const found = await context.dependencies.accounts.byName(name, context.signal);
  if (found.kind === "found") return found.account.uid;
  return { yields: unknown(found.kind === "unknown" ? found.reason : `this host has no user ${name}`) };
}

/** A rehearsal runs everything as one user. */
const userOf = (template: string, { expand, dependencies }: ProbeContext) =>
  dependencies.rehearsal ? null : expand(template);
