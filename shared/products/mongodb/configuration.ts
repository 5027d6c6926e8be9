/** The configuration of mongod's next start. With --outputConfig mongod merges its flags and its file, renames old options, and exits. */
import { resolve } from "node:path";
import { type Listener, resolveName } from "../../inspection/addresses.ts";
import type { InspectedHost, ServerCommand } from "../../inspection/inspection.ts";
import { parseSettings, readSetting } from "../../inspection/settings.ts";
import { listErrors } from "./parse-texts.ts";

export interface Configuration {
  readonly command: ServerCommand;
  readonly dbPath: string;
  readonly port: number;
  readonly bindIp: string;
  /** "" for a standalone server. */
  readonly setName: string;
  /** The first of these keys that is set; else "". */
  get(...keys: string[]): string;
  /** The absolute paths in those of the keys that are set. */
  listPaths(...keys: string[]): string[];
}

/** mongod has refused its configuration, with this message. */
export class Rejected extends Error {}

export async function readConfiguration(host: InspectedHost): Promise<Configuration> {
  const command = host.findCommand(["mongod"]);
  if (command.args.some((word) => /^--?configExpand/.test(word)))
    throw new Error("with --configExpand, reading the configuration runs commands");
  const settings = await host.validate({
    command,
    question: ["mongod --outputConfig"],
    run: () => readSettings(host, command),
    listInputs: async (read) => {
      const file = readSetting(read, "config");
      return file === "" ? null : { programs: [command.program], settings: [file] };
    },
  });
  const get = (...keys: string[]): string => readSetting(settings, ...keys);
  return {
    command,
    dbPath: resolve(command.folder, get("storage.dbPath") || "/data/db"),
    port: Number(get("net.port") || 27017),
    bindIp: get("net.bindIpAll") === "true" ? "*" : get("net.bindIp") || "localhost",
    setName: get("replication.replSet", "replication.replSetName").split("/")[0] ?? "",
    get,
    listPaths: (...keys) => keys.flatMap((key) => (get(key) === "" ? [] : resolve(command.folder, get(key)))),
  };
}

/** They have passwords too, so they are never passed on whole. */
async function readSettings(host: InspectedHost, command: ServerCommand): Promise<unknown> {
  const { exit, stdout, stderr } = await host.run([command.program, "--outputConfig", ...command.args], command);
  if (exit !== 0) {
    const errors = listErrors(stdout, stderr).join("; ");
    throw errors ? new Rejected(errors) : new Error("mongod --outputConfig failed without a message");
  }
  const settings = parseSettings("the output of mongod --outputConfig", stdout.replaceAll(/^\{.*/gm, ""), "yaml");
  if (readSetting(settings, "outputConfig") !== "true")
    throw new Error("mongod --outputConfig printed no configuration");
  return settings;
}

/** mongod passes over a name that does not resolve, and over IPv6 addresses unless net.ipv6 is on. */
export async function listListeners(host: InspectedHost, { bindIp, port, get }: Configuration): Promise<Listener[]> {
  const names = bindIp.split(",").map((name) => name.trim());
  const addresses: string[] = [];
  for (const name of names.filter((one) => one !== "" && !one.includes("/")))
    addresses.push(...(name === "*" ? ["0.0.0.0", "::"] : await resolveName(host, name)));
  return addresses
    .filter((one) => get("net.ipv6") === "true" || !one.includes(":"))
    .map((address) => ({ address, port }));
}
