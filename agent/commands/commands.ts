/**
 * Accepts, runs and resolves commands. Requests for one id are handled one after the other. Nothing starts before its intent is in the
 * ledger, and nothing starts twice.
 * It must never guess how a command ended.
 */

import type { Clock } from "../../shared/clock.ts";
import { MusterError } from "../../shared/errors.ts";
import type { Logger } from "../../shared/log.ts";
import type { Accounts } from "../host/accounts.ts";
import { checkCommandId, commandSlug, runOf } from "./command-id.ts";
import type { Command, Ended } from "./command-outcome.ts";
import { commandStatus } from "./command-status.ts";
import { type findExecutable, launchSpec } from "./execution/launch-spec.ts";
import { listSecretFiles } from "./execution/masked-output.ts";
import {
  ChangeSignal,
  findUnattendedTwin,
  interpret,
  monitorCommand,
  type RunningCommand,
  writeEnding,
} from "./execution/monitor.ts";
import { Output, type OutputFile } from "./execution/output.ts";
import type { Runner } from "./execution/runner.ts";
import type { Fence, FenceToken } from "./fence.ts";
import { type HostCommandRequest, isDownload, refuseUnreadDownload, resolveHostCommand } from "./host-commands.ts";
import type { ClosedRuns } from "./ledger/closed-runs.ts";
import type { Disk } from "./ledger/disk.ts";
import { type Ledger, listExpiredRecords, summarizeLedger } from "./ledger/ledger.ts";
import type { Ending, Intent } from "./ledger/record.ts";
import { findTarget, KeyedLock, type NodeGuard } from "./node-guard.ts";
import { PauseMonitor, tookTooLong } from "./pause-monitor.ts";
import { type CommandRequest, type HostRules, isOfStop, resolveCommand } from "./resolve-command.ts";
import type { UnitHolds } from "./unit-holds.ts";
import { type CommandUpdate, untilEither, watch } from "./watch-command.ts";

export interface CommandsDependencies {
  readonly ledger: Ledger;
  readonly closed: ClosedRuns;
  readonly fence: Fence;
  readonly runner: Runner;
  readonly rules: HostRules;
  readonly accounts: Accounts;
  readonly disk: Disk;
  readonly clock: Clock;
  readonly log: Logger;
  readonly boot: string;
  /** Existing folder for the output files. */
  readonly outputs: string;
  /** Left out where no intrusive probe can run. */
  readonly guard?: NodeGuard;
  /** Left out where systemd does not run the commands. */
  readonly holds?: UnitHolds | undefined;
  /** Called right before a node's command. Never rejects. */
  readonly markLogs?: (request: CommandRequest) => Promise<void> | undefined;
  /** Services of the host; replaced in simulations. */
  readonly host?: HostDependencies;
}

interface HostDependencies {
  readonly output: (path: string) => OutputFile;
  readonly findExecutable: typeof findExecutable;
  /** Why a file must not run as root. */
  readonly whyUnsafe: (file: string) => string | null;
}

/** With less free space, output is dropped from the start: a script that stops at its first failed echo would not stop its database. */
const MIN_OUTPUT_BYTES = 16 * 1024 * 1024;

export class Commands {
  readonly #dependencies: CommandsDependencies;
  readonly #lock = new KeyedLock();
  readonly #open = new Map<string, RunningCommand>();
  readonly #stopping = new AbortController();
  readonly #following = new Set<Promise<void>>();
  readonly #pauseMonitor: PauseMonitor;

  private constructor(dependencies: CommandsDependencies) {
    this.#dependencies = dependencies;
    this.#pauseMonitor = new PauseMonitor(dependencies.clock);
    void this.#pauseMonitor.watch(this.#stopping.signal);
  }

