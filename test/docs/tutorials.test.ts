/** The manual's commands print what it shows. They run on a real controller and real agents, around a simulated database. */
import { execa } from "execa";
import { expect, test } from "vitest";
import { neededProgram } from "../../controller/rehearsal/programs.ts";
import { rehearsed } from "../support/rehearsed.ts";
import { createTemporaryFolder } from "../support/temporary-folder.ts";
import { listExamples, listMissing } from "./shown-output.ts";

const SLOW = { tags: ["long"], timeout: 600_000 };

test("shown output may differ in times and layout, but not in words, counts or order", () => {
  const printed = "STOP a · 10:00:01Z, 0.4 s ago\n1  b   up\n2  c   up\n2/2 nodes";
  expect(listMissing("STOP a · 22:04:11Z, 12 s ago\n...\n2 c up\n2/2 nodes", printed)).toEqual([]);
  expect(listMissing("2 c up ... 1 b up ... 1/2 nodes", printed)).toEqual(["1 b up", "1/2 nodes"]);
});

test("the first tutorial shows what its commands print on the controller's host", SLOW, async () => {
  const text = "cluster: old\nproduct: atscale\nnodes: { bi-01: { roles: [coordinator] }, bi-02: { roles: [engine] } }";
  await using scene = await rehearsed({ text, speed: 30 });
  const type = openShell({ MUSTER_CONTROLLER: scene.stage.address });
  await type(["muster cluster remove old --reason tutorial"]);
  const examples = listExamples("docs/first-cluster.md").filter(({ on }) => on === "db-admin");
  for (const { commands, types, shown } of examples) {
    const printed = await type(commands.map((command) => (types ? `${command} --yes` : command)));
    expect.soft(shown, `the output of ${commands[0]}`).not.toBe("");
    expect.soft(listMissing(shown, printed), printed).toEqual([]);
  }
  expect(examples.length).toBeGreaterThan(5);
});

test.for(["docs/products/atscale.md", "docs/products/ocient.md", "docs/products/singlestore.md"])(
  "%s shows what its rehearsal prints",
  SLOW,
  async (page) => {
    const type = openShell({});
    const examples = listExamples(page).filter(({ shown }) => shown !== "");
    expect(examples).not.toEqual([]);
    for (const { commands, shown } of examples) {
      const printed = await type(commands);
      expect(listMissing(shown, printed), printed).toEqual([]);
    }
  },
);

/** A shell in an empty folder, with the command `muster`. It rejects if a command fails. */
function openShell(env: Readonly<Record<string, string>>): (commands: readonly string[]) => Promise<string> {
  const cwd = createTemporaryFolder();
  const muster = `muster() { "${process.execPath}" "${neededProgram("controller/cli/main.ts")}" "$@"; }`;
  return async (commands) => {
    const { stdout } = await execa("sh", ["-ec", [muster, "exec 2>&1", ...commands].join("\n")], {
      cwd,
      env,
      stdin: "ignore",
    });
    return stdout;
  };
}
