/**
 * The literal command lines of a phase, per node, for display. Agents resolve them again from their own definitions.
 */
import { type Cluster, type ClusterNode, nodeNamed, nodeOptions } from "../../../shared/cluster/cluster.ts";
import { findActingNode } from "../../../shared/definition/coordinator.ts";
import type { ActionDefinition, Definition } from "../../../shared/definition/schema.ts";
import {
  expandWords,
  placeholders,
  resolveTemplate,
  type TemplateContext,
  templateContext,
} from "../../../shared/definition/template.ts";
import { MusterError } from "../../../shared/errors.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { InvocationInput } from "../../../shared/wire/generated/muster/controller/v1/Invocation.ts";
import type { GivenValues, PlannedPhase } from "../../cluster/plan/plan-types.ts";
import { inWords } from "../../cluster/plan/runbook/typed-command.ts";
import { findTaskCommand } from "../../cluster/plan/tasks/requested-tasks.ts";

/** One for each node, or several if a repeated command has other arguments each time. Empty for checks. */
export function invocations(cluster: Cluster, definition: Definition, phase: PlannedPhase): InvocationInput[] {
  if (phase.kind === "task")
    return phase.nodes.map((node) => {
      const { argv = [], user = "" } = findTaskCommand(phase.task, node) ?? {};
      return { argv: [...argv], user, node, runsOn: node, host: nodeNamed(cluster, node).host };
    });
  const action = definition.actions[phase.action];
  if (!action) return [];
  const used = new Set(action.run.flatMap(placeholders));
  const names = Object.keys(action.parameters);
  const resolve = createResolver(definition, cluster, action);
  return phase.nodes.flatMap((node) => {
    const acting = findActingNode({ cluster, definition }, node, phase.action);
    const given = phase.given?.[node];
    return (given?.length ? given : [NOTHING_GIVEN]).map(({ values, unread, each: item }) => {
      const each = item === undefined ? (phase.each?.[node] ?? []) : [item];
      const findPlaceholder = (name: string): string => (name in action.given ? inWords(name) : `{${name}}`);
      const parameters = Object.fromEntries(names.map((name) => [name, values[name] ?? findPlaceholder(name)]));
      // What a command is repeated for stays a placeholder: its values are in `each`.
      const isKnown = (name: string): boolean => name in values || (name === action.each?.parameter && each.length > 0);
      const { argv = [], user = "" } = resolve(acting, parameters);
      return {
        argv,
        user,
        node,
        each: [...each],
        runsOn: acting.name,
        host: acting.host,
        unread: names
          .filter((name) => used.has(name) && !isKnown(name))
          .map((name) => ({ placeholder: findPlaceholder(name), reason: sanitize(unread?.[name] ?? NOT_YET) })),
        readsAgain: given !== undefined || action.each !== undefined,
      };
    });
  });
}

/** Resolves each distinct command line once: thousands of nodes mostly have the same. */
function createResolver(
  definition: Definition,
  cluster: Cluster,
  action: ActionDefinition,
): (node: ClusterNode, parameters: Readonly<Record<string, string>>) => InvocationInput {
  const namesNode = /\{(node|member|id|port)\b/.test([...action.run, action.user].join());
  const known = new Map<string, InvocationInput>();
  return (node, parameters) => {
    const key = JSON.stringify([namesNode && node.name, node.options, parameters]);
    const resolved = known.get(key) ?? invocation(definition, cluster, action, node, parameters);
    known.set(key, resolved);
    return resolved;
  };
}

const NOTHING_GIVEN: GivenValues = { values: {} };
const NOT_YET = "the values are known only when the phase begins, and there may be none";

/** The command line of an issued command. Null if the definition has no such action. */
export function invoked(
  cluster: Cluster,
  definition: Definition,
  { node, action, parameters = {} }: { node: string; action: string; parameters?: Readonly<Record<string, string>> },
): { readonly argv: readonly string[]; readonly user: string } | null {
  const defined = definition.actions[action];
  if (!defined) return null;
  const acting = findActingNode({ cluster, definition }, node, action);
  const { argv = [], user = "" } = invocation(definition, cluster, defined, acting, parameters);
  return { argv, user };
}

function invocation(
  definition: Definition,
  cluster: Cluster,
  action: ActionDefinition,
  node: ClusterNode,
  parameters: Readonly<Record<string, string>>,
): InvocationInput {
  const context = templateContext(
    definition,
    nodeOptions(cluster, node),
    { node: node.name, member: node.member, id: node.id, port: node.port },
    { parameters },
  );
  const user = action.user === undefined ? "" : shown(action.user, context);
  return { argv: expandWords(action.run, (template) => shown(template, context)), user };
}

/** A missing key stays as its placeholder: the roll call refuses it, and the reader sees which one it is. */
function shown(template: string, context: TemplateContext): string {
  try {
    return resolveTemplate(template, context);
  } catch (error) {
    if (error instanceof MusterError) return template;
    throw error;
  }
}
