/**
 * Finds mistakes in the expressions and named values of a definition, such as invalid CEL or unknown names, each with its line. Pure.
 */
import { oneOf } from "../../document/nearest.ts";
import type { ReadDocument } from "../../document/read.ts";
import type { Problem } from "../../errors.ts";
import { LIMITS } from "../../limits.ts";
import { progressExpressions } from "../conditions/condition.ts";
import { freeNames, syntaxError, syntaxTree } from "../conditions/expression.ts";
import { circular, filledLength, valuesUsed } from "../conditions/named-values.ts";
import { variableOf } from "../conditions/probe-variable.ts";
import { type Place, READABLE, TYPE_NAMES } from "../conditions/scope.ts";
import type { DefinitionFile } from "../schema.ts";

export function badExpressions(document: ReadDocument<DefinitionFile>): Problem[] {
  const everywhere = [...Object.keys(document.value.probes).map(variableOf), ...READABLE.value.names];
  return [...listExpressions(document.value)].flatMap(({ path, source, reads }) => {
    const at = { file: document.file, line: document.lineOf([...path]) };
    const wrong = syntaxError(source);
    if (wrong !== null) {
      const unnamed = unnamedValues(source, document.value.values).map((problem) => ({ ...at, ...problem }));
      return unnamed.length > 0
        ? unnamed
        : [{ ...at, message: `invalid CEL: ${wrong}`, fix: "correct the expression" }];
    }
    const known = reads ?? everywhere;
    const unread = [...freeNames(source)].filter((name) => !known.includes(name) && !TYPE_NAMES.includes(name));
    return [
      ...unread.map((name) => ({
        ...at,
        message: everywhere.includes(name)
          ? `reads "${name}", which has no value here`
          : `reads "${name}", which is not a probe`,
        fix: `one of: ${known.slice(0, 12).join(", ")}`,
      })),
      ...undeclaredOptions(source, document.value).map((problem) => ({ ...at, ...problem })),
    ];
  });
}

/** Warnings for expressions that read the command line of a process, which the first release published. */
export function findCommandLines({ value, lineOf }: ReadDocument<DefinitionFile>): string[] {
  const fix = "Use its name or shown, or the probe's arguments or contains";
  return [...listExpressions(value)]
    .filter(
      ({ source }) => /\.(processes|others)\b/.test(source) && /(?<!arguments|contains|option)\.command\b/.test(source),
    )
    .map(
      ({ path }) =>
        `line ${lineOf([...path])}: the command of a process is always unknown, as it may contain secrets. ${fix}`,
    );
}

export function findPlace([section, entry, key, , part]: readonly PropertyKey[]): Place {
  if (section === "values") return "value";
  if (section === "options") return "found";
  if (section === "discover" || section === "discovery" || (section === "proxy" && entry === "backends"))
    return "discovery";
  if (section === "layout") return "layout";
  if (section === "probes") return "probe";
  if (section === "actions" && key === "given") return "given";
  if (section === "identity" || section === "writers") return "given";
  if (section === "rules" || section === "notes" || section === "checks") return "rule";
  if (section === "health" && entry === "problems") return "rule";
  if (section === "bindings" && key !== "furthest") return "listedRow";
  return section === "procedures" && part === "held" ? "held" : "node";
}

function undeclaredOptions(source: string, { options }: DefinitionFile): Pick<Problem, "message" | "fix">[] {
  return [...fieldsRead(source, "option")]
    .filter((name) => !Object.hasOwn(options, name))
    .map((name) => ({ message: `there is no option "${name}"`, fix: oneOf(name, Object.keys(options)) }));
}

/** An unknown `@name` was left as it is. Within a string of the expression it is plain text. */
function unnamedValues(source: string, values: Readonly<Record<string, string>>): Pick<Problem, "message" | "fix">[] {
  const known = Object.keys(values).map((name) => `@${name}`);
  return valuesUsed(source.replaceAll(TEXT, '""')).map((name) => ({
    message: `there is no value "${name}"`,
    fix: `one of: ${known.join(", ") || "none: write it under values"}`,
  }));
}

const TEXT = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/g;

export interface Written {
  readonly path: readonly PropertyKey[];
  readonly source: string;
  /** The only names that have a value there; left out: all. */
  readonly reads?: readonly string[] | undefined;
}

