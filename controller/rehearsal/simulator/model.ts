/**
 * What goes between the shell and a simulated world: commands, faults and processes in, effects out.
 */

/** One command that a caller ran. */
export interface Call {
  readonly id: string;
  /** Its number; commands and probes share the counter. */
  readonly n: number;
  readonly node: string;
  readonly command: string;
  readonly argv: readonly string[];
  readonly pid: number;
  readonly uid: number;
  /** Whether it changes state; a status or a listing does not. */
  readonly changes: boolean;
  /** The nodes that it acts on, if not the one where it runs. */
  readonly targets?: readonly string[];
}

/** A call as reported by its script. `id` is the shell's own and unique. */
export type Request = Pick<Call, "id" | "node" | "command" | "argv" | "pid" | "uid">;

export interface Fault {
  readonly node: string;
  readonly name: string;
  /** The number after "="; null if the fault takes none. */
  readonly value: number | null;
}

export type WorldEvent =
  | { readonly type: "passed" }
  | { readonly type: "called"; readonly request: Request }
  | { readonly type: "caller-gone"; readonly call: string }
  | { readonly type: "fault"; readonly fault: Fault; readonly on: boolean }
  /** The shell spawned a service's process, or it died. */
  | {
      readonly type: "spawned";
      readonly node: string;
      readonly service: string;
      readonly run: number;
      readonly pid: number;
    }
  | { readonly type: "died"; readonly node: string; readonly service: string; readonly run: number };

/** Effects that the shell performs, in order. `atMs` is simulated. Text has one character per byte. */
export type Effect = { readonly atMs: number } & (
  | { readonly type: "began"; readonly call: Call }
  | { readonly type: "said"; readonly call: string; readonly stream: "out" | "err"; readonly text: string }
  /** Asks for confirmation: the call ends without an exit code, and its script calls again with --yes if the caller agrees. */
  | { readonly type: "prompted"; readonly call: string; readonly text: string }
  | { readonly type: "flooded"; readonly call: string; readonly megabytes: number }
  /** Exit is null if the caller went away first. */
  | { readonly type: "ended"; readonly call: Call; readonly exit: number | null }
  | { readonly type: "harm"; readonly harm: string; readonly node: string; readonly message: string }
);
