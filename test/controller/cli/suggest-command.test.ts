import type { Command } from "commander";
import { expect, it } from "vitest";
import { runCommandLine } from "../../../controller/cli/command-line.ts";
import type { Terminal } from "../../../controller/cli/context/terminal.ts";
import { createProgram } from "../../../controller/cli/program.ts";
import { HINTS } from "../../../controller/cli/suggest-command.ts";

/** The advice for a wrong command line. */
async function adviseOn(line: string): Promise<string> {
  const said: string[] = [];
  const terminal = {
    env: {},
    style: () => ({ colour: false }),
    err: (text: string) => said.push(text),
  } as unknown as Terminal;
  const exit = await runCommandLine(line.split(" "), terminal, () => Promise.reject(new Error("it was run")));
  expect(exit).toBe(2);
  return said.at(-1) ?? "";
}

it.each([
  ["drain redis-2", "muster host drain HOST"],
  ["undrain redis-3", "muster host return HOST"],
  ["undrian redis-3", "muster host return HOST"],
  ["host uncordon redis-3", "muster host return HOST"],
  ["reboot redis-2", "muster patch CLUSTER --reboot always"],
  ["restore x", "muster-controller restore FILE"],
  ["upgrade", "muster docs guides/upgrade"],
  ["failover pg", "muster host drain HOST"],
  ["switchover pg", "muster host drain HOST"],
  ["init", "muster discover"],
  ["power-off", "muster stop CLUSTER --power-off"],
  ["unpause pg", "muster resume RUN"],
  ["state", "muster status"],
  ["restart pg --rolling", "muster roll CLUSTER"],
  ["stop pg --dry-run", "muster plan VERB CLUSTER"],
  ["apply -f a --diff", "muster apply -f FILE --dry-run"],
  ["stpo pg", "stop?"],
])("muster %s is answered with %s", async (line, meant) => {
  expect(await adviseOn(line)).toContain(`did you mean ${meant}`);
});

it.each(["unskip pg a", "unapply", "ndrain a", "host dedrain a", "stop pg --snapshot", "stop pg --no-graceful"])(
  "muster %s is not answered with its opposite",
  async (line) => {
    expect(await adviseOn(line)).toMatch(/see: muster .*--help/);
  },
);

const program = createProgram(
  () => Promise.resolve(),
  () => Promise.resolve(0),
);
const findCommand = (words: readonly string[]): Command | undefined =>
  words.reduce<Command | undefined>(
    (parent, word) => parent?.commands.find((one) => [one.name(), ...one.aliases()].includes(word)),
    program,
  );

it("hints name commands and flags that exist, for words that are no command", () => {
  const named = [...HINTS.values()].flatMap((hint) => [...hint.matchAll(/muster ([a-z]+(?: [a-z]+\b)?)([^,]*)/g)]);
  expect(named.length).toBeGreaterThan(HINTS.size / 2);
  for (const [text, path = "", rest = ""] of named) {
    const flags = findCommand(path.split(" "))?.options.flatMap(({ long, short }) => [long, short]);
    expect(flags, text).toEqual(expect.arrayContaining(rest.match(/(?<= )--?[a-z-]+/g) ?? []));
  }
  expect([...HINTS.keys()].filter((word) => findCommand(word.split(" ")))).toEqual([]);
});

it.each(["apply -f a --force", "cluster remove a --dry-run"])("muster %s gets no advice about plans", async (line) => {
  expect(await adviseOn(line)).toMatch(/see: muster .*--help/);
});
