/**
 * Resolves a request against the agent's own definition to the command that would run. Rejects whatever is neither there nor a task:
 * agents run no other commands.
 */

import { basename } from "node:path";
import { type Rehearsal, selectSysroot } from "../../shared/config/parts.ts";
import { listHeldUnits } from "../../shared/definition/boot-setup.ts";
import { type CommandEnvironment, expandEnvironment } from "../../shared/definition/command-environment.ts";
import type { ActionDefinition, Definition } from "../../shared/definition/schema.ts";
import {
  checkParameters,
  expandUser,
  expandWords,
  resolveTemplate,
  templateContext,
} from "../../shared/definition/template.ts";
import { MusterError } from "../../shared/errors.ts";
import { parseTaskAction } from "../../shared/tasks.ts";
import type { ProductTraces } from "../boot/boot-entries.ts";
import { type HostDefinitions, nodeDefinition } from "../node-definition.ts";
import type { NodeRef } from "../node-ref.ts";
import { type HostOptions, optionsHere } from "../options-here.ts";
import { checkCommandId } from "./command-id.ts";
import type { Patching } from "./host-commands.ts";
import { resolveTask } from "./tasks.ts";

export interface CommandRequest {
  readonly id: string;
  readonly node: NodeRef;
  readonly action: string;
  readonly parameters: Readonly<Record<string, unknown>>;
}

/** This host's definitions and pinned options. */
export interface HostRules extends HostDefinitions, HostOptions {
  readonly patching?: Patching;
  readonly rehearsal?: Rehearsal | undefined;
}

export interface ResolvedCommand extends CommandEnvironment {
  readonly argv: readonly [string, ...string[]];
  /** The user to run as; null for the agent's own. */
  readonly user: string | null;
  readonly login: boolean;
  /** It needs a PAM session, for the limits of its user. */
  readonly limits?: boolean;
  readonly ends: "exit" | "reboot";
}

/** Throws MusterError: bad-parameter, unknown-product, other-digest, unknown-action. */
export function resolveCommand(request: CommandRequest, ofHost: HostRules): ResolvedCommand {
  const rules = selectSysroot(ofHost, request.node.cluster);
  checkNames(request);
  if (parseTaskAction(request.action)) return resolveTask(request, rules.patching);
  const definition = definitionOf(request.node, rules);
  const action = actionOf(definition, request.action);
  const values = optionsHere(request.node, definition, rules);
  const impostor = rules.servers?.whyImpostor(request.node, definition, values, [action.run, action.env]);
  if (impostor) throw new MusterError("bad-parameter", impostor);
  const { node, member, id, port } = { node: request.node.node, ...request.node.keys };
  const context = templateContext(
    definition,
    values,
    { node, member, id, port },
    {
      parameters: checkParameters(request.action, action, request.parameters),
      ...(rules.rehearsal?.sysroot ? { sysroot: rules.rehearsal.sysroot } : {}),
      ...(rules.rehearsal?.address ? { address: rules.rehearsal.address } : {}),
    },
  );
  const [program = "", ...rest] = expandWords(action.run, (template) => resolveTemplate(template, context));
  return {
    argv: [program, ...rest],
    user: expandUser(action.user, (template) => resolveTemplate(template, context)),
    login: action.login,
    ...(action.limits && { limits: true }),
    ends: action.ends,
    ...expandEnvironment(action, (template) => resolveTemplate(template, context)),
  };
}

/** The id is derived from the request: a mismatch would protect the wrong command from running twice. */
export function checkNames(request: Omit<CommandRequest, "parameters">): void {
  checkCommandId(request.id);
  const [, , node, action] = request.id.split("/");
  if (node !== request.node.node || action !== request.action)
    throw new MusterError(
      "bad-parameter",
      `the id ${request.id} does not name ${request.action} on ${request.node.node}`,
    );
}

export function definitionOf(node: NodeRef, rules: HostRules): Definition {
  const definition = nodeDefinition(node, rules);
  if (!definition) throw new MusterError("unknown-product", `this host has no definition of ${node.product}`);
  if (definition.digest !== node.digest)
    throw new MusterError(
      "other-digest",
      `this host does not have the definition ${node.digest} of ${node.product}, which the controller uses: it has ${definition.digest}`,
    );
  return definition;
}

function actionOf(definition: Definition, name: string): ActionDefinition {
  const action = Object.hasOwn(definition.actions, name) ? definition.actions[name] : undefined;
  if (!action) throw new MusterError("unknown-action", `${definition.product} defines no action "${name}"`);
  return action;
}

/** Whether the product's stop has this action. */
export function isOfStop({ node, action }: CommandRequest, rules: HostRules): boolean {
  const { stop } = definitionOf(node, rules).procedures;
  return stop !== undefined && "phases" in stop && stop.phases.some((phase) => phase.do === action);
}

/** The units that run the node on this host. Throws MusterError("bad-parameter"). */
export function listNodeUnits(
  node: NodeRef,
  definition: Definition,
  rules: HostOptions,
  listTemplates: typeof listHeldUnits = listHeldUnits,
): string[] {
  const context = templateContext(definition, optionsHere(node, definition, rules), { node: node.node, ...node.keys });
  return listTemplates(definition, node.roles).map((unit) => resolveTemplate(unit, context));
}

/** What gives away a boot entry of the node: the names of the product and its programs, and the folder and user of its processes. Throws MusterError("bad-parameter"). */
export function listProductTraces(
  node: NodeRef,
  definition: Definition,
  rules: HostOptions,
): Omit<ProductTraces, "declared"> {
  const context = templateContext(definition, optionsHere(node, definition, rules), { node: node.node, ...node.keys });
  const resolve = (template: string | undefined): string[] => (template ? [resolveTemplate(template, context)] : []);
  const searches = Object.values(definition.probes).flatMap((probe) => ("processes" in probe ? probe.processes : []));
  // A folder such as /opt contains other products too.
  const folders = searches.flatMap(({ under }) => resolve(under)).filter((folder) => folder.lastIndexOf("/") > 0);
  const { start } = definition.procedures;
  const phases = start && "phases" in start ? start.phases : [];
  const [first] = phases.filter((phase) => !phase.owing && definition.actions[phase.do]);
  // Half of a host's scripts name systemctl, and it cannot start a unit that is held.
  const programs = resolve(definition.actions[first?.do ?? ""]?.run[0]).filter(
    (path) => basename(path) !== "systemctl",
  );
  const { starters = [], except = [] } = definition.boot ?? {};
  const commands = starters.map((command) => command.split(" "));
  return {
    commands,
    except,
    // A program outside the product's folders has other uses too.
    programs: programs
      .filter((path) => folders.some((one) => path.startsWith(`${one}/`)))
      .map((path) => basename(path)),
    words: [
      definition.product,
      ...folders,
      ...programs.map((path) => basename(path)),
      ...commands.flatMap((words) => words.slice(0, 1)),
    ],
    users: searches.flatMap(({ user }) => resolve(user)),
  };
}
