/**
 * A command of a definition as a person types it. An unknown value becomes a word in capitals that no program accepts
 * (`THE-NODE-ID`), which the step then explains. Pure.
 */

import { type Cluster, type ClusterNode, nodeOptions } from "../../../../shared/cluster/cluster.ts";
import {
  addVariables,
  type CommandEnvironment,
  expandEnvironment,
} from "../../../../shared/definition/command-environment.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import {
  checkParameters,
  expandWords,
  placeholders,
  resolveTemplate,
  templateContext,
} from "../../../../shared/definition/template.ts";
import { listDetailVariables, listTaskVariables, type NodeDetails } from "../../../../shared/tasks.ts";
import { quoteForShell } from "../../../../shared/text.ts";
import { findNodeOptions, ROLL_CALL_PROBE } from "../../observations/node-evaluation.ts";
import { type ClusterSnapshot, readNow } from "../node-states.ts";
import { findTask } from "../phase-kinds.ts";
import type { PlannedPhase } from "../plan-types.ts";
import { findTaskCommand } from "../tasks/requested-tasks.ts";
import type { HandLine, RunbookInput } from "./runbook-steps.ts";

export interface TypedCommand extends CommandEnvironment {
  readonly argv: readonly string[];
  readonly user?: string | undefined;
  /** Run in a login session of that user. */
  readonly login?: boolean;
  /** Run with the limits that PAM gives that user. */
  readonly limits?: boolean | undefined;
  /** True if the command changes something. */
  readonly acts?: boolean;
}

/** Builds the runbook line for a command on a node. `known` gives placeholder values other than the node's own. */
export function typedCommand(
  input: RunbookInput,
  node: ClusterNode,
  command: TypedCommand,
  known: Readonly<Record<string, string>> = {},
): HandLine[] {
  const { context, missing } = valuesOf(
    input,
    node,
    [...command.argv, command.user ?? "", ...Object.values(command.env ?? {})],
    known,
  );
  return [{ kind: command.acts ? "do" : "run", text: commandLine(command, context), lacks: missing }];
}

export interface TypedAction {
  readonly host: string;
  readonly user: string;
  /** The command line for a shell on that host. It changes to the user by itself. */
  readonly line: string;
}

/**
 * The command that the node's agent would run. `cluster` has the options that the agents have found. Throws MusterError where the agent
 * would refuse.
 */
export function typeAction(
  cluster: Cluster,
  definition: Definition,
  node: ClusterNode,
  name: string,
  parameters: Readonly<Record<string, string>>,
): TypedAction {
  const action = definition.actions[name];
  if (!action) throw new TypeError(`${definition.product} has no action ${name}`);
  const context = templateContext(
    definition,
    nodeOptions(cluster, node),
    { ...node, node: node.name },
    { parameters: checkParameters(name, action, parameters) },
  );
  const line = commandLine({ ...action, argv: action.run }, context);
  return { host: node.host, user: resolveTemplate(action.user ?? "", context) || "root", line };
}

/** The command of a task as a person types it. Null unless the phase runs a task on this node. A task's words are not templates. */
export function typeTask(
  cluster: Cluster,
  phase: PlannedPhase | undefined,
  { name, host, roles }: ClusterNode,
  run: string,
  details?: NodeDetails,
): TypedAction | null {
  const command = findTaskCommand(findTask(phase), name);
  if (!command) return null;
  const user = command.user || "root";
  const [program = "", ...rest] = command.argv;
  const env = { ...listTaskVariables(cluster.name, name, roles, run), ...listDetailVariables(details) };
  const asUser = command.login ? ["-i", "-u", user] : user === "root" ? [] : ["runuser", "-u", user, "--"];
  return { host, user, line: ["sudo", ...asUser, ...addVariables([program, ...rest], { env })].map(quoted).join(" ") };
}

/** Text for display, with the node's option values filled in. */
export function filled(input: RunbookInput, node: ClusterNode, text: string): string {
  return resolveTemplate(text, valuesOf(input, node, [text], {}).context);
}

