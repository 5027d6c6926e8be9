/**
 * Options that a cluster file cannot choose: each host has its own value and refuses any other (pure).
 */
import { isDeepStrictEqual } from "node:util";
import type { OptionProblem } from "./options.ts";
import type { Definition } from "./schema.ts";
import { placeholders } from "./template.ts";
import { withOptions } from "./with-options.ts";

type Values = Readonly<Record<string, unknown>>;

type Commanding = Pick<Definition, "options"> & Partial<Pick<Definition, "actions" | "probes">>;

/** What the host pins, and the defaults of the other options that hosts decide. */
export function hostOptions(definition: Commanding, pinned: Values): Values {
  return { ...decidedDefaults(definition, pinned), ...pinned };
}

function decidedDefaults(definition: Commanding, values: Values): Values {
  const { reads } = findSecretUse(definition, values);
  const decided = Object.entries(definition.options).filter(
    ([name, { decidedBy, type }]) =>
      decidedBy === "host" || (reads.has(name) && type !== "number" && type !== "duration"),
  );
  return Object.fromEntries(decided.map(([name, option]) => [name, option.default]));
}

export interface SecretUse {
  readonly files: ReadonlySet<string>;
  /** The placeholders of the commands that get them. A program, a port or a configuration file decides where a secret goes. */
  readonly reads: ReadonlySet<string>;
}

/** The secrets that commands get with these option values, and the defaults of the others. */
export function findSecretUse({ options, actions = {}, probes = {} }: Commanding, values: Values): SecretUse {
  const use = { files: new Set<string>(), reads: new Set<string>() };
  for (const command of [...Object.values(actions), ...Object.values(probes)]) {
    if (!("run" in command) || command.secrets === undefined) continue;
    const all = Object.fromEntries(
      Object.entries(options).map(([name, option]) => [name, values[name] ?? option.default]),
    );
    const files = Object.values(command.secrets)
      .map((file) => withOptions(file, all))
      .filter((file) => file !== "");
    if (files.length === 0) continue;
    for (const file of files) use.files.add(file);
    const templates = [...command.run, command.user ?? "", ...Object.values(command.env ?? {})];
    for (const name of templates.flatMap(placeholders)) use.reads.add(name);
  }
  return use;
}

/** The given options that have another value on this host. One that is not set ("") takes the value of each host. */
export function againstHost(product: string, given: Values, host: Values): OptionProblem[] {
  return Object.entries(host)
    .filter(([option, value]) => (given[option] ?? "") !== "" && !isDeepStrictEqual(given[option], value))
    .map(([option, value]) => ({
      option,
      message: `option ${option} is ${JSON.stringify(given[option])}, and this host allows only ${JSON.stringify(value)}`,
      fix: `write that in the cluster file, or pin the other value on this host: pinnedOptions, ${product}, ${option} in agent.yaml`,
    }));
}

/** For people who write a cluster file: which of its options work only if every host pins them, too. */
export function toBePinned(definition: Commanding & Pick<Definition, "product">, given: Values): string[] {
  const { product } = definition;
  return againstHost(product, given, decidedDefaults(definition, given)).map(
    ({ option }) =>
      `option ${option} is decided by each host: agents refuse ${JSON.stringify(given[option])} unless their agent.yaml pins it (pinnedOptions, ${product}, ${option})`,
  );
}
