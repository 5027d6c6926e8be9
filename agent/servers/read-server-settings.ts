/** Reads the settings of a found server that are not on its command line: from its file by key, by an inspection, or by a script. */
import type { ServerDefinition } from "../../shared/definition/schema/server-schema.ts";
import type { CommandProbe } from "../../shared/definition/schema.ts";
import { escapePlaceholders, resolveTemplate } from "../../shared/definition/template.ts";
import type { InspectedHost, Variables } from "../../shared/inspection/inspection.ts";
import { parseSettings, readSetting } from "../../shared/inspection/settings.ts";
import type { FoundServer } from "../../shared/state/found-server.ts";
import { commandProbe } from "../probes/kinds/command.ts";
import { answerOnHost, runInspection } from "../probes/kinds/inspect.ts";
import { type ProbeAnswer, seen } from "../probes/probe-answer.ts";
import type { ProbeDependencies } from "../probes/probe-dependencies.ts";

const WITHIN_MS = 10_000;
const MAX_SETTINGS = 128;
const SETTING_CHARACTERS = 2_000;

/** As the server's user, who can change its configuration anyway. `pid` is 0 for a stopped server. */
export async function readServerSettings(
  declared: ServerDefinition | undefined,
  { server, unit, user, program, home, folder, settings }: FoundServer,
  pid: number,
  dependencies: ProbeDependencies,
  signal: AbortSignal,
): Promise<Pick<FoundServer, "settings" | "error">> {
  const { file, inspect, run } = declared ?? {};
  if (!declared || !(file ?? inspect ?? run)) return { settings, error: "" };
  const key = `servers/${server}/${unit}`;
  const common = { user, folder, key, withinMs: WITHIN_MS };
  const onHost = (read: (host: InspectedHost) => Promise<object>, ofUnit?: string): Promise<ProbeAnswer> =>
    answerOnHost({ ...common, unit: ofUnit }, dependencies, signal, async (host) => ({
      yields: seen(await read(host)),
    }));
  const sources: (((inputs: Variables) => Promise<ProbeAnswer>) | undefined)[] = [
    file && (({ config }) => onHost((host) => readKeys(host, config, file))),
    inspect === undefined ? undefined : (inputs) => onHost((host) => runInspection(inspect, host, inputs), unit),
    run && ((inputs) => runScript({ run, user }, inputs, key, dependencies, signal)),
  ];
  const read = Object.fromEntries(Object.entries(settings).filter(([name]) => name in declared.settings));
  for (const source of sources.filter((one) => one !== undefined)) {
    const { yields } = await source({ ...read, unit, program, home, folder, pid: String(pid) });
    if (yields.result !== "seen") return { settings, error: yields.reason };
    for (const [name, value] of Object.entries(yields.value as object).slice(0, MAX_SETTINGS))
      if (typeof value === "string" && value !== "" && value.length <= SETTING_CHARACTERS) read[name] = value;
  }
  return { settings: read, error: "" };
}

async function readKeys(
  host: InspectedHost,
  named: string | undefined,
  { path: usual, syntax, keys }: NonNullable<ServerDefinition["file"]>,
): Promise<Variables> {
  const path = named ?? usual;
  if (path === undefined) return {};
  const text = await host.readFile(path);
  if (text === null && named === undefined) return {};
  if (text === null) throw new Error(`its configuration file ${path} is missing`);
  const content = parseSettings(path, text, syntax);
  return Object.fromEntries(Object.entries(keys).map(([name, paths]) => [name, readSetting(content, ...paths)]));
}

async function runScript(
  command: Pick<CommandProbe, "run" | "user">,
  inputs: Variables,
  key: string,
  dependencies: ProbeDependencies,
  signal: AbortSignal,
): Promise<ProbeAnswer> {
  const variables = Object.entries(inputs).map(([name, value]) => [`SERVER_${name}`, escapePlaceholders(value)]);
  const probe: CommandProbe = {
    ...command,
    env: Object.fromEntries(variables),
    ...{ login: false, format: "properties", within: WITHIN_MS, given: {} },
  };
  const answer = await commandProbe(probe, (template) => resolveTemplate(template, {}), key, dependencies, signal);
  return answer.raw?.exit === 0 && answer.raw.stdout.trim() === "" ? { yields: seen({}) } : answer;
}
