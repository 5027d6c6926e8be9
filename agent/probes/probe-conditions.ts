/**
 * What a probe takes from other probes of the same node before it runs: whether it runs at all, and values for its templates.
 */
import { type Evaluated, evaluate } from "../../shared/definition/conditions/expression.ts";
import { listInputs } from "../../shared/definition/conditions/probe-inputs.ts";
import { variableOf } from "../../shared/definition/conditions/probe-variable.ts";
import { describeNode, type ScopeAt } from "../../shared/definition/conditions/scope.ts";
import type { OptionValues } from "../../shared/definition/options.ts";
import type { ProbeDefinition } from "../../shared/definition/schema.ts";
import type { NodeRef } from "../node-ref.ts";
import { type ProbeAnswer, seen } from "./probe-answer.ts";

/** Runs another probe of the same node; a recent result will do. */
export type ReadProbe = (probe: string) => Promise<ProbeAnswer>;

/** What a probe's expressions are evaluated with. */
export interface ProbeInputs {
  readonly node: Pick<NodeRef, "node" | "roles" | "keys">;
  readonly host: string;
  readonly options: OptionValues;
  /** The names of all probes of the definition. */
  readonly probes: readonly string[];
  readonly readProbe: ReadProbe;
}

/** Null if the probe may run. */
export async function whyNotProbed({ askIf }: ProbeDefinition, inputs: ProbeInputs): Promise<string | null> {
  if (!askIf) return null;
  const asks = await evaluateWith(inputs, askIf.probe, askIf.that);
  if (!asks.known) return `not asked, since ${asks.reason}`;
  const read = listInputs(inputs.probes, askIf.probe, askIf.that);
  return asks.value === true ? null : `not asked in the state that ${read.join(" or ")} shows`;
}

/** For periodic probes: the value it yields without running if another probe shows that it may rest; else null. */
export async function whileResting({ rests }: ProbeDefinition, inputs: ProbeInputs): Promise<ProbeAnswer | null> {
  if (!rests) return null;
  const may = await evaluateWith(inputs, rests.probe, rests.while);
  const value = may.known && may.value === true ? await evaluateWith(inputs, rests.probe, rests.is) : null;
  return value?.known ? { yields: seen(value.value) } : null;
}

/** Placeholder values from other probes, or the reason why there are none. */
export async function givenBy(
  { given }: ProbeDefinition,
  inputs: ProbeInputs,
): Promise<Readonly<Record<string, string>> | string> {
  const filled: Record<string, string> = {};
  for (const [name, { probe, is }] of Object.entries(given)) {
    const read = await evaluateWith(inputs, probe, is);
    if (!read.known) return read.reason;
    filled[name] = String(read.value);
  }
  return filled;
}

/** The `named` probe must have a value. The others that the expression reads may be unknown if it decides without them. */
async function evaluateWith(inputs: ProbeInputs, named: string, source: string): Promise<Evaluated> {
  const { node, host, options, probes, readProbe } = inputs;
  const scope: ScopeAt<"probe"> = {
    node: describeNode({ name: node.node, host, roles: node.roles, ...node.keys }),
    option: options,
  };
  const failures = new Map<string | undefined, string>();
  for (const probe of listInputs(probes, named, source)) {
    const { yields } = await readProbe(probe);
    if (yields.result === "seen") {
      scope[variableOf(probe)] = yields.value;
      continue;
    }
    const reason = `${probe} is unknown: ${yields.reason}`;
    if (probe === named) return { known: false, reason };
    failures.set(variableOf(probe), reason);
  }
  const result = evaluate(source, scope);
  if (result.known) return result;
  return { known: false, reason: failures.get(result.absent) ?? `${named} does not settle it: ${result.reason}` };
}
