/** Which test files of which labs have run on a commit. `npm run lab -- all` continues from this, and prints it. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export interface FileResult {
  readonly passed: number;
  /** Their titles. */
  readonly failed: readonly string[];
  readonly seconds: number;
}

/** By test file. */
export type CommitResults = Readonly<Record<string, FileResult>>;

const FOLDER = fileURLToPath(new URL("../../../.tools/lab/results/commits", import.meta.url));

export function loadCommitResults(commit: string): CommitResults {
  const file = join(FOLDER, `${commit}.json`);
  return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
}

export function saveFileResult(commit: string, file: string, result: FileResult): void {
  mkdirSync(FOLDER, { recursive: true });
  const all = { ...loadCommitResults(commit), [file]: result };
  writeFileSync(join(FOLDER, `${commit}.json`), `${JSON.stringify(all, null, 2)}\n`);
}

/** `labs`: the test files of each. */
export function formatCommitTable(
  commit: string,
  labs: ReadonlyMap<string, readonly string[]>,
  results: CommitResults,
): string {
  const rows = [...labs].map(([lab, files]) => {
    const ran = files.flatMap((file) => results[file] ?? []);
    const sum = (count: (one: FileResult) => number): number => ran.reduce((total, one) => total + count(one), 0);
    const cells = [
      lab,
      `${ran.length} of ${files.length}`,
      sum(({ passed }) => passed),
      sum(({ failed }) => failed.length),
      Math.round(sum(({ seconds }) => seconds) / 60),
    ];
    return `| ${cells.join(" | ")} |`;
  });
  const failures = [...labs.values()]
    .flat()
    .flatMap((file) => (results[file]?.failed ?? []).map((title) => `FAILED ${file}: ${title}`));
  const head = [`| lab, on ${commit} | files run | tests passed | tests failed | minutes |`, "| - | - | - | - | - |"];
  return [...head, ...rows, ...failures].join("\n");
}
