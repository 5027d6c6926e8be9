import { writeFileSync } from "node:fs";
import { execa } from "execa";
import { expect, test } from "vitest";
import { argvAs, loginArgv } from "../../../agent/host/run-as.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

test("a login gets the variables of /etc/environment as text, and bash reads its own profile", async () => {
  const home = createTemporaryFolder();
  writeFileSync(`${home}/environment`, '# a comment\nPLAIN=a b\nQUOTED="$(false) c=d"\nexport ODD=1\n1BAD=2\n');
  writeFileSync(`${home}/.bash_profile`, "export PROFILE=read\n");
  const script = (loginArgv("db", [])[2] ?? "").replaceAll("/etc/environment", `${home}/environment`);
  const words = ["-c", script, "muster", "printenv", "PLAIN", "QUOTED", "PROFILE"];
  const { stdout } = await execa("sh", words, { env: { HOME: home, SHELL: "/bin/bash" } });
  expect(stdout.split("\n").slice(-3)).toEqual(["a b", "$(false) c=d", "read"]);
});

test("root's own login opens a PAM session, like that of any other user", () => {
  const [program] = argvAs({ kind: "self" }, true, ["true"]);
  expect(program).toBe(process.getuid?.() === 0 ? "runuser" : "sh");
});
