/** Muster's command line against a test fleet, inside the test's process. */
import { join } from "node:path";
import { expect } from "vitest";
import { openOnce } from "../../controller/cli/client/open-once.ts";
import { runCommandLine } from "../../controller/cli/command-line.ts";
import { processTerminal } from "../../controller/cli/context/terminal.ts";
import type { TestFleet } from "./fleet.ts";

const usual = processTerminal(true);

/** Expects the exit code and returns all output. Each user has a home of their own; root uses the socket of `at`. */
export async function runMuster(
  fleet: TestFleet,
  line: string,
  { exit = 0, user = "root", input = "", at = "c1" } = {},
): Promise<string> {
  const lines: string[] = [];
  const print = (text: string) => void lines.push(text);
  const controller = user === "root" ? `unix:${join(fleet.dir, `${at}.sock`)}` : fleet.addressOf(at);
  const env = { USER: user, HOME: join(fleet.dir, "home", user), MUSTER_CONTROLLER: controller };
  const terminal = {
    ...usual,
    env,
    out: print,
    err: print,
    interactive: false,
    redraws: false,
    readAll: async () => input,
  };
  const code = await runCommandLine(line.split(" "), terminal, async (settings, command) => {
    const session = openOnce(settings);
    return await command({ terminal, settings, fleet: session.open }).finally(() => session.close());
  });
  expect(code, `muster ${line}\n${lines.join("\n")}`).toBe(exit);
  return lines.join("\n");
}

export const makeToken = async (fleet: TestFleet, words: string, user = "root"): Promise<string> =>
  JSON.parse(await runMuster(fleet, `-o json user add ${words}`, { user })).token;

export const logIn = (fleet: TestFleet, user: string, input: string, exit = 0): Promise<string> =>
  runMuster(fleet, `login ${fleet.addressOf("c1")}`, { user, input, exit });
