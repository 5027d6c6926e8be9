/**
 * What was tried on a lab's cluster, as a record that programs read. One file per product, in .tools/lab/results.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { RunDocument } from "../../../controller/cli/output/run/shown-run.ts";
import type { Procedure } from "../../../shared/definition/procedures.ts";

/** A phase as the definition names it. Its action tells it from another phase of the same name. */
interface PhaseName {
  readonly name: string;
  readonly action: string;
}

/** What happened to a host: its power was cut, or its network cable. */
export const BLOWS = ["power", "cable"] as const;
export type Blow = (typeof BLOWS)[number];

export interface Fault {
  readonly blow: Blow;
  /** The phase that was under way. */
  readonly phase: PhaseName;
  readonly host: string;
  /** From the blow until the controller showed it; null if it never did, left out if nobody measured it. */
  readonly seenMs?: number | null;
}

/** One run of a procedure. */
export interface Trial {
  readonly procedure: Procedure;
  /** As typed, such as `--graceful`. */
  readonly flags: string;
  /** Every phase that ended. */
  readonly phases: readonly PhaseName[];
  readonly fault: Fault | null;
  /** What happened besides, such as an upgrade of every package. */
  readonly besides: string;
  /** Why it waited for a person, each time. */
  readonly pauses: readonly string[];
  /** The run's last state: done is the good one. */
  readonly ended: string;
  /** What a judge other than Muster found: rows that are missing, a harm log's lines. Empty is good. */
  readonly harm: readonly string[];
  readonly seconds: number;
}

export interface Results {
  readonly product: string;
  /** What stood for the product, such as `MariaDB 10.11`. */
  readonly database: string;
  readonly judge: string;
  /** What a client was promised, and how much of it the database does not hold; left out where no client writes. */
  readonly writes?: { readonly acknowledged: number; readonly missing: number };
  /** The command that does the same again, with its seed. */
  readonly again: string;
  readonly day: string;
  readonly version: string;
  readonly minutes: number;
  /** What is missing was then not tried. */
  readonly cutShort?: boolean;
  readonly trials: readonly Trial[];
  /** From the end of a database's unit or process until the controller showed it; median. */
  readonly endSeenMs: number | null;
  /** The most that each used, resident. */
  readonly memory: { readonly agentMB: number; readonly controllerMB: number } | null;
}

/** What `muster why -o json` says of a run, as a trial. */
export function trialOf(
  run: RunDocument,
  seen: Partial<Pick<Trial, "flags" | "fault" | "besides" | "harm" | "pauses">>,
): Trial {
  const ended = run.phases.filter(({ state }) => state === "done");
  return {
    ...{ flags: "", fault: null, besides: "", harm: [], pauses: [], ...seen },
    procedure: run.verb as Procedure,
    phases: ended.map(({ name, action }) => ({ name, action })),
    ended: run.state,
    seconds: Math.round(run.elapsedMs / 1000),
  };
}

const FOLDER = fileURLToPath(new URL("../../../.tools/lab/results", import.meta.url));

/** Replaces the product's earlier results. */
export function keepResults(results: Results): void {
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(join(FOLDER, `${results.product}.json`), `${JSON.stringify(results, null, 2)}\n`);
}

export function keptResults(): Results[] {
  if (!existsSync(FOLDER)) return [];
  const files = readdirSync(FOLDER).filter((name) => name.endsWith(".json"));
  return files.sort().map((name) => JSON.parse(readFileSync(join(FOLDER, name), "utf8")));
}
