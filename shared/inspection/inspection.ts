/**
 * An inspection is code of a bundled product that reads a host: `shared/products/PRODUCT/inspections/NAME.ts` exports `inspect`.
 * It runs in the agent, and reaches files and programs only through `InspectedHost`, with the rights of the server's user.
 * Earlier definitions call it by its name, so its inputs and its result may grow but never change.
 */
import type { RawOutput } from "../state/observation.ts";

export type Variables = Readonly<Record<string, string>>;

/** The result is published, so it must contain no secret. An error makes the probe unknown, with its message as the reason. */
export type Inspection<Value = object> = (host: InspectedHost, inputs: Variables) => Promise<Value>;

export interface InspectedHost {
  readonly user: string;
  /** The unit's working directory, where relative paths begin. */
  readonly folder: string;
  /** What systemd would give the unit's next start. It may contain secrets. */
  readonly environment: Variables;
  /** Aborts at the probe's deadline. */
  readonly signal: AbortSignal;
  /**
   * How the unit's next start would run one of these programs, named without a folder. Throws if that cannot be determined.
   * `simplify` gets the script of a unit that runs `sh -c`, and removes what the product knows to have no effect on its configuration.
   */
  findCommand(programs: readonly string[], simplify?: (script: string) => string): ServerCommand;
  /** Rejects if the program cannot be run, is killed, or prints more than `LIMITS.outputBytes`. */
  run(argv: readonly string[], options?: RunOptions): Promise<RawOutput>;
  /** Runs the validator, unless it has passed before and its inputs are proved to be the same. */
  validate<Result>(validator: Validator<Result>): Promise<Result>;
  /** Null if there is no such file. Rejects with `Unreadable` if the user may not read it. */
  readFile(path: string): Promise<string | null>;
  /** The same for a part of a binary file, of at most half of `LIMITS.outputBytes`. */
  readBytes(path: string, offset: number, length: number): Promise<Buffer | null>;
  /** Follows links. Null if there is nothing at that path. */
  stat(path: string): Promise<FileEntry | null>;
  /** Sorted by name. Null if there is no such folder. */
  listFolder(path: string): Promise<FileEntry[] | null>;
  /** Sends a request to a Unix socket and reads until it is closed. It starts no process. Unless `user` is the agent's own, it must own the socket. */
  askSocket(path: string, request: string): Promise<string>;
  /** An empty folder of the user, which is removed after the inspection. */
  makeTemporaryFolder(): Promise<string>;
}

/** Its result is JSON, and depends only on what is stated here: not on the time, free space, addresses or a running server. */
export interface Validator<Result> {
  /** What its programs run with. A `ServerCommand` counts with all its fields. */
  readonly command: Pick<ServerCommand, "environment" | "folder">;
  /** Tells it from other validators, and contains whatever else it is given. */
  readonly question: readonly string[];
  run(): Promise<Result>;
  /** Null unless the result is a pass, and all its inputs are known. */
  listInputs(result: Result): Promise<ValidatorInputs | null>;
}

/** Paths, also those that were sought and are missing. A folder stands for the names in it. */
export interface ValidatorInputs {
  /** Their libraries are added. A script among them makes the inputs unknown. */
  readonly programs: readonly string[];
  /** Compared by content, so they may be written again. */
  readonly settings?: readonly string[];
  /** Compared by inode and time of change. */
  readonly installed?: readonly string[];
  /** Only their type, owner and permissions count. */
  readonly present?: readonly string[];
}

/** A `ServerCommand` fits here. */
export interface RunOptions {
  /** Replaces the host's `environment`. It appears on no command line. */
  readonly environment?: Variables;
  readonly folder?: string;
  /** Text for its standard input. */
  readonly input?: string;
}

export interface ServerCommand {
  /** Python with its flags, where the command names it before the program. */
  readonly interpreter: readonly string[];
  readonly program: string;
  readonly args: readonly string[];
  readonly environment: Variables;
  readonly folder: string;
  /** `process`: a script hides the command, so it was read from the running server, and may have flags that were meant for one start. */
  readonly origin: "unit" | "process";
}

export interface FileEntry {
  readonly name: string;
  readonly type: "file" | "folder" | "other";
  readonly size: number;
  /** The permission bits. */
  readonly mode: number;
  readonly owner: string;
  readonly modifiedMs: number;
}

/** The server could not read it either, so a check may report this as a fault. */
export class Unreadable extends Error {}
