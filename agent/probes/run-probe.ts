/**
 * Runs one probe of one node. Any failure yields unknown with a reason, never a rejection or a guess.
 * A probe must never change anything on its host, unless its definition declares it intrusive.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { Rehearsal } from "../../shared/config/parts.ts";
import { selectSysroot } from "../../shared/config/parts.ts";
import { listBootUnits } from "../../shared/definition/boot-setup.ts";
import { evaluate } from "../../shared/definition/conditions/expression.ts";
import { listInputs } from "../../shared/definition/conditions/probe-inputs.ts";
import { variableOf } from "../../shared/definition/conditions/probe-variable.ts";
import { describeNode, type ScopeAt } from "../../shared/definition/conditions/scope.ts";
import { isEnabled } from "../../shared/definition/feature-flags.ts";
import type { OptionValues } from "../../shared/definition/options.ts";
import { byKind } from "../../shared/definition/probe-kind.ts";
import type { Definition, ProbeDefinition } from "../../shared/definition/schema.ts";
import { resolveTemplate, templateContext } from "../../shared/definition/template.ts";
import { templatesOf } from "../../shared/definition/validation/templates.ts";
import { MusterError } from "../../shared/errors.ts";
import { memoizeLast } from "../../shared/memoize-last.ts";
import { followPace } from "../../shared/paced-clock.ts";
import type { Failure } from "../../shared/state/failure-code.ts";
import { isIntrusive, isPending } from "../../shared/state/intrusive-probe.ts";
import { describeError } from "../../shared/text.ts";
import { nodeDefinition } from "../node-definition.ts";
import type { NodeRef } from "../node-ref.ts";
import { listOwnOptions, optionsHere } from "../options-here.ts";
import { answerIntrusive } from "./intrusive/answer-intrusive.ts";
import type { ProcessesValue } from "./kinds/processes.ts";
import { noneReady, ROLL_CALL, rollCall } from "./kinds/roll-call.ts";
import { answerUnknown, type ProbeAnswer, seen } from "./probe-answer.ts";
import type { ProbeDependencies } from "./probe-dependencies.ts";
import { findPace } from "./probe-pace.ts";
import { type Expand, RUN_BY_KIND } from "./run-kind.ts";

/** `onBeat`: periodic, nobody requested it, so a resting probe is not run. `forStart`: an intrusive probe may run. */
export async function runProbe(
  node: NodeRef,
  name: string,
  ofHost: ProbeDependencies,
  signal: AbortSignal,
  onBeat = false,
  forStart = false,
): Promise<ProbeAnswer> {
  const dependencies = selectSysroot(ofHost, node.cluster);
  const definition = nodeDefinition(node, dependencies);
  if (!definition) return answerUnknown(`this host has no definition of the product ${node.product}`);
  try {
    const { servers } = dependencies;
    if (servers && definition.servers) await servers.refresh(node, definition, dependencies, signal);
    const expand = expander(definition, node, dependencies);
    const options = servers ? listOwnOptions(node, definition, dependencies) : null;
    const answer = await dependencies.cache.keep(
      keyOf(node, name),
      runKind(definition, node, name, expand, shareUnits(dependencies), signal, onBeat, forStart),
    );
    const { yields } = answer;
    if (yields.result === "seen")
      servers?.noteListing(node, definition, name, () => ({
        node: describeNode({ name: node.node, host: dependencies.host, roles: node.roles, ...node.keys }),
        option: optionsHere(node, definition, dependencies),
        [variableOf(name)]: yields.value,
      }));
    return options && answer.yields.result === "seen" ? { ...answer, yields: { ...answer.yields, options } } : answer;
  } catch (error) {
    // The agent answers: a plan must not take it as silent.
    if (name !== ROLL_CALL || !(error instanceof MusterError)) return answerUnknown(describeError(error));
    // A node of a discovery has no `member` yet, which an action may read.
    const site = dependencies.servers?.describeSite(node, definition);
    return { yields: seen({ ...noneReady(definition, dependencies.runner, error.message), ...(site && { site }) }) };
  }
}

/** Not for the search for servers, which keeps its result and so needs the unit as it is now. */
const shareUnits = memoizeLast((dependencies: ProbeDependencies): ProbeDependencies => {
  const readUnits: ProbeDependencies["readUnits"] = (names) =>
    dependencies.cache.shareUnits(names, async () => (await import("../systemd/read-units.ts")).readUnits(names));
  return { readUnits, ...dependencies };
});

/** A log that does not answer must not block a command. A length that is recorded later only leaves out some of its lines. */
const MARKED_WITHIN_MS = 1_000;

/** Records where the node's log files end, right before a command. */
export async function markLogs(
  node: NodeRef,
  command: string,
  dependencies: ProbeDependencies,
  signal: AbortSignal,
): Promise<void> {
  const definition = nodeDefinition(node, dependencies);
  const attempts = dependencies.attempts && { ...dependencies.attempts, before: command };
  const marking = probeNames(definition, node).flatMap((name) => {
    const probe = definition?.probes[name];
    const hasFiles = probe && "errors" in probe && probe.errors.files.length > 0;
    return attempts && hasFiles ? [runProbe(node, name, { ...dependencies, attempts }, signal)] : [];
  });
  if (marking.length > 0) await Promise.race([Promise.all(marking), sleep(MARKED_WITHIN_MS, null, { ref: false })]);
}