  /** Resumes what an earlier agent process left open. Each command is checked once before this returns. */
  static async open(dependencies: CommandsDependencies): Promise<Commands> {
    const commands = new Commands(dependencies);
    await Promise.all(
      [...dependencies.ledger.records.values()].map(async (record) => {
        if (record.kind !== "intent" || record.ending) return;
        const open = commands.#track(record.intent);
        open.wasUnclear = true;
        const ended = interpret(await commands.#runnerOf(record.intent).find(record.intent), open, dependencies.boot);
        dependencies.log.info(
          { cmd: record.intent.id, ended, unclear: open.unclear?.reason },
          "command still open after a restart",
        );
        if (ended && (await writeEnding(open, ended, dependencies))) commands.#untrack(record.intent);
        else commands.#monitor(open);
      }),
    );
    return commands;
  }

  /**
   * Starts a command unless its id is known; returns once it is running. Throws MusterError if the request itself is rejected: then the id
   * is not used up. `token` has passed the fence and is checked again right before each effect.
   */
  execute(token: FenceToken, request: CommandRequest | HostCommandRequest): Promise<Command> {
    checkCommandId(request.id);
    const askedMs = this.#dependencies.clock.now();
    return this.#lock.run(request.id, async () => {
      this.#dependencies.fence.assertCurrent(token);
      const known = this.tell(request.id);
      if (known?.is.outcome === "void") return refusedVoid(known, "it was settled as never run");
      if (known) return known;
      if (this.#dependencies.closed.has(runOf(request.id))) return describeForgotten(request.id);
      this.#pauseMonitor.assertAwake();
      const { guard } = this.#dependencies;
      const node = findTarget(request);
      guard?.assertUnblocked(node, () => "node" in request && isOfStop(request, this.#dependencies.rules));
      guard?.beginCommand(node, request.id);
      try {
        return await this.#begin(token, request, askedMs);
      } finally {
        if (!this.#open.has(request.id)) guard?.endCommand(node, request.id);
      }
    });
  }

  /** The command once its end is in the ledger, or as it is after this time. */
  async ending(command: Command, withinMs: number): Promise<Command> {
    const over = new AbortController();
    const sleeping = this.#dependencies.clock.sleep(withinMs, over.signal).then(
      () => over.abort("late"),
      () => undefined,
    );
    let known = command;
    while (known.is.outcome === "running" && !over.signal.aborted) {
      // Read after asking for the next change, so that none is missed.
      const changed = this.#open.get(command.id)?.changes.next(over.signal);
      known = this.#known(command.id);
      if (known.is.outcome === "running") await changed;
    }
    over.abort("told");
    await sleeping;
    return known;
  }

  /** The outcome of each command, in the given order. An unknown id gets a tombstone: from now on it is rejected forever. */
  settle(token: FenceToken, ids: readonly string[]): Promise<Command[]> {
    for (const id of ids) checkCommandId(id);
    return Promise.all(
      ids.map((id) =>
        this.#lock.run(id, async () => {
          this.#dependencies.fence.assertCurrent(token);
          const known = this.tell(id);
          if (known) return known;
          if (this.#dependencies.closed.has(runOf(id))) return describeForgotten(id);

          await this.#dependencies.ledger.writeTombstone({ kind: "void", id, atMs: this.#dependencies.clock.wall() });
          return { ...unheard(id), is: { outcome: "void" } } as const;
        }),
      ),
    );
  }

  /** Sends SIGTERM to the command's process, if it runs. Throws MusterError("not-found"). */
  async cancel(id: string): Promise<Command> {
    this.#dependencies.guard?.assertMayChange("ending a command");
    const known = this.#known(id);
    const open = this.#open.get(id);
    if (open && known.is.outcome === "running") {
      const asked = await this.#runnerOf(open.intent).terminate(open.intent);
      this.#dependencies.log.warn({ cmd: id, asked }, "terminating a command on request");
    }
    return this.#known(id);
  }

  /**
   * Streams output from an offset, then the ending. Ends early when `signal` aborts or the agent stops. Throws MusterError("not-found").
   */
  watch(id: string, offset: number, signal: AbortSignal): AsyncIterable<CommandUpdate> {
    this.#known(id);
    const output = this.#open.get(id)?.output ?? this.#output(id);
    const watched = {
      output,
      // A download gets no secret, and a password such as "postgres" would hide the names of its packages.
      secretFiles: isDownload(id) ? [] : listSecretFiles(this.#dependencies.rules),
      changes: () => this.#open.get(id)?.changes ?? null,
      status: () => this.#known(id),
    };
    return untilEither(signal, this.#stopping.signal, (until) => watch(watched, offset, until));
  }

  /**
   * Deletes a run's endings and tombstones and returns their number. Its ids stay blocked. Keeps commands that may still run, and
   * recent tasks. Throws MusterError("bad-parameter") for a run that cannot exist yet.
   */
  async close(run: string): Promise<number> {
    const { ledger, closed, log } = this.#dependencies;
    const begun = [...ledger.records].flatMap(([id, { kind }]) => (kind === "intent" ? [runOf(id)] : []));
    await closed.add(run, begun);
    const going = listExpiredRecords(ledger, run);
    const ended = [...ledger.records].filter(
      ([id, record]) => runOf(id) === run && (record.kind !== "intent" || record.ending),
    );
    for (const [id, record] of ended) {
      if (record.kind === "intent") await this.#runnerOf(record.intent).tidy(record.intent);
      this.#output(id).cap();
    }
    await ledger.forget(going);
    log.info({ run, forgotten: going.length }, "run closed");
    return going.length;
  }

  /** Commands without a resolved outcome. */
  open(): Command[] {
    return [...this.#open.keys()].map((id) => this.#known(id));
  }

  get patching(): HostRules["patching"] {
    return this.#dependencies.rules.patching;
  }

  listRuns(): ReturnType<typeof summarizeLedger> {
    return summarizeLedger(this.#dependencies.ledger, this.#dependencies.closed);
  }

  /** Null for an unknown id. */
  tell(id: string): Command | null {
    const record = this.#dependencies.ledger.records.get(id);
    return record ? commandStatus(id, record, this.#open.get(id) ?? null) : null;
  }

  /** Called when the agent stops; commands continue. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.all(this.#following);
    this.#dependencies.runner.close();
  }

  async #begin(token: FenceToken, request: CommandRequest | HostCommandRequest, askedMs: number): Promise<Command> {
    const { ledger, fence, rules, runner, accounts, clock, boot, log, host, holds } = this.#dependencies;
    const resolved =
      "node" in request ? resolveCommand(request, rules) : resolveHostCommand(request, rules.patching, boot);
    const launchOptions = {
      accounts,
      runner: runner.name,
      rehearsal: rules.rehearsal !== undefined,
      find: host?.findExecutable,
      whyUnsafe: host?.whyUnsafe,
    };
    const spec = await launchSpec(resolved, launchOptions, this.#stopping.signal);
    if ("node" in request && this.#dependencies.markLogs) await this.#dependencies.markLogs(request);
    const unprepared = "node" in request && spec.ok && holds ? await holds.prepare(request) : null;
    const intent: Intent = {
      kind: "intent",
      id: request.id,
      ...findTarget(request),
      action: request.action,
      argv: [...resolved.argv],
      runner: runner.name,
      boot,
      atMs: clock.wall(),
      ends: resolved.ends,
    };
    fence.assertCurrent(token);
    await ledger.writeIntent(intent);
    if (!spec.ok) return this.#refuse(intent, { outcome: "refused", code: spec.code, reason: spec.reason });
    if (unprepared) return this.#refuse(intent, { outcome: "refused", code: "hold-failed", reason: unprepared });
    const twin = findUnattendedTwin(this.#open.values(), intent);
    if (twin)
      return this.#refuse(intent, { outcome: "refused", code: "node-busy", reason: `${twin.id} is still running` });
    const stale = heardSince(fence, token);
    if (stale) return this.#refuse(intent, { outcome: "refused", code: stale.code, reason: stale.message });
    const open = this.#track(intent);
    const output = await this.#makeOutput(open.output);
    log.info({ cmd: intent.id, argv: intent.argv, runner: runner.name }, "starting command");
    const obstacle =
      tookTooLong(clock.now() - askedMs) ?? ("node" in request ? null : refuseUnreadDownload(request, output));
    const started = obstacle ?? (await runner.start({ intent, argv: spec.argv, user: spec.user, output }));
    switch (started.started) {
      case "no":
        this.#untrack(intent);
        return this.#refuse(intent, { outcome: "refused", code: started.code, reason: started.reason });
      case "unclear":
        open.unclear = { reason: started.reason, unwritten: false };
        break;
      case "yes":
        break;
    }
    this.#monitor(open);
    return this.#known(intent.id);
  }

  /** The command certainly did not start. If even that cannot be recorded, the monitor finds it out again. */
  async #refuse(intent: Intent, ended: Ended): Promise<Command> {
    const ending: Ending = { ended, atMs: this.#dependencies.clock.wall(), outputBytes: 0, outputCapped: false };
    this.#dependencies.log.warn({ cmd: intent.id, ended }, "command refused");
    try {
      await this.#dependencies.ledger.writeEnding(intent.id, ending);
    } catch (error) {
      this.#dependencies.log.error({ cmd: intent.id, err: error }, "cannot record a refusal");
      this.#monitor(this.#track(intent));
    }
    return this.#known(intent.id);
  }

  #track(intent: Intent): RunningCommand {
    const open = { intent, output: this.#output(intent.id), changes: new ChangeSignal(), unclear: null };
    this.#open.set(intent.id, open);
    this.#dependencies.guard?.beginCommand(intent, intent.id);
    return open;
  }

  #untrack(intent: Intent): void {
    this.#open.delete(intent.id);
    this.#dependencies.guard?.endCommand(intent, intent.id);
  }

  #monitor(open: RunningCommand): void {
    const { ledger, clock, boot, log } = this.#dependencies;
    const ports = { ledger, clock, boot, runner: this.#runnerOf(open.intent) };
    const following = monitorCommand(open, ports, this.#stopping.signal)
      .catch((error: unknown) => log.error({ cmd: open.intent.id, err: error }, "stopped following a command"))
      .finally(() => {
        this.#following.delete(following);
        const told = this.tell(open.intent.id);
        if (!told || told.endedMs === 0) return;
        this.#untrack(open.intent);
        log.info({ cmd: open.intent.id, is: told.is }, "command ended");
      });
    this.#following.add(following);
  }

  /** The runner that started the command; another one knows nothing about it. */
  #runnerOf(intent: Intent): Runner {
    const { runner, clock } = this.#dependencies;
    if (intent.runner === runner.name) return runner;
    const reason = `it was started by the ${intent.runner} runner, and this agent is configured for ${runner.name}`;
    return {
      ...runner,
      find: async () => ({ is: "unclear", reason }),
      changed: (_, signal) => clock.sleep(1000, signal).catch(() => {}),
      terminate: async () => false,
      tidy: async () => {},
    };
  }

  #output(id: string): OutputFile {
    const path = `${this.#dependencies.outputs}/${commandSlug(id)}.out`;
    return this.#dependencies.host?.output(path) ?? new Output(path);
  }

  async #makeOutput(output: OutputFile): Promise<string | null> {
    const free = await this.#dependencies.disk.freeBytes(this.#dependencies.outputs).catch(() => 0);
    if (free < MIN_OUTPUT_BYTES) return null;
    output.create();
    return output.dropped ? null : output.path;
  }

  #known(id: string): Command {
    const command = this.tell(id);
    if (!command) throw new MusterError("not-found", `this host does not know the command ${id}`);
    return command;
  }
}

/** A newer controller called while the intent was written. */
function heardSince(fence: Fence, token: FenceToken): MusterError | null {
  try {
    fence.assertCurrent(token);
    return null;
  } catch (error) {
    if (error instanceof MusterError) return error;
    throw error;
  }
}

const unheard = (id: string) => ({ id, startedMs: 0, endedMs: 0, outputBytes: 0, outputCapped: false });

/** A closed run's records are deleted. Its commands do not run and never will, but they may have run. */
const describeForgotten = (id: string): Command => ({
  ...unheard(id),
  is: {
    outcome: "interrupted",
    reason: `the run ${runOf(id)} is closed on this host, which starts none of its commands and no longer knows which ones ran`,
  },
});

const refusedVoid = (known: Omit<Command, "is">, reason: string): Command => ({
  ...known,
  is: { outcome: "refused", code: "command-void", reason },
});
