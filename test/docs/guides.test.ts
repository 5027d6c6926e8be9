/**
 * Types each guide against the practice site, and compares what it shows with the real output. A block for another host is left out.
 * Each plan and pause must fit 40 lines of 100 columns. `SHOW_SCREENS=1` prints everything.
 * @module-tag long
 */
import { globSync } from "node:fs";
import { stripVTControlCharacters } from "node:util";
import { execa } from "execa";
import { expect, test, vi } from "vitest";
import { EXIT } from "../../controller/cli/context/exit-codes.ts";
import { neededProgram } from "../../controller/rehearsal/programs.ts";
import { quoteForShell } from "../../shared/text.ts";
import { read } from "../architecture/source-files.ts";
import { openPracticeSite } from "../support/practice-site.ts";
import { createTemporaryFolder } from "../support/temporary-folder.ts";
import { listExamples, listMissing } from "./shown-output.ts";

const MUSTER = [process.execPath, neededProgram("controller/cli/main.ts")];
const ASKS = /^muster (stop|start|restart|roll|patch|host (drain|return)|abort .*--undo)\b/;
/** A person repeats these while an agent or the controller is on its way. */
const ONLY_READS = /^muster (status|why|plan|watch|nodes|discover)\b/;
const PLANS = /^muster plan (?!.*-o runbook)/;
const [COLUMNS, ROWS] = [100, 40];
const PROGRAM = MUSTER.map(quoteForShell).join(" ");

function expectToFit(screen: string): void {
  const lines = screen.trimEnd().split(/\r?\n/);
  const rows = lines.reduce((sum, line) => sum + Math.max(1, Math.ceil(line.length / COLUMNS)), 0);
  if (process.env.SHOW_SCREENS) console.log(`[${rows} rows]\n${screen}`);
  expect.soft(rows, screen).toBeLessThanOrEqual(ROWS);
}

/** What a terminal shows of a command, up to its question. The answer is no. */
async function showInTerminal(line: string, env: Record<string, string>): Promise<string> {
  const command = `stty -echo cols ${COLUMNS} rows ${ROWS}; ${line.replace(/^muster/, PROGRAM)}`;
  const options = { env: { ...env, NO_COLOR: "1" }, input: "no\n", reject: false };
  const { stdout } = await execa("script", ["-qec", command, "/dev/null"], options);
  return stripVTControlCharacters(stdout).replace(/^no\r?\n|(?<=to continue: ).*/gs, "");
}

/** Types one line, and measures its plan and its pause. */
async function typeLine(
  line: string,
  env: Record<string, string>,
): Promise<{ exitCode: number | undefined; all: string }> {
  if (ASKS.test(line) || PLANS.test(line)) expectToFit(await showInTerminal(line, env));
  const script = `muster() { ${PROGRAM} "$@"; }; ${line}${ASKS.test(line) ? " --yes" : ""}`;
  const { exitCode, all } = await execa("sh", ["-c", script], { env, stdin: "ignore", all: true, reject: false });
  if (process.env.SHOW_SCREENS) console.log(`$ ${line}\n${all}`);
  if (exitCode === EXIT.paused) expectToFit(await showInTerminal(`muster why ${line.split(" ")[2]}`, env));
  return { exitCode: exitCode === EXIT.detached && line.includes("--detach") ? 0 : exitCode, all };
}

test.for(globSync("docs/guides/*.md").sort())("%s", { timeout: 900_000 }, async (page) => {
  const options = { env: { TMPDIR: createTemporaryFolder() } };
  const { site, env, run } = await openPracticeSite(MUSTER, ["-f", "docs/examples/fleet", "--speed", "60"], options);
  const examples = listExamples(page).filter(({ on }) => on === "" || on.startsWith("exits="));
  expect(examples.length).toBeGreaterThan(1);
  for (const { on, commands, shown } of examples) {
    const type = async () => {
      let [exitCode, all]: [number | undefined, string] = [0, ""];
      for (const line of commands) {
        const typed = await typeLine(line, env);
        [exitCode, all] = [typed.exitCode, `${all}${typed.all}\n`];
        if (exitCode !== 0) break;
      }
      const expected = { exitCode: Number(on.slice("exits=".length)), missing: [] };
      expect({ exitCode, missing: listMissing(shown, all) }, all).toEqual(expected);
    };
    await (commands.every((line) => ONLY_READS.test(line))
      ? vi.waitFor(type, { timeout: 120_000, interval: 2_000 })
      : type());
  }
  const { exitCode, all } = await run("muster status --check");
  expect(exitCode, String(all)).toBe(0);
  site.kill("SIGINT");
  // The one guide that accepts a risk gets the harm that its plan names.
  const harm = read(page).includes("!  Risk: ") ? /run twice +0\n[\s\S]*HARM +failover/ : /run twice +0\nharm +none/;
  expect((await site).stderr).toMatch(harm);
});
