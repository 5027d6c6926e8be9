/** The configuration that etcd's next start would get from its flags, its variables or its file. */
import { join, resolve } from "node:path";
import { type InspectedHost, type ServerCommand, Unreadable } from "../../inspection/inspection.ts";
import { readSetting } from "../../inspection/settings.ts";
import { parseConfigFile } from "./parse-files.ts";

export interface Configuration {
  readonly command: ServerCommand;
  /** By the name of the flag, without dashes before it. */
  readonly flags: ReadonlyMap<string, string>;
  readonly variables: ReadonlyMap<string, string>;
  /** With a file, etcd ignores all other flags and variables. "" without one. */
  readonly file: string;
  /** The content of that file. */
  readonly settings?: unknown;
  /** The value that counts, by the name of its flag; "" if none is set. */
  get(name: string): string;
}

/** Rejects with `Unreadable` or `InvalidSettings` if etcd could not read its file either. */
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
  const text = await host.readFile(resolve(command.folder, file));
  if (text === null) throw new Unreadable(`its configuration file is missing: ${file}`);
  const settings = parseConfigFile(file, text);
  return { command, flags, variables, file, settings, get: (name) => readSetting(settings, toKey(name)) };
}

/** In the spellings of a flag and of YAML 1.1. */
export const isOn = (value: string): boolean => /^(1|t|true|y|yes|on)$/i.test(value);

export function locateData({ command, get }: Configuration): { data: string; wal: string } {
  const data = resolve(command.folder, get("data-dir") || `${get("name") || "default"}.etcd`);
  return { data, wal: resolve(command.folder, get("wal-dir") || join(data, "member/wal")) };
}

/** The paths of the write-ahead log, the newest last. */
export async function listLogFiles(host: InspectedHost, folder: string): Promise<string[]> {
  const entries = (await host.listFolder(folder)) ?? [];
  return entries.filter(({ name }) => name.endsWith(".wal")).map(({ name }) => join(folder, name));
}

/** Without the URLs of Unix sockets. `scheme` is "" for a malformed one. */
export const parseUrls = (list: string): { url: string; scheme: string; name: string; port: number }[] =>
  list
    .split(",")
    .map((url) => url.trim())
    .filter((url) => url !== "" && !/^unixs?:/.test(url))
    .map((url) => {
      const [, scheme = "", name = "", port] = /^(https?):\/\/([^/]*):(\d+)$/i.exec(url) ?? [];
      return { url, scheme: scheme.toLowerCase(), name: name.replace(/^\[(.*)\]$/, "$1"), port: Number(port) };
    });

function toKey(flag: string): string {
  const [, side = "client-", name] = /^(peer-)?(cert-file|key-file|trusted-ca-file|auto-tls)$/.exec(flag) ?? [];
  return name ? `${side}transport-security.${name}` : flag;
}