/** The node's options, including what its agent has found if there was a roll call. */
export const readOwnOptions = (snapshot: ClusterSnapshot, node: ClusterNode): Cluster["options"] =>
  findNodeOptions({ ...snapshot, node }, [
    { probe: ROLL_CALL_PROBE, reading: snapshot.readObservation(node.name, ROLL_CALL_PROBE) },
  ]);

const ownValues = (snapshot: ClusterSnapshot, node: ClusterNode) =>
  templateContext(snapshot.definition, readOwnOptions(snapshot, node), { ...node, node: node.name });

function valuesOf(
  input: RunbookInput,
  node: ClusterNode,
  templates: readonly string[],
  known: Readonly<Record<string, string>>,
) {
  const own = ownValues(input.snapshot, node);
  const context: Record<string, string> = { ...own, ...known };
  const missing: string[] = [];
  for (const wanted of new Set(templates.flatMap(placeholders))) {
    if (Object.hasOwn(context, wanted)) continue;
    const value = found(input.snapshot, node, wanted);
    if (value === null) missing.push(wanted);
    context[wanted] = value ?? inWords(wanted);
  }
  return { context, missing };
}

/** Finds a placeholder's value as observed on the node, or else as declared in the cluster file. Null if neither gives it. */
function found(snapshot: ClusterSnapshot, node: ClusterNode, name: string): string | null {
  for (const source of [snapshot.definition.byHand[name]?.is ?? []].flat()) {
    const seen = readNow(snapshot, node.name, source);
    if (typeof seen === "string" || typeof seen === "number") return String(seen);
  }
  return findDeclaredValue(snapshot, node, name);
}

/** The value of a placeholder according to the cluster file. Null if that does not tell. */
export function findDeclaredValue(snapshot: ClusterSnapshot, node: ClusterNode, name: string): string | null {
  const value = snapshot.definition.byHand[name];
  const own = ownValues(snapshot, node);
  if (value?.declared === undefined || !placeholders(value.declared).every((one) => Object.hasOwn(own, one)))
    return null;
  return resolveTemplate(value.declared, own);
}

/** Turns a placeholder's name into the word that a runbook prints: `nodeId` becomes `THE-NODE-ID`. */
export const inWords = (name: string): string => `THE-${name.replaceAll(/([a-z0-9])([A-Z])/g, "$1-$2").toUpperCase()}`;

function commandLine(command: TypedCommand, context: Readonly<Record<string, string>>): string {
  const { user, login } = command;
  const expand = (template: string) => resolveTemplate(template, context);
  const environment = expandEnvironment(command, expand);
  const [program = "", ...rest] = expandWords(command.argv, expand);
  const words = addVariables([program, ...rest], environment)
    .map(quoted)
    .join(" ");
  const { secrets } = environment;
  // Whether sudo applies limits.conf depends on the distribution.
  if (secrets === undefined && user !== undefined && command.limits)
    return login
      ? `sudo runuser -l -c 'exec "$@"' -- ${expand(user)} sh ${words}`
      : `sudo runuser -u ${expand(user)} -- ${words}`;
  if (secrets === undefined)
    return `${user === undefined ? "sudo" : `sudo ${login ? "-iu" : "-u"} ${expand(user)}`} ${words}`;
  // Root's shell reads the secret files, because sudo logs the variables that pass through it.
  const reads = Object.entries(secrets).map(([name, file]) => `${name}=$(tr -d "\\r" <${quoted(file)})`);
  const shell = `sudo sh -c ${quoted(`${reads.join(" ")} "$@"`)} sh`;
  if (user === undefined) return `${shell} ${words}`;
  if (!login) return `${shell} runuser -u ${expand(user)} -- ${words}`;
  return `${shell} runuser -l -w ${Object.keys(secrets).join(",")} -c 'exec "$@"' -- ${expand(user)} sh ${words}`;
}

export function quoted(word: string): string {
  if (/^[\w./:=@%+,-]+$/.test(word)) return word;
  // Double quotes are easier to read than an escaped quote, and safe if the word has nothing that a shell expands.
  return word.includes("'") && !/["$`\\!]/.test(word) ? `"${word}"` : quoteForShell(word);
}
