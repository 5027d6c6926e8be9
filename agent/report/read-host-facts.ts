/** Facts about this host for people, read by a program that runs only while somebody asks. */
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { z } from "zod";
import { parseJson } from "../../shared/document/parse-json.ts";
import { MusterError } from "../../shared/errors.ts";
import { runBounded } from "../host/bounded-command.ts";
import type { ProbeProcessGroups } from "../host/probe-process-groups.ts";
import type { HostFacts } from "./host-facts.ts";

const count = z.number().min(0).max(Number.MAX_SAFE_INTEGER);
const factsSchema: z.ZodType<HostFacts> = z.object({
  system: z.string(),
  kernel: z.string(),
  cores: count,
  memoryBytes: count,
  memoryFreeBytes: count,
  load: count,
  uptimeSeconds: count,
  disks: z.array(z.object({ folder: z.string(), freeBytes: count, sizeBytes: count })),
  unitStates: z.record(z.string(), z.string()),
  automaticRestarts: z.object({
    found: z.array(
      z.object({
        by: z.enum(["needrestart", "unattended-upgrades", "dnf-automatic"]),
        unit: z.string(),
        why: z.string(),
      }),
    ),
    error: z.string(),
  }),
});

/** It takes a third of a second. A disk that does not answer must not block a person. */
const WITHIN_MS = 4_000;

/** In a clone, and in an installation. */
const PROGRAMS = ["./host-facts.ts", "./host-facts.js"].map((name) => fileURLToPath(new URL(name, import.meta.url)));

/** `folders`: where the products live, and `units` those that run them. Throws MusterError. */
export async function readHostFacts(
  folders: readonly string[],
  units: readonly string[],
  groups: ProbeProcessGroups,
  signal: AbortSignal,
): Promise<HostFacts> {
  const program = PROGRAMS.find((file) => existsSync(file));
  if (!program) throw new MusterError("internal", "host-facts is missing in this installation of Muster");
  const argv = [process.execPath, program, ...units.map((unit) => `--unit=${unit}`), ...folders] as const;
  const ending = await runBounded({ argv: [...argv], withinMs: WITHIN_MS }, groups, signal);
  if (ending.kind === "exited" && ending.raw.exit === 0) return factsSchema.parse(parseJson(ending.raw.stdout));
  throw new MusterError("internal", `the facts of this host could not be read: ${ending.kind}`);
}
