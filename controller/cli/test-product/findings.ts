/** What a definition makes of the answers of one node's probes. Pure. */

import { execa } from "execa";
import { describeUnmet } from "../../../shared/definition/conditions/condition.ts";
import { type Evaluated, evaluate, freeNames, type Scope } from "../../../shared/definition/conditions/expression.ts";
import type { ConditionDefinition } from "../../../shared/definition/schema.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { RawOutput, Yield } from "../../../shared/state/observation.ts";
import { listingScope } from "../../cluster/observations/listed-rows.ts";
import { nodeScope, ROLL_CALL_PROBE } from "../../cluster/observations/node-evaluation.ts";
import type { ObservationReader } from "../../cluster/observations/observation-reader.ts";
import { type ClusterSnapshot, evaluateState, nodeStateNow } from "../../cluster/plan/node-states.ts";
import { probesOf } from "../../cluster/plan/required-probes.ts";
import { neededProgram } from "../../rehearsal/programs.ts";
import { nodeMessage } from "../../runtime/agents/node-message.ts";
import type { Subject } from "./subject.ts";

/** `line`: of the definition. */
export interface CheckedProduct {
  readonly line: number;
  /** As it is written, with the names of values. */
  readonly written: string;
  readonly is: "yes" | "no" | "unknown";
  /** Why it is unknown; else empty. */
  readonly reason: string;
}

export interface Findings {
  /** up, stopped, moving, partial or unknown. */
  readonly isNow: string;
  readonly values: Readonly<Record<string, Told>>;
  readonly conditions: Readonly<
    Record<string, { holds: string; evidence: readonly string[]; clauses: readonly CheckedProduct[] }>
  >;
  /** What this node's listing says, and how far its copy came. */
  readonly bindings: Readonly<Record<string, { rows: Told; furthest: Told | null }>>;
  readonly rules: Readonly<Record<string, CheckedProduct>>;
  readonly actions: Readonly<Record<string, { ok: boolean; reason: string; argv: readonly string[] }>>;
  /** What only several nodes together can show. */
  readonly needsOthers: readonly string[];
}
export type Told = { readonly value: unknown } | { readonly unknown: string };

export function findingsOf(subject: Subject, probed: ReadonlyMap<string, Probed>): Findings {
  const { cluster, definition, node, written } = subject;
  const snapshot: ClusterSnapshot = { cluster, definition, readObservation: readerOf(subject, probed), baseline: {} };
  const readings = [...probesOf(definition, node), ROLL_CALL_PROBE].map((probe) => ({
    probe,
    reading: snapshot.readObservation(node.name, probe),
  }));
  const scope = nodeScope({ ...snapshot, node, baseline: {} }, readings);
  const told = (source: string, within: Scope = scope): Told => toldBy(evaluate(source, within), probed);
  const evaluated = (path: readonly PropertyKey[], source: string, filled: string): CheckedProduct => {
    const result = told(filled);
    const is = "unknown" in result ? "unknown" : result.value === true ? "yes" : "no";
    return { line: written.lineOf(path), written: source, is, reason: "unknown" in result ? result.unknown : "" };
  };
  const clausesOf = (name: string, filled: ConditionDefinition) =>
    filled.all.flatMap((clause, i) => {
      if (clause.on && !clause.on.some((role) => node.roles.includes(role))) return [];
      return [
        evaluated(
          ["conditions", name, "all", i, "that"],
          written.value.conditions[name]?.all[i]?.that ?? "",
          clause.that,
        ),
      ];
    });
  const rollCall = probed.get(ROLL_CALL_PROBE)?.yields;
  return {
    isNow: nodeStateNow(snapshot, node).isNow,
    values: mapped(definition.values, (source) => told(source)),
    conditions: mapped(definition.conditions, (condition, name) => {
      const { holds, evidence } = evaluateState(snapshot, node, name).verdict;
      // A clause without a text for people is listed anyway.
      const texts = evidence.filter((text) => text !== describeUnmet(condition));
      return { holds, evidence: texts, clauses: clausesOf(name, condition) };
    }),
    bindings: mapped(definition.bindings, (binding) => {
      const answer = probed.get(binding.probe)?.yields;
      const rows =
        answer?.result === "seen"
          ? told(binding.rows, listingScope(cluster, binding, node, answer.value))
          : { unknown: answer?.reason ?? "not probed" };
      const by = binding.furthest?.by ?? binding.furthest?.set;
      return { rows, furthest: by === undefined ? null : told(by) };
    }),
    rules: Object.fromEntries(
      Object.entries(definition.rules).flatMap(([name, { passes }]) =>
        passes === undefined || readsOthers(passes)
          ? []
          : [[name, evaluated(["rules", name, "passes"], written.value.rules[name]?.passes ?? "", passes)]],
      ),
    ),
    actions: rollCall?.result === "seen" ? (rollCall.value as Pick<Findings, "actions">).actions : {},
    needsOthers: [
      ...Object.keys(definition.requirements),
      ...Object.entries(definition.rules).flatMap(([name, { passes }]) =>
        passes === undefined || readsOthers(passes) ? [name] : [],
      ),
    ],
  };
}

