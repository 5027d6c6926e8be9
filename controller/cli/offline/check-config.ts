/** Recognizes and validates the configuration of a daemon, as far as that is possible away from its host. */
import { basename } from "node:path";
import { agentConfigSchema } from "../../../shared/config/agent.ts";
import { controllerConfigSchema } from "../../../shared/config/controller.ts";
import { findMistakes } from "../../../shared/config/find-mistakes.ts";
import { knownKeys } from "../../../shared/document/fit-schema.ts";
import { allowSpellings, inspectDocument } from "../../../shared/document/read.ts";
import { InputError } from "../../../shared/errors.ts";

const SCHEMAS = { agent: agentConfigSchema, controller: controllerConfigSchema } as const;
export type Daemon = keyof typeof SCHEMAS;

/** Returns the daemon that knows most of these top-level keys, or null if neither knows any. The file's name settles a tie. */
export function findDaemon(file: string, keys: readonly string[]): Daemon | null {
  const count = (daemon: Daemon): number => knownKeys(SCHEMAS[daemon], []).filter((key) => keys.includes(key)).length;
  const lead = count("controller") - count("agent");
  const daemon = lead > 0 || (lead === 0 && basename(file).includes("controller")) ? "controller" : "agent";
  return count(daemon) > 0 ? daemon : null;
}

/** Returns one sentence about a valid file. Throws InputError with every problem. */
export function checkConfigFile(daemon: Daemon, file: string, text: string): string {
  const { problems, value, raw, lineOf } = inspectDocument<unknown>(file, text, allowSpellings(SCHEMAS[daemon]));
  const mistakes = value === null ? [] : findMistakes(value, raw).filter(({ is }) => is === "wrong");
  const all = [...problems, ...mistakes.map(({ path, message, fix }) => ({ file, line: lineOf(path), message, fix }))];
  if (all.length > 0) throw new InputError(all);
  return `valid ${daemon} configuration. To check the programs and certificates that it names, run on its host: muster-${daemon} --check`;
}
