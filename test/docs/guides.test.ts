/**
 * Types each guide against the practice site, and compares what it shows with the real output. A block for another host is left out.
 * @module-tag long
 */
import { globSync } from "node:fs";
import { execa } from "execa";
import { expect, test, vi } from "vitest";
import { neededProgram } from "../../controller/rehearsal/programs.ts";
import { read } from "../architecture/source-files.ts";
import { openPracticeSite } from "../support/practice-site.ts";
import { createTemporaryFolder } from "../support/temporary-folder.ts";
import { listExamples, listMissing } from "./shown-output.ts";

const MUSTER = [process.execPath, neededProgram("controller/cli/main.ts")];
const ASKS = /^muster (stop|start|restart|roll|patch|host (drain|return)|abort .*--undo)\b/;
/** A person repeats these while an agent or the controller is on its way. */
const ONLY_READS = /^muster (status|why|plan|watch|nodes|discover)\b/;

test.for(globSync("docs/guides/*.md").sort())("%s", { timeout: 900_000 }, async (page) => {
  const options = { env: { TMPDIR: createTemporaryFolder() } };
  const { site, env, run } = await openPracticeSite(MUSTER, ["-f", "docs/examples/fleet", "--speed", "60"], options);
  const examples = listExamples(page).filter(({ on }) => on === "" || on.startsWith("exits="));
  expect(examples.length).toBeGreaterThan(1);
  for (const { on, commands, shown } of examples) {
    const lines = commands.map((line) => (ASKS.test(line) ? `${line} --yes` : line));
    const script = [
      `muster() { ${MUSTER.map((word) => `"${word}"`).join(" ")} "$@"; }`,
      ...lines.map((line) => (line.includes("--detach") ? `${line} || [ $? = 130 ]` : line)),
    ].join("\n");
    const type = async () => {
      const { exitCode, all } = await execa("sh", ["-ec", script], { env, stdin: "ignore", all: true, reject: false });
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
