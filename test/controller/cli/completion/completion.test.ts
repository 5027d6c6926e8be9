/** Tests completion in bash, with a stub for the controller's response. */
import { chmod, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { afterAll, beforeAll, expect, test } from "vitest";
import { muster } from "../support/run-cli.ts";

let dir: string;
beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), "muster-completion-"));
  const { stdout, exit } = await muster(["completion", "bash"]);
  expect(exit).toBe(0);
  await writeFile(join(dir, "muster.bash"), stdout);
  const clusters = JSON.stringify(
    { clusters: [{ name: "bi-prod", needs: ["warehouse"] }, { name: "bi-test" }] },
    null,
    2,
  );
  await writeFile(join(dir, "muster"), `#!/bin/sh\n[ "$*" = "clusters -o json" ] && echo '${clusters}'\n`);
  await chmod(join(dir, "muster"), 0o755);
});
afterAll(() => rm(dir, { recursive: true, force: true }));

/** What bash offers while the last of these words is being typed. */
async function offered(...words: string[]): Promise<string[]> {
  const line = ["muster", ...words];
  const script = `source "$0/muster.bash"; COMP_WORDS=("$@"); COMP_CWORD=${words.length}; _muster muster; printf '%s\\n' "\${COMPREPLY[@]}"`;
  const { stdout } = await execa("bash", ["-c", script, dir, ...line], {
    env: { PATH: `${dir}:${process.env.PATH ?? ""}` },
    cwd: dir,
  });
  return stdout.split("\n").filter((word) => word !== "");
}

test("offers the commands that begin with the typed text", async () => {
  expect(await offered("")).toEqual(expect.arrayContaining(["status", "plan", "stop", "capture", "discover", "why"]));
  expect(await offered("re")).toEqual(["restart", "resume", "retry", "rehearse"]);
});

test("offers the controller's clusters if a command takes one, whatever flags come before", async () => {
  expect(await offered("stop", "")).toEqual(["bi-prod", "bi-test"]);
  expect(await offered("stop", "bi-prod", "bi-t")).toEqual(["bi-test"]);
  expect(await offered("-o", "json", "plan", "stop", "")).toEqual(["bi-prod", "bi-test"]);
  expect(await offered("plan", "")).toEqual(["start", "stop", "restart", "roll", "quiesce"]);
});

test("offers a command's own flags and the common ones, and the values that a flag takes", async () => {
  const flags = await offered("stop", "bi-prod", "--");
  expect(flags).toEqual(expect.arrayContaining(["--yes", "--reason", "--controller", "--help"]));
  expect(flags).not.toContain("--capture");
  expect(await offered("start", "bi-prod", "--gr")).toEqual([]);
  expect(await offered("stop", "bi-prod", "--gr")).toEqual(["--graceful"]);
  expect(await offered("stop", "--on-pause", "")).toEqual(["ask", "abort"]);
  expect(await offered("plan", "stop", "-f", "muster.b")).toEqual(["muster.bash"]);
  expect(await offered("stop", "--reason", "")).toEqual([]);
});

test("zsh and fish are supported too, and another shell is bad usage that names the supported ones", async () => {
  expect((await muster(["completion", "zsh"])).stdout).toContain("bashcompinit");
  expect((await muster(["completion", "fish"])).stdout).toContain(
    "complete -c muster -n __fish_use_subcommand -a stop",
  );
  expect(await muster(["completion", "tcsh"])).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining("bash, zsh, fish"),
  });
});
