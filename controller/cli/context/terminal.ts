/** The terminal: output, width, input and signals. Tests replace it. */
import type { WriteStream } from "node:tty";
import { type Clock, systemClock } from "../../../shared/clock.ts";
import { decodeText } from "../../../shared/document/decode-text.ts";
import type { TextStyle } from "../output/text/style.ts";
import { onInterrupt } from "./interrupt.ts";
import { ask, askLine, canAsk, writeToTerminal } from "./prompt.ts";

export interface Terminal {
  readonly clock: Clock;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Writes the result to stdout, with a newline. */
  out(text: string): void;
  /** Writes messages and progress to stderr, with a newline. */
  err(text: string): void;
  /** Whether stdout can be redrawn, i.e. is a TTY. */
  readonly redraws: boolean;
  /** Whether a person can answer questions. */
  readonly interactive: boolean;
  /** The text style for stdout. */
  style(): TextStyle;
  readonly rows: number;
  /** The typed line. Empty at the end of stdin, on Ctrl-C, and if the signal aborts. */
  ask(question: string, signal?: AbortSignal): Promise<string>;
  /** The typed line, which may be empty. Null at the end of stdin and on Ctrl-C. */
  askLine(question: string): Promise<string | null>;
  /**
   * Writes to `out` or `err` what a question refers to. If that is redirected, also writes it to the terminal, so that
   * the person sees it.
   */
  show(text: string, to: "out" | "err"): void;
  /** Reads all of stdin. Throws RangeError beyond `maxBytes`. */
  readAll(maxBytes: number): Promise<string>;
  /** An area of stdout that can be redrawn. */
  screen(): Screen;
  /** Calls the handler on the first Ctrl-C instead of ending the program. Returns a function that removes it. */
  onInterrupt(handler: () => void): () => void;
}

const COLUMNS_WHERE_UNKNOWN = 100;
const ROWS_WHERE_UNKNOWN = 24;

export function processTerminal(noColour: boolean): Terminal {
  const { stdout, stderr, env } = process;
  endQuietlyWithReader();
  const asks = canAsk();
  const colour = stdout.isTTY === true && !noColour && !env.NO_COLOR && env.TERM !== "dumb";
  return {
    clock: systemClock,
    env,
    out: (text) => void stdout.write(`${text}\n`),
    err: (text) => void stderr.write(`${text}\n`),
    redraws: stdout.isTTY === true && env.TERM !== "dumb",
    interactive: asks,
    style: () => ({ width: stdout.columns || columnsOf(env) || COLUMNS_WHERE_UNKNOWN, colour }),
    get rows() {
      return stdout.rows || ROWS_WHERE_UNKNOWN;
    },
    ask,
    askLine,
    show: (text, to) => {
      const stream = to === "out" ? stdout : stderr;
      stream.write(`${text}\n`);
      if (asks && stream.isTTY !== true) writeToTerminal(text);
    },
    readAll,
    screen: () => screenOn(stdout),
    onInterrupt,
  };
}

async function readAll(maxBytes: number): Promise<string> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > maxBytes) throw new RangeError(`more than ${maxBytes} bytes`);
    chunks.push(chunk);
  }
  return decodeText(Buffer.concat(chunks));
}

const columnsOf = (env: NodeJS.ProcessEnv) => (/^\d+$/.test(env.COLUMNS ?? "") ? Number(env.COLUMNS) : undefined);

/** `muster runs | head`: a reader that closes the pipe early is no error. */
function endQuietlyWithReader(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code !== "EPIPE") throw error;
      process.exit();
    });
  }
}

export interface Screen {
  draw(text: string): void;
  /** Keeps the last drawing on the screen. */
  done(): void;
}

/**
 * An area of a terminal that is redrawn in place.
 * The package that draws is loaded here, because most commands draw nothing: what is drawn meanwhile appears a moment
 * later.
 */
function screenOn(stdout: WriteStream): Screen {
  let last: string | null = null;
  let isDone = false;
  let update: { (text: string): void; done(): void } | null = null;
  void import("log-update").then(({ createLogUpdate }) => {
    if (isDone) return;
    update = createLogUpdate(stdout);
    if (last !== null) update(last);
  });
  return {
    draw: (text) => {
      last = text;
      update?.(text);
    },
    done: () => {
      isDone = true;
      if (update) update.done();
      else if (last !== null) stdout.write(`${last}\n`);
    },
  };
}

/**
 * `npm run muster` changes to the repository's folder. This restores the folder of the caller, so that relative paths
 * on the command line work.
 */
export function restoreCwd(env: Readonly<Record<string, string | undefined>>): void {
  if (env.npm_lifecycle_event !== "muster" || !env.INIT_CWD) return;
  try {
    process.chdir(env.INIT_CWD);
  } catch {
    // The folder is gone. Reading a relative path will report the error.
  }
}
