/**
 * Runs one probe of one node. Any failure yields unknown with a reason, never a rejection or a guess.
 * A probe must never change anything on its host, unless its definition declares it intrusive.
 */
import { isEnabled } from "../../shared/definition/feature-flags.ts";
import { byKind } from "../../shared/definition/probe-kind.ts";
import type { Definition, ProbeDefinition } from "../../shared/definition/schema.ts";
import { resolveTemplate, templateContext } from "../../shared/definition/template.ts";
import { MusterError } from "../../shared/errors.ts";
import { isIntrusive } from "../../shared/state/intrusive-probe.ts";
import { describeError } from "../../shared/text.ts";
import { nodeDefinition } from "../node-definition.ts";
import type { NodeRef } from "../node-ref.ts";
import { optionsHere } from "../options-here.ts";
import { answerIntrusive } from "./intrusive/answer-intrusive.ts";
import { noneReady, ROLL_CALL, rollCall } from "./kinds/roll-call.ts";
import { type ProbeAnswer, seen, unknown } from "./probe-answer.ts";
import { givenBy, type ProbeInputs, type ReadProbe, whileResting, whyNotProbed } from "./probe-conditions.ts";
import type { ProbeDependencies } from "./probe-dependencies.ts";
import { findPace } from "./probe-pace.ts";
import { type Expand, RUN_BY_KIND } from "./run-kind.ts";

/** `onBeat`: periodic, nobody requested it, so a resting probe is not run. `forStart`: an intrusive probe may run. */
export async function runProbe(
  node: NodeRef,
  name: string,
  dependencies: ProbeDependencies,
  signal: AbortSignal,
  onBeat = false,
  forStart = false,
): Promise<ProbeAnswer> {
  const definition = nodeDefinition(node, dependencies);
  if (!definition) return no(`this host has no definition of the product ${node.product}`);
  try {
    const expand = expander(definition, node, dependencies);
    return await dependencies.cache.keep(
      keyOf(node, name),
      runKind(definition, node, name, expand, dependencies, signal, onBeat, forStart),
    );
  } catch (error) {
    // The agent answers: a plan must not take it as silent.
    if (name === ROLL_CALL && error instanceof MusterError)
      return { yields: seen(noneReady(definition, dependencies.runner, error.message)) };
    return no(describeError(error));
  }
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
  if (name === ROLL_CALL) return rollCall(definition, plain, dependencies, signal, onBeat);
  const declared = Object.hasOwn(definition.probes, name) ? definition.probes[name] : undefined;
  const probe = declared && { ...declared, within: paced(declared, dependencies.rehearsal?.speed ?? 1) };
  if (!probe) return no(`${node.product} has no probe ${name}`);
  if (!probeNames(definition, node).includes(name))
    return no(`the probe ${name} is not for ${node.roles.join(", ") || "a node without roles"}`);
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
  const admit = () => admitProbe(probe, inputs, plain);
  if (isIntrusive(probe)) return answerIntrusive({ node, name, probe, mayRun: forStart, admit }, dependencies, signal);
  const expand = await admit();
  if (typeof expand !== "function") return expand;
  const execute = (one: ProbeDefinition) =>
    byKind(RUN_BY_KIND, one, { key: nameOf(node, name), expand, dependencies, signal });
  if (!("run" in probe && probe.shortcut)) return execute(probe);
  const { run, askIf } = probe.shortcut;
  const shortcut = { ...probe, run, askIf, secrets: undefined, within: Math.ceil(probe.within * SHORTCUT_SHARE) };
  if ((await whyNotProbed(shortcut, inputs)) !== null) return execute(probe);
  const answer = await execute(shortcut);
  return answer.yields.result === "seen" ? answer : execute({ ...probe, within: probe.within - shortcut.within });
}

/** Of a probe's deadline. The rest is left for its own command. */
const SHORTCUT_SHARE = 0.1;

/** How to expand the probe's templates; or its answer, if it must not run now. */
async function admitProbe(probe: ProbeDefinition, inputs: ProbeInputs, plain: Expand): Promise<Expand | ProbeAnswer> {
  const unasked = await whyNotProbed(probe, inputs);
  if (unasked !== null) return { yields: { result: "unknown", reason: unasked, notAsked: true } };
  const given = await givenBy(probe, inputs);
  if (typeof given === "string") return no(given);
  return (template, parameters = {}) => plain(template, { ...given, ...parameters });
}

const nameOf = ({ cluster, node }: NodeRef, probe: string) => `${cluster}/${node}/${probe}`;
/** For results that may serve again: another definition may mean something else by the same name. */
const keyOf = (node: NodeRef, probe: string) => `${nameOf(node, probe)}@${node.digest}`;

/**
 * Deadlines in a rehearsal shrink with its time, but starting a process and scanning all processes still take real time on a loaded
 * machine: 2 s were too few on two cores. A hanging listing becomes unknown that much later, which costs only time.
 */
const REHEARSAL_FLOOR_MS = 5_000;
/** Several statements in sequence, each with a round trip. */
const REHEARSAL_SQL_FLOOR_MS = 8_000;

function paced(probe: ProbeDefinition, speed: number): number {
  const floorMs = "sql" in probe ? REHEARSAL_SQL_FLOOR_MS : REHEARSAL_FLOOR_MS;
  return Math.max(probe.within / speed, Math.min(probe.within, floorMs));
}

/** Throws with every wrong option if the node's options do not fit this agent's definition or the options that this host pins. */
function expander(definition: Definition, node: NodeRef, dependencies: ProbeDependencies): Expand {
  const options = optionsHere(node, definition, dependencies);
  const { rehearsal } = dependencies;
  const extras = {
    ...(rehearsal?.sysroot === undefined ? {} : { sysroot: rehearsal.sysroot }),
    ...(rehearsal?.address === undefined ? {} : { address: rehearsal.address }),
  };
  const templateNode = { node: node.node, ...node.keys };
  return (template, parameters = {}) =>
    resolveTemplate(template, templateContext(definition, options, templateNode, { ...extras, parameters }));
}

const no = (reason: string): ProbeAnswer => ({ yields: unknown(reason) });