/** The probes that apply to a node with these roles and options; every product has the roll call. */
export function probeNames(
  definition: Definition | undefined,
  { roles, options }: Pick<NodeRef, "roles" | "options">,
): string[] {
  if (!definition) return [ROLL_CALL];
  const applying = Object.entries(definition.probes).filter(
    ([, { on, when }]) => (!on || on.some((r) => roles.includes(r))) && isEnabled(definition, when, options),
  );
  return [...applying.map(([name]) => name), ROLL_CALL];
}

async function runKind(
  definition: Definition,
  node: NodeRef,
  name: string,
  plain: Expand,
  dependencies: ProbeDependencies,
  signal: AbortSignal,
  onBeat: boolean,
  forStart = false,
): Promise<ProbeAnswer> {
  if (name === ROLL_CALL) {
    const site = dependencies.servers?.describeSite(node, definition);
    return rollCall(definition, plain, dependencies, signal, onBeat, site);
  }
  const declared = Object.hasOwn(definition.probes, name) ? definition.probes[name] : undefined;
  const probe = declared && { ...declared, within: paced(declared, dependencies.rehearsal) };
  if (!probe) return answerUnknown(`${node.product} has no probe ${name}`);
  if (!probeNames(definition, node).includes(name))
    return answerUnknown(`the probe ${name} is not for ${node.roles.join(", ") || "a node without roles"}`);
  const readProbe: ReadProbe = (other) => {
    const run = () => runKind(definition, node, other, plain, dependencies, signal, onBeat);
    const awaited = !onBeat && findPace(definition, other) === "by-cost";
    return isIntrusive(probe) ? run() : dependencies.cache.recent(keyOf(node, other), run, awaited);
  };
  const inputs: ProbeInputs = {
    node,
    host: dependencies.host,
    get options() {
      return optionsHere(node, definition, dependencies);
    },
    probes: Object.keys(definition.probes),
    readProbe,
  };
  const resting = onBeat ? await whileResting(probe, inputs) : null;
  if (resting !== null) return resting;
  const connects = "http" in probe || "sql" in probe || "run" in probe || "inspect" in probe;
  const impostor = connects && dependencies.servers?.whyImpostor(node, definition, inputs.options, templatesOf(probe));
  if (impostor) return answerUnknown(impostor);
  const admit = () => admitProbe(probe, inputs, plain);
  if (isIntrusive(probe)) return answerIntrusive({ node, name, probe, mayRun: forStart, admit }, dependencies, signal);
  const expand = await admit();
  if (typeof expand !== "function") return expand;
  const listUnits = () => listBootUnits(definition, node.roles).flatMap((unit) => plain(unit) || []);
  const listOwnPids = () => listProbedPids(definition, node, readProbe);
  const execute = (one: ProbeDefinition) =>
    byKind(RUN_BY_KIND, one, { key: nameOf(node, name), expand, listUnits, listOwnPids, dependencies, signal, onBeat });
  if (!("run" in probe && probe.shortcut)) return execute(probe);
  const { run, askIf } = probe.shortcut;
  const shortcut = { ...probe, run, askIf, secrets: undefined, within: Math.ceil(probe.within * SHORTCUT_SHARE) };
  if ((await whyNotProbed(shortcut, inputs)) !== null) return execute(probe);
  const answer = await execute(shortcut);
  return answer.yields.result === "seen" ? answer : execute({ ...probe, within: probe.within - shortcut.within });
}

async function listProbedPids(definition: Definition, node: NodeRef, readProbe: ReadProbe): Promise<number[]> {
  const names = probeNames(definition, node).filter((name) => "processes" in (definition.probes[name] ?? {}));
  return (await Promise.all(names.map(readProbe))).flatMap(({ yields }) =>
    yields.result === "seen" ? (yields.value as ProcessesValue).processes.map(({ pid }) => pid) : [],
  );
}

/** Of a probe's deadline. The rest is left for its own command. */
const SHORTCUT_SHARE = 0.1;

/** How to expand the probe's templates; or its answer, if it must not run now. */
async function admitProbe(probe: ProbeDefinition, inputs: ProbeInputs, plain: Expand): Promise<Expand | ProbeAnswer> {
  const unasked = await whyNotProbed(probe, inputs);
  if (unasked !== null) return { yields: { result: "unknown", ...unasked, notAsked: true } };
  if (Object.keys(probe.given).length === 0) return plain;
  const given = await givenBy(probe, inputs);
  if (!given.known) return answerUnknown(given.reason, given.code);
  return (template, parameters = {}) => plain(template, { ...given.value, ...parameters });
}

