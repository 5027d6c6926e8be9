/** Searches the whole host for running servers of every known product, declared or not, before it is said to be safe to power off. */
import { readOptionValues, resolveOptions } from "../../shared/definition/options.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { withOptions } from "../../shared/definition/with-options.ts";
import { describeError } from "../../shared/text.ts";
import type { RunningServer } from "../../shared/wire/generated/muster/agent/v1/RunningServer.ts";
import type { RunningServers } from "../../shared/wire/generated/muster/agent/v1/RunningServers.ts";
import { isVisible, visitAll, withRealPath } from "../probes/kinds/processes.ts";
import type { ProbeDependencies } from "../probes/probe-dependencies.ts";
import { type ProcessEntry, readUnit } from "../probes/process-entry.ts";
import { isNamed, isStartedAs, matchProcess } from "../probes/process-summary.ts";
import { withoutSuffix } from "../systemd/next-start.ts";
import { isServer } from "./search-servers.ts";

/** Shorter than the controller waits for the call. */
const SEARCH_WITHIN_MS = 4_000;
const MAX_REPORTED = 32;

type SearchDependencies = Pick<
  ProbeDependencies,
  "accounts" | "definitions" | "intrusive" | "pinnedOptions" | "proc" | "processGroups" | "rehearsal"
>;
type Matcher = (process: ProcessEntry) => boolean;

/** `exempt`: names of units and products. Never rejects. */
export async function findRunningServers(
  dependencies: SearchDependencies,
  exempt: readonly string[],
): Promise<RunningServers> {
  const { definitions, proc, rehearsal } = dependencies;
  const ignored = new Set(exempt.map(withoutSuffix));
  const servers = new Map<string, RunningServer>();
  let isHidden = !isVisible(proc, 1);
  try {
    // A proxy has no data.
    const known = [...definitions.values()]
      .filter(({ proxy }) => !proxy)
      .map((definition) => ({ product: definition.product, matchers: listMatchers(definition, dependencies) }));
    const visit = (process: ProcessEntry | "denied"): void => {
      isHidden ||= process === "denied";
      if (process === "denied") return;
      const products = known.flatMap(({ product, matchers }) => (matchers.some((one) => one(process)) ? product : []));
      if (products.length === 0) return;
      const unit = rehearsal || process.inContainer ? "" : readService(proc, process.pid);
      const key = `${products} ${unit}`;
      if (!servers.has(key) && ![unit, ...products].some((name) => ignored.has(name)))
        servers.set(key, { products, program: process.name, unit, pid: process.pid });
    };
    // The other processes of a rehearsal's machine are not on its simulated host.
    const roots = rehearsal?.sysroot === undefined ? [] : [rehearsal.sysroot];
    const hasFinished = await visitAll(
      dependencies,
      AbortSignal.timeout(SEARCH_WITHIN_MS),
      (program) => !rehearsal || matchProcess(program, roots) === "under",
      visit,
    );
    const found = [...servers.values()].slice(0, MAX_REPORTED);
    if (!hasFinished) return { found, error: `the processes could not be read within ${SEARCH_WITHIN_MS} ms` };
    return { found, error: isHidden && !rehearsal ? "other users' processes are hidden from the agent" : "" };
  } catch (error) {
    return { found: [], error: describeError(error) };
  }
}

/** Stopping the unit of one of Muster's commands, or a user's session, would not stop a server properly. */
function readService(proc: string, pid: number): string {
  const unit = readUnit(proc, pid);
  return unit.endsWith(".service") && !/^(muster-|user@)/.test(unit) ? withoutSuffix(unit) : "";
}

/** A product without `servers` is recognized by its `processes` probes: by their names, or else by their folder. */
function listMatchers(definition: Definition, { pinnedOptions, rehearsal }: SearchDependencies): Matcher[] {
  if (definition.servers)
    return Object.values(definition.servers).map((server) => (process) => isServer(process, server));
  const options = resolveOptions(definition, readOptionValues(definition, pinnedOptions[definition.product] ?? {}));
  if (!options.ok) throw new Error(`pinnedOptions of ${definition.product}: ${options.problems[0]?.message}`);
  const expand = (template: string): string => withOptions(template, options.values);
  return Object.values(definition.probes).flatMap((probe): Matcher[] => {
    if (!("processes" in probe)) return [];
    const { named, under, except = [] } = probe.processes;
    const names = named?.map(expand);
    const roots = under === undefined ? [] : (withRealPath(`${rehearsal?.sysroot ?? ""}${expand(under)}`) ?? []);
    const isOwn: Matcher = (process) => (names ? isNamed(process, names) : matchProcess(process, roots) === "under");
    return [(process) => isOwn(process) && !isStartedAs(process, except)];
  });
}