/** Every expression of the file with its position. */
export function* listExpressions(d: DefinitionFile): Generator<Written> {
  for (const [name, action] of Object.entries(d.actions)) {
    yield* one(["actions", name, "owes", "was"], action.owes?.was);
    yield* one(["actions", name, "each", "of"], action.each?.of);
    yield* one(["actions", name, "cutOff", "after"], action.cutOff?.after);
    yield* all(["actions", name, "marks"], action.marks);
    yield* all(["actions", name, "given"], action.given);
  }
  yield* all(["values"], d.values, [
    ...Object.keys(d.probes).map(variableOf),
    ...READABLE.value.names,
    "found",
    "failed",
    "failureCode",
  ]);
  yield* ofValuesByHand(d);
  const onAgent = [...Object.keys(d.probes).map(variableOf), ...READABLE.probe.names];
  for (const [name, probe] of Object.entries(d.probes)) {
    const { askIf, rests, given } = probe;
    yield* one(["probes", name, "askIf", "that"], askIf?.that, onAgent);
    if ("run" in probe) yield* one(["probes", name, "shortcut", "askIf", "that"], probe.shortcut?.askIf?.that, onAgent);
    yield* all(["probes", name, "rests"], { while: rests?.while, is: rests?.is }, onAgent);
    for (const [key, { is }] of Object.entries(given)) yield* one(["probes", name, "given", key, "is"], is, onAgent);
  }
  yield* ofConditions(d);
  yield* one(["instance"], d.instance);
  yield* one(["failed"], d.failed);
  yield* all(["baseline"], d.baseline);
  yield* one(["proxy", "servers"], d.proxy?.servers);
  yield* one(["proxy", "obstacles"], d.proxy?.obstacles);
  yield* all(["running"], d.running ?? {});
  yield* all(["tellsTasks"], d.tellsTasks ?? {});
  for (const [part, one] of Object.entries(d.identity ?? {}))
    yield* all(["identity", part], { is: one?.is, next: one?.next });
  yield* all(["writers"], { group: d.writers?.group, lists: d.writers?.lists });
  yield* ofDiscovery(d);
  yield* listLayoutExpressions(d);
  for (const [name, { probe, rows, is, identity, detail, row, about, furthest }] of Object.entries(d.bindings)) {
    yield* all(["bindings", name], { rows, identity, about }, [variableOf(probe), ...READABLE.listing.names]);
    yield* all(["bindings", name], { is, detail, row }, [variableOf(probe), ...READABLE.listedRow.names]);
    const { of, by, set, atLeast, endsAt, says, empty } = furthest ?? {};
    yield* all(["bindings", name, "furthest"], { of, by, set, atLeast, endsAt, says, empty });
  }
  for (const [name, { takesOver, spare }] of Object.entries(d.tolerances ?? {}))
    yield* all(["tolerances", name], { takesOver, spare });
  yield* listHealthExpressions(d);
  for (const [name, note] of Object.entries(d.notes)) yield* one(["notes", name, "says"], note.says);
  for (const [name, { passes, says }] of Object.entries(d.checks ?? {})) yield* all(["checks", name], { passes, says });
  for (const [name, { passes, agree, says }] of Object.entries(d.rules))
    yield* all(["rules", name], { passes, agree, says });
  for (const [name, procedure] of Object.entries(d.procedures)) {
    if (!("phases" in procedure)) continue;
    yield* one(["procedures", name, "each", "groups", "by"], procedure.each?.groups?.by);
    for (const [i, phase] of procedure.phases.entries()) {
      yield* one(["procedures", name, "phases", i, "withinSeconds"], phase.withinSeconds);
      const { by, besides } = phase.held ?? {};
      yield* all(["procedures", name, "phases", i, "held"], { by, besides });
    }
  }
}

function* listHealthExpressions({ health }: DefinitionFile): Generator<Written> {
  yield* all(["health"], { leads: health?.leads, repair: health?.repair });
  for (const [name, { unless, subjects }] of Object.entries(health?.problems ?? {}))
    yield* all(["health", "problems", name], { unless, subjects });
}

function* listLayoutExpressions({ layout, probes }: DefinitionFile): Generator<Written> {
  const { members, name, roles, options = {} } = layout ?? {};
  const reads = [...Object.keys(probes).map(variableOf), ...READABLE.layout.names];
  yield* all(["layout"], { members, name, roles }, reads);
  yield* all(["layout", "options"], options, reads);
}

function* ofDiscovery(d: DefinitionFile): Generator<Written> {
  for (const [name, { found }] of Object.entries(d.options))
    yield* one(["options", name, "found"], found, READABLE.found.names);
  const reads = [...Object.keys(d.probes).map(variableOf), ...READABLE.discovery.names];
  yield* all(["discover"], d.discover, reads);
  yield* one(["proxy", "backends"], d.proxy?.backends, reads);
  if (!d.discovery) return;
  const { options, lends, asks, includes: _, requires: _roles, ...own } = d.discovery;
  yield* all(["discovery"], own, reads);
  yield* all(["discovery", "options"], options, reads);
  yield* all(["discovery", "lends"], lends, reads);
  for (const [i, { when, once, each, pins }] of asks.entries()) {
    yield* all(["discovery", "asks", i], { when, once, each }, reads);
    yield* all(["discovery", "asks", i, "pins"], pins, reads);
  }
}