const readsOthers = (source: string) => ["peers", "bearer"].some((name) => freeNames(source).has(name));

/** An unknown probe explains more than the name that has no value. */
function toldBy(result: Evaluated, probed: ReadonlyMap<string, Probed>): Told {
  if (result.known) return { value: result.value };
  const missing = [...probed].find(([probe]) => probe.replaceAll("-", "_") === result.absent)?.[1].yields;
  return { unknown: missing?.result === "unknown" ? missing.reason : (result.error ?? result.reason) };
}

function readerOf({ node }: Subject, probed: ReadonlyMap<string, Probed>): ObservationReader {
  return (name, probe) => {
    const answer = name === node.name ? probed.get(probe)?.yields : undefined;
    if (!answer) return { seen: false, why: "not-looked", reason: `${name} was not asked (${probe})` };
    if (answer.result === "seen")
      return { seen: true, value: answer.value, ageMs: 0, id: probe, options: answer.options };
    return { seen: false, why: answer.notAsked ? "not-asked" : "unknown", reason: answer.reason, code: answer.code };
  };
}

const mapped = <T, U>(named: Readonly<Record<string, T>>, of: (one: T, name: string) => U): Record<string, U> =>
  Object.fromEntries(Object.entries(named).map(([name, one]) => [name, of(one, name)]));

// Has the agent's own code run all probes of a node on this machine, once: in a process that ends with this one.

export interface Probed {
  readonly yields: Yield;
  readonly raw?: RawOutput;
  readonly tookMs: number;
}

/** By probe. Resolves early, with what there is, if the signal aborts. */
export async function probeHere(
  { cluster, definition, node }: Subject,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Probed>> {
  const { id, port, member, roles } = node;
  const options: unknown = JSON.parse(nodeMessage(cluster, definition, node).optionsJson ?? "{}");
  const asked = { cluster: cluster.name, node: node.name, roles, options, keys: { id, port, member } };
  const argv = [neededProgram("agent/main.ts"), "probe", definition.file, JSON.stringify(asked)];
  const child = execa(process.execPath, argv, { buffer: { stdout: false }, reject: false, cleanup: false });
  const stop = () => child.stdin.end();
  signal.addEventListener("abort", stop, { once: true });
  const probed = new Map<string, Probed>();
  for await (const line of child) {
    const { probe, ...answer } = JSON.parse(line) as Probed & { probe: string };
    probed.set(probe, answer);
  }
  const { failed, stderr } = await child;
  signal.removeEventListener("abort", stop);
  if (failed && !signal.aborted) throw new MusterError("internal", `the probes did not run: ${stderr.trim()}`);
  return probed;
}
