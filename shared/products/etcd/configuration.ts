/** The configuration that etcd's next start would get from its flags, its variables or its file. */
import { type InspectedHost, type ServerCommand, Unreadable } from "../../inspection/inspection.ts";
import { parseSettings, readSetting } from "../../inspection/settings.ts";

export interface Configuration {
  readonly command: ServerCommand;
  /** By the name of the flag, without dashes before it. */
  readonly flags: ReadonlyMap<string, string>;
  readonly variables: ReadonlyMap<string, string>;
  /** With a file, etcd ignores all other flags and variables. "" without one. */
  readonly file: string;
  /** The value that counts, by the name of its flag; "" if none is set. */
  get(name: string): string;
}

/** Rejects with `Unreadable` if etcd could not read its file either. */
export async function readConfiguration(host: InspectedHost): Promise<Configuration> {
  const command = host.findCommand(["etcd"]);
  const flags = new Map<string, string>();
  for (const [i, word] of command.args.entries()) {
    const [, name, value] = /^--?([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
    const next = command.args[i + 1] ?? "-";
    if (name) flags.set(name, value ?? (next.startsWith("-") ? "true" : next));
  }
  const variables = new Map(
    Object.entries(command.environment)
      .filter(([name, value]) => /^ETCD_[A-Z0-9_]+$/.test(name) && value !== "")
      .map(([name, value]) => [name.slice("ETCD_".length).toLowerCase().replaceAll("_", "-"), value]),
  );
  const get = (name: string): string => flags.get(name) ?? variables.get(name) ?? "";
  const file = get("config-file");
  if (file === "") return { command, flags, variables, file, get };
  const text = await host.readFile(file);
  if (text === null) throw new Unreadable(`its configuration file is missing: ${file}`);
  const settings = parseSettings(file, text, "yaml");
  return { command, flags, variables, file, get: (name) => readSetting(settings, toKey(name)) };
}

function toKey(flag: string): string {
  const [, side = "client-", name] = /^(peer-)?(cert-file|key-file|trusted-ca-file)$/.exec(flag) ?? [];
  return name ? `${side}transport-security.${name}` : flag;
}
