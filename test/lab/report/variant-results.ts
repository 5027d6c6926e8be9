/**
 * The results of `npm run lab -- test PRODUCT`: one file and one table row for each product and variant.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export interface Writes {
  readonly acknowledged: number;
  readonly missing: number;
}

export interface VariantResults {
  readonly product: string;
  readonly flags: string;
  /** Both as a host reports them. */
  readonly system: string;
  readonly server: string;
  readonly day: string;
  /** Only selected tests were run. */
  readonly partial: boolean;
  /** By title. */
  readonly tests: Readonly<Record<string, { readonly passed: boolean; readonly commit: string }>>;
  /** The highest counts after any test; null if no test reported them. */
  readonly writes: Writes | null;
  /** Probes that never returned a value, each with the reason why it cannot; null if it should have. */
  readonly silentProbes: Readonly<Record<string, string | null>>;
}

const FOLDER = fileURLToPath(new URL("../../../.tools/lab/results/variants", import.meta.url));

/** Returns the file. */
export function saveVariantResults(results: VariantResults): string {
  const file = join(FOLDER, `${results.product}${results.flags.replace(/ ?--(release |server )?/g, "-")}.json`);
  const merged = existsSync(file) ? mergeResults(JSON.parse(readFileSync(file, "utf8")), results) : results;
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(file, `${JSON.stringify(merged, null, 2)}\n`);
  return file;
}

export function loadVariantResults(): VariantResults[] {
  const files = existsSync(FOLDER) ? readdirSync(FOLDER) : [];
  const all: VariantResults[] = files.map((name) => JSON.parse(readFileSync(join(FOLDER, name), "utf8")));
  return all.sort((a, b) => a.product.localeCompare(b.product) || a.flags.localeCompare(b.flags));
}

/** A whole run replaces the earlier results. A partial one replaces only those of its tests. */
export function mergeResults(earlier: VariantResults, later: VariantResults): VariantResults {
  if (!later.partial) return later;
  const silent = Object.entries(later.silentProbes).filter(([probe]) => probe in earlier.silentProbes);
  return {
    ...later,
    partial: earlier.partial,
    tests: { ...earlier.tests, ...later.tests },
    writes: mergeWrites([earlier.writes, later.writes]),
    silentProbes: Object.fromEntries(silent),
  };
}

export function mergeWrites(all: readonly (Writes | null | undefined)[]): Writes | null {
  const counts = all.flatMap((writes) => writes ?? []);
  const findHighest = (key: keyof Writes) => Math.max(...counts.map((writes) => writes[key]));
  return counts.length > 0 ? { acknowledged: findHighest("acknowledged"), missing: findHighest("missing") } : null;
}

export function formatVariantTable(all: readonly VariantResults[]): string {
  const rows = all.map(({ product, flags, system, server, partial, tests, writes, silentProbes }) => {
    const ran = Object.values(tests);
    const silent = Object.entries(silentProbes).map(([probe, reason]) => (reason ? probe : `**${probe}**`));
    const cells = [
      `\`${product} ${flags}\``,
      server || "·",
      system,
      `${ran.filter(({ passed }) => passed).length} of ${ran.length}${partial ? " selected" : ""}`,
      writes ? `${writes.missing} of ${writes.acknowledged}` : "·",
      silent.join(", ") || "none",
      [...new Set(ran.map(({ commit }) => commit))].join(", "),
    ];
    return `| ${cells.join(" | ")} |`;
  });
  return [
    "| `npm run lab -- test` | server | hosts | tests passed | writes lost | probes without a value | commit |",
    "| - | - | - | - | - | - | - |",
    ...rows,
  ].join("\n");
}
