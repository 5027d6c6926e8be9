/**
 * Whether PgBouncer would accept its files at a reload. It has no flag for that, so it is given a file that includes them and then breaks
 * the syntax. It always exits before it opens a socket, and its first error tells how far it came.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ProxyObstacle } from "../../definition/schema/proxy-schema.ts";
import { describeError } from "../../text.ts";

export type Finding = Omit<ProxyObstacle, "backend" | "step">;

const END = "muster_end_of_check";
const LOAD_WITHIN_MS = 5_000;

export async function tryLoading(program: string, main: string, cwd: string): Promise<Finding[]> {
  let folder: string | undefined;
  try {
    const { execa } = await import("execa");
    folder = mkdtempSync(join(tmpdir(), "muster-check."));
    const file = join(folder, "check.ini");
    writeFileSync(file, `%include ${main}\n[pgbouncer]\nlogfile = /dev/null\nsyslog = 0\n${END} = 1\n!\n`);
    const ended = await execa(program, [file], { cwd, reject: false, timeout: LOAD_WITHIN_MS, killSignal: "SIGKILL" });
    if (ended.exitCode === undefined) throw new Error(ended.originalMessage || ended.shortMessage);
    return evaluateLoading(ended.stderr, main);
  } catch (error) {
    return [{ kind: "unchecked", why: `${program} could not be run to read ${main}: ${describeError(error)}` }];
  } finally {
    if (folder) rmSync(folder, { recursive: true, force: true });
  }
}

/** Only the place of an error is passed on: PgBouncer quotes the line, with any password. */
export function evaluateLoading(log: string, main: string): Finding[] {
  const errors = log.split("\n").filter((line) => line.includes(" ERROR "));
  if (errors.length === 0) return [{ kind: "unchecked", why: `PgBouncer did not say whether it accepts ${main}` }];
  const end = errors.findIndex((line) => line.includes(END));
  if (end === 0) return [];
  const own = end < 0 ? errors : errors.slice(0, end);
  const [place = main] = own.flatMap((line) => /in configuration \(([^()]+:\d+)\)/.exec(line)?.[1] ?? []);
  const why = `PgBouncer finds an error in ${place}, so its reload would fail`;
  return [{ kind: "impossible", why, passesWhen: "that error is corrected" }];
}