const nameOf = ({ cluster, node }: NodeRef, probe: string) => `${cluster}/${node}/${probe}`;
/** For results that may serve again: another definition may mean something else by the same name. */
const keyOf = (node: NodeRef, probe: string) => `${nameOf(node, probe)}@${node.digest}`;

/**
 * Deadlines in a rehearsal shrink with its time, but starting a process and scanning all processes still take real time on a loaded
 * machine: 2 s were too few on two cores. A hanging listing becomes unknown that much later, which costs only time.
 */
const MIN_REHEARSAL_MS = 5_000;
/** Several statements in sequence, each with a round trip. */
const MIN_REHEARSAL_SQL_MS = 8_000;

function paced(probe: ProbeDefinition, { speed = 1, pace }: Rehearsal = {}): number {
  const minMs = "sql" in probe ? MIN_REHEARSAL_SQL_MS : MIN_REHEARSAL_MS;
  return Math.ceil(Math.max(probe.within / speed, Math.min(probe.within, minMs)) / followPace(pace).rate());
}

/** Throws with every wrong option if the node's options do not fit this agent's definition or the options that this host pins. */
function expander(definition: Definition, node: NodeRef, dependencies: ProbeDependencies): Expand {
  const options = optionsHere(node, definition, dependencies);
  const { rehearsal } = dependencies;
  const extras = {
    ...(rehearsal?.sysroot === undefined ? {} : { sysroot: rehearsal.sysroot }),
    ...(rehearsal?.address === undefined ? {} : { address: rehearsal.address }),
  };
  const context = templateContext(definition, options, { node: node.node, ...node.keys }, extras);
  return (template, parameters) => resolveTemplate(template, parameters ? { ...context, ...parameters } : context);
}

// What a probe takes from other probes of the same node before it runs: whether it runs at all, and values for its templates.

/** Runs another probe of the same node; a recent result will do. */
type ReadProbe = (probe: string) => Promise<ProbeAnswer>;

/** What a probe's expressions are evaluated with. */
export interface ProbeInputs {
  readonly node: Pick<NodeRef, "node" | "roles" | "keys">;
  readonly host: string;
  readonly options: OptionValues;
  /** The names of all probes of the definition. */
  readonly probes: readonly string[];
  readonly readProbe: ReadProbe;
}

/** A probe that lacks the value of another one fails with the other's code. */
type Input<Value> = { readonly known: true; readonly value: Value } | ({ readonly known: false } & Failure);

/** Null if the probe may run. */
export async function whyNotProbed({ askIf }: ProbeDefinition, inputs: ProbeInputs): Promise<Failure | null> {
  if (!askIf) return null;
  const asks = await evaluateWith(inputs, askIf.probe, askIf.that);
  if (!asks.known) return { reason: `not checked, because ${asks.reason}`, code: asks.code ?? "not-asked" };
  const read = listInputs(inputs.probes, askIf.probe, askIf.that);
  const reason = `not checked in the node's current state (see the probe ${read.join(" or ")})`;
  return asks.value === true ? null : { reason, code: "not-asked" };
}

/** For periodic probes: the value it yields without running if another probe shows that it may rest; else null. */
async function whileResting({ rests }: ProbeDefinition, inputs: ProbeInputs): Promise<ProbeAnswer | null> {
  if (!rests) return null;
  const may = await evaluateWith(inputs, rests.probe, rests.while);
  const value = may.known && may.value === true ? await evaluateWith(inputs, rests.probe, rests.is) : null;
  return value?.known ? { yields: seen(value.value) } : null;
}

/** Placeholder values from other probes, or the reason why there are none. */
export async function givenBy(
  { given }: ProbeDefinition,
  inputs: ProbeInputs,
): Promise<Input<Readonly<Record<string, string>>>> {
  const filled: Record<string, string> = {};
  for (const [name, { probe, is }] of Object.entries(given)) {
    const read = await evaluateWith(inputs, probe, is);
    if (!read.known) return read;
    filled[name] = String(read.value);
  }
  return { known: true, value: filled };
}

/** The `named` probe must have a value. The others that the expression reads may be unknown if it decides without them. */
async function evaluateWith(inputs: ProbeInputs, named: string, source: string): Promise<Input<unknown>> {
  const { node, host, options, probes, readProbe } = inputs;
  const scope: ScopeAt<"probe"> = {
    node: describeNode({ name: node.node, host, roles: node.roles, ...node.keys }),
    option: options,
  };
  const failures = new Map<string | undefined, Failure>();
  for (const probe of listInputs(probes, named, source)) {
    const { yields } = await readProbe(probe);
    if (yields.result === "seen") {
      scope[variableOf(probe)] = yields.value;
      continue;
    }
    const reason = `${probe} is unknown: ${yields.reason}`;
    // A plan waits for a pending probe itself, not for the probes that read it.
    const code = isPending(yields.code) ? undefined : yields.code;
    if (probe === named) return { known: false, reason, code };
    failures.set(variableOf(probe), { reason, code });
  }
  const result = evaluate(source, scope);
  if (result.known) return result;
  return { known: false, reason: `${named} does not settle it: ${result.reason}`, ...failures.get(result.absent) };
}
