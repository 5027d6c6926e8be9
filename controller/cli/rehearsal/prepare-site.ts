import { type Cluster, findNode } from "../../../shared/cluster/cluster.ts";
import { findLayoutProblems } from "../../../shared/cluster/layout.ts";
import { readCluster } from "../../../shared/cluster/load-cluster.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { InputError, type Problem } from "../../../shared/errors.ts";
import { readVerb } from "../../../shared/verbs.ts";
import { candidates } from "../../cluster/observations/bindings.ts";
import { isRollHalf } from "../../cluster/plan/drain/roll-halves.ts";
import { simulatorOf } from "../../rehearsal/simulators.ts";
import { UsageError } from "../context/exit-codes.ts";
import type { Terminal } from "../context/terminal.ts";
import { loadSite, type SiteFile } from "../offline/site-files.ts";
import type { SimulatedCluster } from "./assumptions.ts";
import { checkHostFault, faultList, faultProblems } from "./faults.ts";
import { BLACKOUT, type RehearseOptions } from "./rehearsal-options.ts";
import { resetOptions } from "./reset-options.ts";

export interface RehearsedCluster extends Pick<SimulatedCluster, "boundNodes">, SiteFile {
  readonly faults: readonly string[];
}
export type Site = readonly [RehearsedCluster, ...RehearsedCluster[]];

/** Throws InputError with every problem, or UsageError. */
export async function prepareSite(options: RehearseOptions, terminal: Terminal): Promise<Site> {
  const files = await Promise.all(
    loadSite(options.files, terminal.err).map(async (file) => ({
      ...file,
      simulator: await simulatorOf(file.cluster.product),
    })),
  );
  type Loaded = (typeof files)[number];
  const knows = ({ simulator, cluster }: Loaded, fault: string): boolean =>
    faultProblems(simulator, cluster, [fault]).length === 0;
  const findOwner = (node = ""): Loaded | undefined => files.find(({ cluster }) => findNode(cluster, node)) ?? files[0];
  const unknown = options.faults.filter((fault) => !files.some((file) => knows(file, fault)));
  const problems: Problem[] = [];
  const [first, ...others] = files.map((written): RehearsedCluster => {
    const { file, simulator, definitions } = written;
    const { text, reset } = resetOptions(written.text, simulator.fixedOptions ?? []);
    if (reset.length > 0) terminal.err(`The simulated hosts use the defaults for: ${reset.join(", ")}.`);
    const { cluster, definition } = readCluster(file, text, definitions);
    const leader = findOwner(options.leader ?? "") === written ? options.leader : null;
    const wrong = faultProblems(
      simulator,
      cluster,
      unknown.filter((fault) => findOwner(fault.split(":")[0]) === written),
    );
    if (wrong.length > 0) terminal.err(faultList([simulator], terminal.style().width));
    problems.push(
      ...findLayoutProblems(file, written.text, cluster, definition),
      ...wrong,
      ...leaderProblems(cluster, definition, leader),
    );
    const boundNodes = Object.entries(definition.bindings).flatMap(([name, binding]) => {
      const boundNode = leader ?? candidates(cluster, binding)[0]?.name;
      return boundNode === undefined ? [] : [[name, boundNode] as const];
    });
    const faults = options.faults.filter((fault) => knows(written, fault));
    return { ...written, cluster, definition, text, faults, boundNodes: Object.fromEntries(boundNodes) };
  });
  if (problems.length > 0 || !first) throw new InputError(problems);
  const site = [first, ...others] as const;
  checkScope(options, site);
  for (const fault of options.faults)
    checkHostFault(
      fault,
      site.map(({ cluster }) => cluster),
    );
  return site;
}

function checkScope({ verb, flags }: RehearseOptions, site: Site): void {
  if (site.length > 1 && (verb === BLACKOUT || verb === "quiesce"))
    throw new UsageError(`a ${verb} is rehearsed for one cluster`, "name one file with -f");
  const nodes = site.flatMap(({ cluster }) => cluster.nodes);
  const [host, ...more] = flags.hosts ?? [];
  if (isRollHalf(readVerb(verb)) && (more.length > 0 || !nodes.some((node) => node.host === host)))
    throw new UsageError(`${verb} which host?`, `name one of the file: --hosts ${nodes[0]?.host}`);
}

function leaderProblems(cluster: Cluster, definition: Definition, leader: string | null): Problem[] {
  const able = [
    ...new Set(
      Object.values(definition.bindings).flatMap((binding) => candidates(cluster, binding).map((node) => node.name)),
    ),
  ];
  if (leader === null || able.includes(leader)) return [];
  const message = `--leader ${leader} cannot lead ${cluster.name}`;
  return [
    {
      file: "(command line)",
      line: 0,
      message,
      fix: `one of: ${able.join(", ") || "none: this product has no leader"}`,
    },
  ];
}
