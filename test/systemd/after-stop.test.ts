/** The cases that the lab does not reach. `upsc` gives the next line of a list, and commands only print. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { expect, test } from "vitest";
import { createTemporaryFolder } from "../support/temporary-folder.ts";

const SCRIPT = fileURLToPath(new URL("../../systemd/nut/after-stop", import.meta.url));
/** A line holds the number of logins and ups.status. With "-", and after the last line, upsd is away. */
const UPSC = `cd "$(dirname "$0")"
if [ "$1" = -c ]; then head -n 1 answers >now; sed -i 1d answers; fi
read -r logins status <now && [ "$logins" != - ] || exit 1
if [ "$1" = -c ]; then seq "$logins"; else echo "$status"; fi`;

async function runScript(answers: readonly string[], seconds = "600") {
  const folder = createTemporaryFolder();
  for (const [name, text] of Object.entries({ upsc: UPSC, sleep: "", systemctl: 'echo systemctl "$@"' }))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  writeFileSync(join(folder, "answers"), answers.map((line) => `${line}\n`).join(""));
  const command = ["sh", "-c", `echo "halt after $((${answers.length} - $(wc -l <${folder}/answers)))"`];
  const env = { PATH: `${folder}:/usr/bin:/bin` };
  return await execa(SCRIPT, ["ups@rack", seconds, ...command], { env, reject: false, lines: true });
}

test.each([
  ["no Muster is there", ["1 FSD OB LB", "1 FSD OB LB"], "halt after 1"],
  ["the controllers log out one by one", ["3 FSD OB LB", "2 FSD OL", "1 FSD OL", "0 FSD OL"], "halt after 3"],
  ["the shutdown is not forced yet", ["1 OB LB", "1 OB LB", "1 FSD OB LB", "0 FSD"], "halt after 3"],
  ["upsd is back before the controller", ["-", "0 WAIT", "0 OB", "2 FSD OB", "1 FSD OB", "0 FSD"], "halt after 5"],
  ["upsd misses one question", ["2 FSD OB LB", "-", "1 FSD OB LB", "0 FSD"], "halt after 3"],
  ["mains power is back", ["-", "2 OB", "2 OL CHRG"], "systemctl restart nut-monitor"],
])("if %s", async (_, answers, last) => {
  expect((await runScript(answers)).stdout.at(-1)).toBe(last);
});

test("a silent upsd means waiting for the deadline, unless it had a forced shutdown", { tags: ["long"] }, async () => {
  expect((await runScript([], "7")).stdout.slice(1)).toEqual([expect.stringContaining("within 7 s"), "halt after 0"]);
  expect((await runScript(["2 FSD OB"])).stdout.slice(1)).toEqual([expect.stringContaining("gone"), "halt after 1"]);
});

test("without a primary and without Muster it does not wait for the deadline", { tags: ["long"] }, async () => {
  expect((await runScript(Array(20_000).fill("0 OB LB"))).stdout[1]).toBe("There is no login to wait for");
});

test("a deadline that is no number runs nothing", async () => {
  expect(await runScript(["0 FSD"], "11m")).toMatchObject({ exitCode: 2, stdout: [] });
});
