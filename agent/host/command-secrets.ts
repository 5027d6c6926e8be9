/** Reads the secrets that a command gets: to refuse it before it starts without one, and to keep them out of its published output. */
import type { CommandEnvironment } from "../../shared/definition/command-environment.ts";
import { readSmallFile } from "./small-file.ts";

/** A secret is one line; anything longer is another kind of file. */
export const SECRET_BYTES = 4096;

/** The value that the command's variable will have. */
async function readValue(file: string): Promise<string> {
  const value = (await readSmallFile(file, SECRET_BYTES)).toString("utf8").replaceAll("\r", "").replace(/\n+$/, "");
  if (/[\n\0\ufeff\ufffd]/.test(value)) throw new Error("it is not one line of UTF-8 without a byte order mark");
  return value;
}

/** Null if every file can be read. */
export async function whyNoSecrets({ secrets = {} }: CommandEnvironment): Promise<string | null> {
  for (const [name, file] of Object.entries(secrets)) {
    const problem = await readValue(file).then(
      () => null,
      (error: Error) => error.message,
    );
    if (problem !== null) return `the file ${file}, for ${name}, cannot be read: ${problem}`;
  }
  return null;
}

/** The secrets as a program may print them: plain, within JSON or a URL, and the password of a `user:password` alone. Longest first. */
export async function readSpellings(files: Iterable<string>): Promise<string[]> {
  const values = await Promise.all([...files].map((file) => readValue(file).catch(() => "")));
  const spellings = values
    .flatMap((value) => [value, value.slice(value.indexOf(":") + 1)])
    .flatMap((value) => [value, JSON.stringify(value).slice(1, -1), encodeURIComponent(value)]);
  return [...new Set(spellings)].filter((text) => text !== "").sort((a, b) => b.length - a.length);
}

export const blankSecrets = (text: string, spellings: readonly string[]): string =>
  spellings.reduce((rest, secret) => rest.replaceAll(secret, "***"), text);
