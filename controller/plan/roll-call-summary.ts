/** Summarizes the roll call of a plan in a few words. Pure. Problems are reported as refusals. */
import type { Cluster, ClusterNode } from "../../shared/cluster/cluster.ts";
import { nameUtilityStep } from "../../shared/definition/procedures.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { resolveTemplate, templateContext } from "../../shared/definition/template.ts";
import { ROLL_CALL_PROBE } from "../observations/node-evaluation.ts";
import type { ObservationReader } from "../observations/observation-reader.ts";
import type { PlannedPhase } from "./plan-types.ts";

/** For example "5/5 agents", "5/5 may run systemctl as root", "etcd@7c1e0b on all". Empty if no agent was asked. */
export function rollCallSummary(
  cluster: Cluster,
  definition: Definition,
  phases: readonly PlannedPhase[],
  readObservation: ObservationReader,
): string[] {
  const answers = new Map<string, Answer>();
  for (const node of cluster.nodes) {
    const reading = readObservation(node.name, ROLL_CALL_PROBE);
    if (reading.seen) answers.set(node.name, reading.value as Answer);
    else if (reading.why === "not-looked") return [];
  }
  const hosts = new Set(cluster.nodes.map((node) => node.host)).size;
  const present = new Set(cluster.nodes.filter(({ name }) => answers.has(name)).map(({ host }) => host)).size;
  return [
    `${present}/${hosts} agents`,
    ...new Set(actionsOf(phases).map(([action, names]) => mayRun(cluster, definition, action, names, answers))),
    digests(definition, [...answers.values()]),
  ];
}

interface Answer {
  readonly digest?: unknown;
  readonly actions?: Readonly<Record<string, { readonly ok?: unknown } | undefined>>;
}

/** Each action of the plan, with its nodes. */
function actionsOf(phases: readonly PlannedPhase[]): [string, readonly string[]][] {
  const nodes = new Map<string, Set<string>>();
  for (const { action, kind, nodes: names } of phases) {
    if (kind === "check" || names.length === 0) continue;
    nodes.set(action, new Set([...(nodes.get(action) ?? []), ...names]));
  }
  return [...nodes].map(([action, names]) => [action, [...names]]);
}

function mayRun(
  cluster: Cluster,
  definition: Definition,
  action: string,
  names: readonly string[],
  answers: ReadonlyMap<string, Answer>,
): string {
  const may = names.filter((name) => answers.get(name)?.actions?.[action]?.ok === true).length;
  const [first] = cluster.nodes.filter((node) => names.includes(node.name));
  return `${may}/${names.length} may run ${spoken(cluster, definition, action, first)}`;
}

/** "systemctl as root". The action's name if its command is unknown. */
function spoken(cluster: Cluster, definition: Definition, action: string, node: ClusterNode | undefined): string {
  const defined = definition.actions[action];
  if (!defined || !node) return action;
  const { name, member, id, port } = node;
  try {
    const context = templateContext(definition, cluster.options, { node: name, member, id, port }, { parameters: {} });
    const [program = action, ...rest] = defined.run.map((part) => resolveTemplate(part, context));
    const words = rest.filter((word) => /^[\w@.-]+$/.test(word) && !word.startsWith("-"));
    const command =
      nameUtilityStep(action, [program, ...rest]) ?? [program.split("/").at(-1) ?? action, ...words].join(" ");
    return defined.user === undefined ? command : `${command} as ${resolveTemplate(defined.user, context)}`;
  } catch {
    return action;
  }
}

function digests({ product, digest }: Definition, answers: readonly Answer[]): string {
  const same = answers.filter((answer) => answer.digest === digest).length;
  return `${product}@${digest.slice(0, 6)} on ${same === answers.length && same > 0 ? "all" : `${same} of ${answers.length}`}`;
}
