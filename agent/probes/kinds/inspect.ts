/** Probes that see the host as a server would: a bundled product's inspection, and a command with `asUnit`. */
import type { CommandProbe, ProbeOf } from "../../../shared/definition/schema/probe-schema.ts";
import { expandFields, expandWords } from "../../../shared/definition/template.ts";
import { inspections } from "../../../shared/inspection/bundled-inspections.ts";
import type { InspectedHost, ValidatorInputs, Variables } from "../../../shared/inspection/inspection.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { withoutSecrets } from "../../../shared/parsers/without-secrets.ts";
import { shortenText } from "../../../shared/shorten-text.ts";
import { findFailureCode } from "../../../shared/state/failure-code.ts";
import { describeError } from "../../../shared/text.ts";
import { type InspectedServer, withInspectedHost } from "../../host/inspected-host.ts";
import type { NextStart } from "../../systemd/next-start.ts";
import { answerUnknown, type ProbeAnswer, seen } from "../probe-answer.ts";
import type { ProbeDependencies } from "../probe-dependencies.ts";
import { readWith } from "./command.ts";

type Expand = (template: string) => string;

export function inspectProbe(
  { inspect, within }: ProbeOf<"inspect">,
  expand: Expand,
  key: string,
  dependencies: ProbeDependencies,
  signal: AbortSignal,
): Promise<ProbeAnswer> {
  const server = { ...expandFields({ unit: inspect.unit, user: inspect.user }, expand), key, withinMs: within };
  const inputs = Object.fromEntries(Object.entries(inspect.with).map(([name, template]) => [name, expand(template)]));
  const answer = async (host: InspectedHost) => ({ yields: seen(await runInspection(inspect.name, host, inputs)) });
  // A simulated host has no units or users, but it has the files below its own folder.
  if (inspect.unit === undefined && areBelow(dependencies.rehearsal?.sysroot, Object.values(inputs)))
    return answerOnHost({ key, withinMs: within }, { ...dependencies, rehearsal: undefined }, signal, answer);
  return answerOnHost(server, dependencies, signal, answer);
}

const areBelow = (folder: string | undefined, paths: readonly string[]): boolean =>
  folder !== undefined && paths.length > 0 && paths.every((path) => path.startsWith(`${folder}/`));

/** The unit's own command follows the probe's arguments. */
export function unitCommandProbe(
  probe: CommandProbe,
  expand: Expand,
  key: string,
  dependencies: ProbeDependencies,
  signal: AbortSignal,
): Promise<ProbeAnswer> {
  const server = { ...expandFields({ unit: probe.asUnit, user: probe.user }, expand), key, withinMs: probe.within };
  return answerOnHost(server, dependencies, signal, async (host, start) => {
    const environment = { ...host.environment, ...expandFields(probe.env, expand) };
    const argv = [...expandWords(probe.run, expand), ...(start?.command ?? [])];
    let stated: readonly string[] = [];
    const raw = await host.validate({
      command: { environment, folder: host.folder },
      question: argv,
      run: async () => {
        const printed = await host.run(argv, { environment });
        stated = printed.stdout.match(INPUT_LINES) ?? [];
        return { ...printed, stdout: printed.stdout.replaceAll(INPUT_LINES, "") };
      },
      listInputs: async ({ exit }) => (exit === 0 && stated.length > 0 ? parseInputs(argv[0] ?? "", stated) : null),
    });
    return { yields: readWith(probe.format, raw), raw };
  });
}

const INPUT_LINES = /^muster-input .*\n?/gm;

/** Null if a line is malformed, since it may stand for any input. */
function parseInputs(program: string, lines: readonly string[]): ValidatorInputs | null {
  const inputs: Record<keyof ValidatorInputs, string[]> = {
    programs: [],
    settings: [],
    installed: [program],
    present: [],
  };
  for (const line of lines) {
    const [, kind, path] = /^muster-input (programs|settings|installed|present) (.+)/.exec(line) ?? [];
    if (!path) return null;
    inputs[kind as keyof ValidatorInputs].push(path);
  }
  return program.includes("/") ? inputs : null;
}

export async function runInspection(name: string, host: InspectedHost, inputs: Variables): Promise<object> {
  const load = inspections[name];
  if (!load) throw new Error(`this agent has no inspection ${name}`);
  return (await load()).inspect(host, inputs);
}

/** Any error is the reason of an unknown answer. */
export async function answerOnHost(
  server: InspectedServer,
  dependencies: ProbeDependencies,
  signal: AbortSignal,
  answer: (host: InspectedHost, start: NextStart | null) => Promise<ProbeAnswer>,
): Promise<ProbeAnswer> {
  if (dependencies.rehearsal) return answerUnknown("a simulated host has no units or configuration files");
  try {
    return await withInspectedHost(server, dependencies, signal, answer);
  } catch (error) {
    return answerUnknown(
      shortenText(withoutSecrets(describeError(error)), LIMITS.reasonCharacters),
      findFailureCode(error),
    );
  }
}
