/** What the table is made of. Each part is measured in a process of its own, so that none is slowed down by what another left behind. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describeError } from "../../../shared/text.ts";
import type { DecisionCost } from "../decisions.ts";
import type { Installed } from "../installed.ts";
import type { StopTimes } from "../ok-to-stop.ts";
import type { Comparison } from "../peers/compare.ts";
import { runToEnd } from "../run-to-end.ts";
import type { StatusTimes } from "../status.ts";

/** What each part yields. */
export interface Parts {
  readonly installed: Installed;
  readonly few: Comparison;
  readonly many: Comparison;
  readonly memory: { readonly perFinishedRunMb: number; readonly restMb: number };
  readonly takeover: { readonly thousandS: number; readonly fiveThousandS: number };
  readonly status: StatusTimes;
  readonly okToStop: StopTimes;
  readonly decisions: readonly DecisionCost[];
}
export type PartName = keyof Parts;

/** A part that could not be measured has only the reason. */
export type Measured = { readonly [Name in PartName]: { readonly value: Parts[Name] } | { readonly failed: string } };

const PART_NAMES: readonly PartName[] = [
  "installed",
  "few",
  "many",
  "memory",
  "takeover",
  "status",
  "okToStop",
  "decisions",
];

const WITHIN_MS = 5 * 60_000;
const program = fileURLToPath(new URL("measure-part.ts", import.meta.url));

export async function measureParts(say: (line: string) => void, signal: AbortSignal): Promise<Measured> {
  const found: [string, Result][] = [];
  for (const name of PART_NAMES) {
    say(`measuring ${name} (${found.length + 1} of ${PART_NAMES.length})`);
    const result = await measurePart(name, signal);
    if ("failed" in result) say(`not measured: ${result.failed}`);
    found.push([name, result]);
  }
  return Object.fromEntries(found) as unknown as Measured;
}

type Result = { readonly value: unknown } | { readonly failed: string };

async function measurePart(name: PartName, signal: AbortSignal): Promise<Result> {
  // Whatever it leaves behind if it has to be killed is in here.
  const TMPDIR = await mkdtemp(join(tmpdir(), "muster-"));
  const late = AbortSignal.timeout(WITHIN_MS);
  try {
    const either = AbortSignal.any([signal, late]);
    const { code, stdout, stderr } = await runToEnd([process.execPath, program, name], { TMPDIR }, either);
    return code === 0 ? { value: JSON.parse(stdout.trim().split("\n").at(-1) ?? "") } : { failed: reasonIn(stderr) };
  } catch (error) {
    signal.throwIfAborted();
    if (late.aborted) return { failed: `took over ${WITHIN_MS / 60_000} minutes` };
    return { failed: describeError(error) };
  } finally {
    await rm(TMPDIR, { recursive: true, force: true });
  }
}

/** The message of the error that Node printed, without the folders of this machine. */
function reasonIn(stderr: string): string {
  const [, message = "it ended without a word"] = /^\w*Error[^:\n]*: ([^\n]+)$/m.exec(stderr) ?? [];
  return message.replaceAll(/\/[^\s']*\//g, "");
}
