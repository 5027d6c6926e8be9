/** What a controller refuses reaches the person whole, and before any plan. */
import { expect, onTestFinished, test } from "vitest";
import { openSession } from "../../../../controller/cli/client/session.ts";
import { runCommandLine } from "../../../../controller/cli/command-line.ts";
import { processTerminal } from "../../../../controller/cli/context/terminal.ts";
import { InputError, MusterError } from "../../../../shared/errors.ts";
import { controller } from "../support/fake-fleet.ts";

const REAL = processTerminal(true);

async function runRefused(line: string, error: MusterError) {
  const refuse = (): never => {
    throw error;
  };
  const { address, asked } = await controller({ plan: refuse, planOrder: refuse, apply: refuse, hosts: () => ({}) });
  const session = openSession(address, undefined);
  onTestFinished(() => session.close());
  const said: string[] = [];
  const terminal = { ...REAL, env: { USER: "ann" }, err: (text: string) => void said.push(text) };
  await runCommandLine(line.split(" "), terminal, (settings, command) =>
    command({ terminal, settings, fleet: async () => session }),
  );
  return { request: asked.at(-1)?.[1], said };
}

// test/security/roles.test.ts shows who is refused then.
test.each([
  ["stop a --yes", "operator"],
  ["patch a b --yes", "operator"],
  ["host drain h --yes", "operator"],
  ["host drain h --dry-run", ""],
  ["plan stop a b", ""],
])("muster %s asks for its plan with the role %j", async (line, needsRole) => {
  expect((await runRefused(line, new MusterError("not-allowed", "refused"))).request).toMatchObject({ needsRole });
});

test("of more errors than an answer holds, the first are listed and all are counted", async () => {
  const problems = Array.from({ length: 100 }, (_, i) => ({
    file: "a.yaml",
    line: i + 1,
    message: "wrong",
    fix: "correct it",
  }));
  const { said } = await runRefused("apply -f docs/examples/bi-prod.yaml", new InputError(problems));
  expect(said[0]).toBe("a.yaml:1: wrong — correct it");
  expect(said.at(-1)).toContain(`after ${said.length - 1} of 100 errors`);
});
