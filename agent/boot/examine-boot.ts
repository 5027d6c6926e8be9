/** Whether the next boot brings back the paths that a start needs, and where the node's data lies now. */
import { existsSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { LIMITS } from "../../shared/limits.ts";
import { withoutSecrets } from "../../shared/parsers/without-secrets.ts";
import { shortenText } from "../../shared/shorten-text.ts";
import type { BootCheck, BootFinding, BootNeeds, DataFolder } from "../../shared/state/boot-needs.ts";
import { describeError } from "../../shared/text.ts";
import { type InspectedServer, withInspectedHost } from "../host/inspected-host.ts";
import type { ProbeDependencies } from "../probes/probe-dependencies.ts";
import type { UnitProperties } from "../systemd/read-units.ts";
import { type BootHost, readBootHost } from "./boot-host.ts";
import { evaluateFolder, listUnitFolders, type NeededPlace } from "./evaluate-folders.ts";
import { evaluateFstab } from "./evaluate-fstab.ts";
import { evaluateMount, findCoveringMounts, isMountedByStart } from "./evaluate-mounts.ts";
import { listPrefixes, type Survey, surveyPaths } from "./survey-paths.ts";
import { findMount, isInMemory, isWithin } from "./tables.ts";

/** Absolute paths. `data` has one at most. */
export type NeededPaths = Readonly<Record<"reads" | "writes" | "creates" | "data", readonly string[]>>;

const MAX_FINDINGS = 10;
/** Such as /dev/stdout and /dev/null. */
const OF_KERNEL = /^\/(proc|sys|dev(?!\/shm(\/|$)))(\/|$)/;

/** `units`: those of the node. Rejects if the paths or the mount table cannot be read. */
export async function examineBoot(
  given: NeededPaths,
  {
    units,
    user,
    checksHost,
    ...probe
  }: InspectedServer & { readonly units: readonly string[]; readonly checksHost?: boolean },
  dependencies: ProbeDependencies,
  signal: AbortSignal,
): Promise<BootNeeds> {
  const clean = (paths: readonly string[]) =>
    paths.map((path) => resolve("/", path)).filter((path) => !OF_KERNEL.test(path));
  const needed = {
    reads: clean(given.reads),
    writes: clean(given.writes),
    creates: clean(given.creates),
    data: clean(given.data),
  };
  const all = Object.values(needed).flat();
  if (all.length === 0) return { boot: [] };
  const [data = ""] = needed.data;
  return await withInspectedHost(probe, dependencies, signal, async (agent) => {
    const survey = await withInspectedHost({ ...probe, user }, dependencies, signal, (server) =>
      surveyPaths(server, all, data),
    );
    const host = await readBootHost(agent, dependencies.proc, () => readServices(units, dependencies));
    return {
      boot: [...(await evaluateBoot(host, needed, survey)), ...(checksHost ? await evaluateHost(host) : [])],
      ...(data && { data: await describeData(host, data, survey) }),
    };
  });
}

async function readServices(units: readonly string[], dependencies: ProbeDependencies): Promise<UnitProperties[]> {
  if (units.length === 0) return [];
  const readUnits = dependencies.readUnits ?? (await import("../systemd/read-units.ts")).readUnits;
  return (await readUnits(units)).filter(({ LoadState }) => LoadState === "loaded");
}

/** Those of the paths that are missing only while the node is stopped: its unit creates their folder under /run. */
export async function listCreatedByStart(
  paths: readonly string[],
  units: readonly string[],
  dependencies: ProbeDependencies,
): Promise<string[]> {
  const missing = paths.filter((path) => /^(\/var)?\/run\//.test(path) && !existsSync(path));
  const services = missing.length === 0 ? [] : await readServices(units, dependencies).catch(() => []);
  const folders = listUnitFolders(services).filter((folder) => isWithin(folder, "/run") && !existsSync(folder));
  return missing.filter((path) => folders.some((folder) => isWithin(path.replace(/^\/var/, ""), folder)));
}

export async function evaluateBoot(host: BootHost, needed: NeededPaths, { paths }: Survey): Promise<BootFinding[]> {
  const pick = (names: readonly string[]) => names.flatMap((name) => paths.get(name) ?? []);
  const surveyed = [...paths.values()];
  const places: NeededPlace[] = [
    ...pick(needed.reads).map(({ real, isFolder }) => ({ path: real, isFolder })),
    ...pick(needed.writes).map(({ real, isFolder }) => ({ path: isFolder ? real : dirname(real), isFolder: true })),
    ...pick(needed.creates).map(({ real }) => ({ path: real, isFolder: true })),
    ...surveyed.flatMap(({ real, place }) => (real === place ? [] : { path: place, isFolder: false })),
  ].filter(({ path }) => !OF_KERNEL.test(path));
  const data = pick(needed.data).flatMap(({ real }) => [real, ...listMountsInside(host, real)]);
  const used = [...data, ...places.map(({ path }) => path)];
  const server = {
    creates: pick(needed.creates).map(({ real }) => real),
    writable: new Set(surveyed.flatMap(({ real, isWritable }) => (isWritable ? real : []))),
  };
  const findings = used.flatMap((path) => findCoveringMounts(host, path));
  for (const mount of new Set(used.map((path) => findMount(host.mounts, path))))
    findings.push(...(await evaluateMount(host, mount).catch(reportFailure("mounted-at-boot", mount.target))));
  for (const place of places)
    findings.push(...(await evaluateFolder(host, place, server).catch(reportFailure("created-at-boot", place.path))));
  return [...new Map(findings.map((one) => [one.says, one])).values()]
    .sort((a, b) => Number(b.known) - Number(a.known))
    .slice(0, MAX_FINDINGS)
    .map((one) => ({ ...one, says: shortenText(withoutSecrets(one.says), LIMITS.reasonCharacters) }));
}

/** What concerns the whole host, whatever paths the node needs. */
export async function evaluateHost(host: BootHost): Promise<BootFinding[]> {
  const findings = (await evaluateFstab(host).catch(reportFailure("mounted-at-boot", "/etc/fstab"))).slice(
    0,
    MAX_FINDINGS,
  );
  const next = /^[\w-]{1,64}/m.exec(await host.readFile("/etc/hostname"))?.[0] ?? "localhost";
  if (host.isContainer || next === "localhost" || next === host.name.split(".")[0]) return findings;
  const says = `/etc/hostname may rename ${host.name} to ${next} at the next boot. A server that is named after its host would start as another node`;
  return [...findings, { check: "created-at-boot", known: false, says }];
}

const reportFailure =
  (check: BootCheck, path: string) =>
  (error: unknown): BootFinding[] => [{ check, known: false, says: `${path}: ${describeError(error)}` }];

/** A log or a tablespace may have its own volume in the data folder. Hidden folders contain snapshots. */
const listMountsInside = ({ mounts }: BootHost, folder: string): string[] =>
  mounts
    .map(({ target }) => target)
    .filter((target) => folder !== "/" && isWithin(target, folder) && !/(^|\/)\./.test(relative(folder, target)));

async function describeData(host: BootHost, path: string, { paths, hasData }: Survey): Promise<DataFolder> {
  const real = paths.get(path)?.real ?? path;
  const mount = findMount(host.mounts, real);
  const mountedByStart = !hasData && (await isMountedByStart(host, listPrefixes(real)).catch(() => false));
  return { path, present: hasData, volume: mount.target, inMemory: isInMemory(mount), mountedByStart };
}
