/** Repeats every flag of every command of the three programs. */
import { Command, type Option } from "commander";
import { expect, test, vi } from "vitest";
import { createProgram } from "../../controller/cli/program.ts";
import { tryOr } from "../../shared/errors.ts";

const VALUES = [
  ["11", "22"],
  ["11s", "22s"],
  ["a=11", "b=22"],
  ["a:11", "a:22"],
  ["11:11", "22:22"],
];

const createMuster = () => createProgram(expect.unreachable as never, expect.unreachable as never);
const listCommands = (command: Command): Command[] => [command, ...command.commands.flatMap(listCommands)];

/** A daemon builds its commands as it is loaded, and would then parse. */
async function loadDaemon(load: () => Promise<unknown>): Promise<Command> {
  using parse = vi.spyOn(Command.prototype, "parseAsync").mockReturnThis();
  await load();
  return parse.mock.contexts[0] as Command;
}

function pickValues({ argChoices, parseArg, flags }: Option): readonly string[] {
  const isValid = (value: string) => tryOr(() => !Number.isNaN(parseArg?.(value, undefined)), false);
  return argChoices ?? VALUES.find((pair) => pair.every(isValid)) ?? expect.unreachable(`no values fit ${flags}`);
}

/** The value that the flag has then, or the error. */
function repeatFlag(command: Command, option: Option, values: readonly string[]): string {
  command.exitOverride().configureOutput({ outputError: () => {} });
  try {
    command.parseOptions(values.flatMap((value) => [option.long ?? "", value]));
    return JSON.stringify(command.getOptionValue(option.attributeName()));
  } catch (error) {
    return (error as Error).message;
  }
}

test.for([
  ["muster", async () => createMuster()],
  ["muster-agent", () => loadDaemon(() => import("../../agent/main.ts"))],
  ["muster-controller", () => loadDaemon(() => import("../../controller/main.ts"))],
] as const)("every flag of %s keeps both values, or refuses and names both", async ([, load]) => {
  expect.hasAssertions();
  for (const command of listCommands(await load()))
    for (const option of command.options.filter(({ required, optional }) => required || optional)) {
      const [first = "", second = ""] = pickValues(option);
      expect(repeatFlag(command, option, [first, second]), `${command.name()} ${option.flags}`).toMatch(
        new RegExp(`"${first}".+"${second}"`),
      );
    }
});

test.each([
  ["stop", "--reason", ["a", "a"], '"a"'],
  ["stop", "--set", ["a=1", "b=2"], '["a=1","b=2"]'],
  ["stop", "--set", ["a=1", "b=2", "a=3"], "--set a takes one value"],
  ["discover", "--option", ["a=1", "a=3"], "--option a takes one value"],
  ["resume", "--override", ["onHeld=cancel", "onHeld=kill"], "--override onHeld takes one value"],
  ["apply", "--file", ["env=a", "env=b"], '["env=a","env=b"]'],
])("%s %s with %j gives %s", (name, flag, values, result) => {
  const command = createMuster().commands.find((one) => one.name() === name) ?? expect.unreachable();
  const option = command.options.find(({ long }) => long === flag) ?? expect.unreachable();
  expect(repeatFlag(command, option, values)).toContain(result);
});
