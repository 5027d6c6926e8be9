/**
 * Lets one psql answer the looks of some seconds. Starting it and its backend costs several times as much as the statement, and psql alone
 * logs in just as a person does. Every failure is that of a new psql, in its own words.
 */
import { existsSync } from "node:fs";
import type { Writable } from "node:stream";
import { type Clock, trySleep } from "../../shared/clock.ts";
import type { CommandProbe } from "../../shared/definition/schema.ts";
import { expandWords } from "../../shared/definition/template.ts";
import { LIMITS } from "../../shared/limits.ts";
import { type Ending, runBounded } from "../host/bounded-command.ts";
import { commandProbe, type PreparedCommand, prepareCommand } from "./kinds/command.ts";
import type { ProbeAnswer } from "./probe-answer.ts";
import type { CommandSessions, Look } from "./probe-dependencies.ts";

/** At most this long, a session blocks a smart shutdown, or answers although new logins fail. */
export const SESSION_MS = 5_000;
/** Of the probe's deadline. The rest is left for a new psql. */
const SESSION_SHARE = 0.1;
const END_MARK = "muster-end-of-answer";
/** After its own statement, psql reads more from its input, and exits at the first error. */
const READ_INPUT = ["--set=ON_ERROR_STOP=1", "--file=-"];

export class PsqlSessions implements CommandSessions {
  readonly #clock: Clock;
  /** By command line without the statement. One that is answering is not here. */
  readonly #idle = new Map<string, Session>();
  /** By command line: how psql failed while the socket did not exist. */
  readonly #failures = new Map<string, { readonly answer: ProbeAnswer; readonly atMs: number }>();
  /** By socket: resolves when the last look has ended, or may hang. */
  readonly #turns = new Map<string, Promise<void>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The probes of one socket take turns, so that they share a session. A periodic look opens none. */
  async read(probe: CommandProbe, look: Look, onBeat: boolean): Promise<ProbeAnswer> {
    const socket = look.expand(probe.psqlSocket ?? "");
    const [before, turn] = [this.#turns.get(socket), Promise.withResolvers<void>()];
    this.#turns.set(socket, turn.promise);
    await before;
    using _overrun = setTimeout(turn.resolve, probe.within * SESSION_SHARE);
    return await this.#answer(probe, look, socket, onBeat).finally(turn.resolve);
  }

  async #answer(probe: CommandProbe, look: Look, socket: string, onBeat: boolean): Promise<ProbeAnswer> {
    const { key, expand, dependencies, signal } = look;
    const command = await prepareCommand(
      { ...probe, run: [...probe.run, ...READ_INPUT] },
      expand,
      dependencies,
      signal,
    );
    if ("yields" in command) return command;
    const line = JSON.stringify(command.argv);
    const login = JSON.stringify(command.argv.slice(0, -1 - READ_INPUT.length));
    const atMs = this.#clock.now();
    const wasMissing = !existsSync(socket);
    const failure = this.#failures.get(line);
    if (failure && wasMissing && atMs - failure.atMs < SESSION_MS) return failure.answer;
    this.#failures.delete(line);

    let { within } = probe;
    const kept = this.#idle.get(login);
    this.#idle.delete(login);
    if (kept?.isOpen) {
      const late = Promise.withResolvers<null>();
      const shareMs = Math.ceil(within * SESSION_SHARE);
      using _timer = setTimeout(late.resolve, shareMs, null);
      const ending = await Promise.race([kept.ask(`${expandWords(probe.run, expand).at(-1)}\n;`), late.promise]);
      const answer = ending && command.read(ending);
      if (answer?.yields.result === "seen") return this.#keep(login, kept, answer);
      kept.close();
      if (ending === null) within -= shareMs;
    }

    const isOnce = onBeat || within < probe.within || dependencies.unkillable.pid(key) !== null;
    const answer = isOnce
      ? await commandProbe({ ...probe, within }, expand, key, dependencies, signal)
      : await this.#open(login, command, within, look);
    if (answer.yields.result === "unknown" && wasMissing) this.#failures.set(line, { answer, atMs });
    return answer;
  }

  async #open(login: string, command: PreparedCommand, withinMs: number, look: Look): Promise<ProbeAnswer> {
    const session = new Session(command, withinMs, look);
    void trySleep(this.#clock, Math.min(SESSION_MS, withinMs / 2), look.signal).then(() => {
      session.close();
      if (this.#idle.get(login) === session) this.#idle.delete(login);
    });
    return this.#keep(login, session, command.read(await session.ask("")));
  }

  #keep(login: string, session: Session, answer: ProbeAnswer): ProbeAnswer {
    if (session.isOpen && !this.#idle.has(login)) this.#idle.set(login, session);
    else session.close();
    return answer;
  }
}

/** Like any command of a probe, it is killed at `withinMs`. */
class Session {
  isOpen = true;
  readonly #ended: Promise<Ending>;
  #input: Writable | null = null;
  #printed = Buffer.alloc(0);
  #answer = Promise.withResolvers<Ending>();
  #hasAnswered = false;

  constructor({ argv }: PreparedCommand, withinMs: number, { key, dependencies, signal }: Look) {
    const talk = (input: Writable, output: NodeJS.ReadableStream): void => {
      this.#input = input.on("error", () => {});
      output.on("data", (chunk: Buffer) => this.#receive(chunk));
    };
    this.#ended = runBounded({ argv, withinMs, talk }, dependencies.processGroups, signal).then((ending) => {
      this.isOpen = false;
      if (ending.kind === "overdue" && !ending.gone) dependencies.unkillable.note(key, ending.pid);
      // Its whole output has the earlier answers, which must not count again.
      return this.#hasAnswered ? { kind: "stopped" } : ending;
    });
  }

  /** Resolves as if a psql had run only this statement. */
  ask(statement: string): Promise<Ending> {
    this.#answer = Promise.withResolvers();
    this.#input?.write(`${statement}\n\\echo ${END_MARK}\n`);
    return Promise.race([this.#answer.promise, this.#ended]);
  }

  /** It still answers what it was asked. */
  close(): void {
    this.isOpen = false;
    this.#input?.end();
  }

  #receive(chunk: Buffer): void {
    if (this.#printed.length <= LIMITS.outputBytes) this.#printed = Buffer.concat([this.#printed, chunk]);
    const end = this.#printed.length - END_MARK.length - 1;
    if (this.#printed.length > LIMITS.outputBytes) this.close();
    else if (this.#printed.toString("utf8", end) === `${END_MARK}\n`) {
      const raw = { exit: 0, stdout: this.#printed.toString("utf8", 0, end), stderr: "" };
      this.#printed = Buffer.alloc(0);
      this.#hasAnswered = true;
      this.#answer.resolve({ kind: "exited", raw, truncated: false });
    }
  }
}