function* ofConditions(d: DefinitionFile): Generator<Written> {
  for (const [name, condition] of Object.entries(d.conditions)) {
    const at = ["conditions", name];
    for (const kind of ["all", "hopeless", "failed"] as const) {
      for (const [i, clause] of (condition[kind] ?? []).entries())
        yield* all([...at, kind, i], { that: clause.that, says: clause.says, else: clause.else });
    }
    for (const [i, { that, says }] of condition.blocked.entries()) yield* all([...at, "blocked", i], { that, says });
    yield* one([...at, "progress"], condition.progress);
    yield* one([...at, "untold"], condition.untold);
    yield* one([...at, "lastError"], condition.lastError);
    yield* one([...at, "heldUp"], condition.heldUp);
    yield* one([...at, "remarks"], condition.remarks);
    yield* all([...at, "keeps"], condition.keeps ?? {});
    for (const same of progressExpressions(condition)) yield* one([...at, "stalls", "same"], same);
    yield* one([...at, "flaps", "of"], condition.flaps?.of);
    yield* all([...at, "steady"], { same: condition.steady.same, forSeconds: condition.steady.forSeconds });
  }
}

function* all(
  path: readonly PropertyKey[],
  sources: Readonly<Record<string, string | undefined>>,
  reads?: readonly string[],
): Generator<Written> {
  for (const [key, source] of Object.entries(sources)) yield* one([...path, key], source, reads);
}

function* one(path: readonly PropertyKey[], source: string | undefined, reads?: readonly string[]): Generator<Written> {
  if (source !== undefined) yield { path, source, reads };
}

/** Which fields of a value an expression reads: `lagLimitMb` of `option.lagLimitMb`. Pure. */
export function fieldsRead(source: string, of: string): ReadonlySet<string> {
  const fields = new Set<string>();
  collect(syntaxTree(source), of, fields);
  return fields;
}

function collect(node: unknown, of: string, fields: Set<string>): void {
  if (Array.isArray(node)) for (const item of node) collect(item, of, fields);
  if (typeof node !== "object" || node === null || !("op" in node)) return;
  const { op, args } = node as { op: string; args: unknown };
  if (op === "value") return;
  const [target, field] = Array.isArray(args) ? args : [];
  if (op === "." && typeof field === "string" && target?.op === "id" && target.args === of) fields.add(field);
  collect(args, of, fields);
}

/** Finds rules that are to be checked again during a run although nothing they read can change in it. Pure. */
export function badRechecks(document: ReadDocument<DefinitionFile>): Problem[] {
  return Object.entries(document.value.rules).flatMap(([name, { recheck, passes, agree }]) => {
    if (!recheck || [...freeNames(passes ?? agree ?? "")].some((read) => read !== "node" && read !== "option"))
      return [];
    const line = document.lineOf(["rules", name, "recheck"]);
    const message = `the rule ${name} has \`recheck\` and reads no probe: nothing in it can change during a run`;
    return [{ file: document.file, line, message, fix: "leave `recheck` out" }];
  });
}

/** Finds named values of a definition that cannot be filled in: those that use themselves, and those that become too long. Pure. */
export function badValues({ file, lineOf, value }: ReadDocument<DefinitionFile>): Problem[] {
  const { values } = value;
  const all = { file, line: lineOf(["values"]) };
  if (Object.keys(values).length > LIMITS.names)
    return [{ ...all, message: `there are more than ${LIMITS.names} values`, fix: "write fewer" }];
  const circles = circular(values).map((name) => ({
    file,
    line: lineOf(["values", name]),
    message: `the value ${name} uses itself`,
    fix: "write it without",
  }));
  if (circles.length > 0 || filledLength(value, values) <= LIMITS.filledCharacters) return circles;
  const message = `with all values filled in, the definition has more than ${LIMITS.filledCharacters} characters`;
  return [{ ...all, message, fix: "use fewer values within values" }];
}

function* ofValuesByHand({ byHand }: DefinitionFile): Generator<Written> {
  for (const [name, { is }] of Object.entries(byHand))
    if (Array.isArray(is)) for (const [i, source] of is.entries()) yield* one(["byHand", name, "is", i], source);
    else yield* one(["byHand", name, "is"], is);
}
