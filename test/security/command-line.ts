/** Muster's command line against a test fleet, inside the test's process. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect } from "vitest";
import { openOnce } from "../../controller/cli/client/open-once.ts";
import { runCommandLine } from "../../controller/cli/command-line.ts";
import { processTerminal } from "../../controller/cli/context/terminal.ts";
import { tryOr } from "../../shared/errors.ts";
import type { TestFleet } from "./fleet.ts";

const usual = processTerminal(true);

/** Expects the exit code and returns all output. Each user has a home of their own; root uses the socket of `at`. */
export async function runMuster(
  fleet: TestFleet,
  line: string,
  { exit = 0, user = "root", input = "", at = "c1", variables = {}, onLine = (_: string): void => {} } = {},
): Promise<string> {
  const lines: string[] = [];
  const print = (text: string) => {
    lines.push(text);
    onLine(text);
  };
  const controller = user === "root" ? `unix:${join(fleet.dir, `${at}.sock`)}` : fleet.addressOf(at);
  const env = { USER: user, HOME: join(fleet.dir, "home", user), MUSTER_CONTROLLER: controller, ...variables };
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

/** `confirm` gets the address that the command prints, and does there what the person would. */
export function signOn(
  fleet: TestFleet,
  user: string,
  confirm: (url: string) => Promise<unknown>,
  exit = 0,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const onLine = (line: string): void => {
      const url = /open (http\S+)/.exec(line)?.[1];
      if (url) confirm(url).catch(reject);
    };
    const line = `login ${fleet.addressOf("c1")} --sso --ca ${fleet.certificateOf("c1").ca}`;
    runMuster(fleet, line, { user, exit, onLine }).then(resolve, reject);
  });
}

/** Lists the logs, state files and records of a backup that contain any of these texts. */
export async function findLeaks(fleet: TestFleet, secrets: readonly string[]): Promise<string[]> {
  const backup = join(fleet.dir, "leaks.backup");
  await runMuster(fleet, `backup ${backup}`);
  const records = gunzipSync(readFileSync(backup)).toString();
  const encoded = records.match(/[\w+/=]{100,}/g) ?? [];
  const files = globSync(["*.log", "c?/**", "jetstream/**"], { cwd: fleet.dir, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
  const texts = {
    backup: records + encoded.map((text) => Buffer.from(text, "base64").toString()).join(),
    journal: await runMuster(fleet, "audit export"),
    ...Object.fromEntries(files.map((file) => [file, tryOr(() => readFileSync(file, "latin1"), "")])),
  };
  expect(files.length).toBeGreaterThan(10);
  return Object.entries(texts).flatMap(([name, text]) => (secrets.some((secret) => text.includes(secret)) ? name : []));
}
