/**
 * Finds names in a definition that refer to nothing, each with its line and the names that exist. Pure.
 */
import type { ReadDocument } from "../../document/read.ts";
import type { Problem } from "../../errors.ts";
import { inspections } from "../../inspection/bundled-inspections.ts";
import { LIMITS } from "../../limits.ts";
import { parserNames } from "../../parsers/registry.ts";
import { optionOf } from "../duration.ts";
import { isCheckAction } from "../procedures.ts";
import { PROXY_ACTIONS } from "../schema/proxy-schema.ts";
import type { DefinitionFile, PhaseDefinition, SelectorDefinition } from "../schema.ts";
import { listExpectations } from "./templates.ts";

type Path = readonly PropertyKey[];
type Need = (path: Path, kind: string, name: string | undefined, known: object) => void;

export function badReferences(document: ReadDocument<DefinitionFile>): Problem[] {
  const d = document.value;
  const problems: Problem[] = [];
  const need: Need = (path, kind, name, known) => {
    if (name === undefined || Object.hasOwn(known, name) || problems.length >= LIMITS.problems) return;
    problems.push({
      file: document.file,
      line: document.lineOf([...path]),
      message: `there is no ${kind} "${name}"`,
      fix: `one of: ${Object.keys(known).join(", ") || "none"}`,
    });
  };
  ofActions(d, need);
  ofProbes(d, need);
  ofConditions(d, need);
  ofRunbooks(d, need);
  ofBindings(d, need);
  ofRules(d, need);
  checkRisksAndShortcuts(d, need);
  checkTolerances(d, need);
  checkHealth(d, need);
  ofProxy(d, need);
  for (const role of d.layout?.toldBy ?? []) need(["layout", "toldBy"], "role", role, d.roles);
  for (const option of Object.keys(d.layout?.options ?? {}))
    need(["layout", "options", option], "option", option, d.options);
  for (const [name, procedure] of Object.entries(d.procedures)) {
    const at = ["procedures", name];
    if ("parts" in procedure) for (const part of procedure.parts) need(at, "procedure", part, d.procedures);
    if (!("phases" in procedure)) continue;
    if (procedure.each) {
      selector(d, need, [...at, "each", "on"], procedure.each.on);
      need([...at, "each", "last"], "binding", procedure.each.last, d.bindings);
      need([...at, "each", "groups", "role"], "role", procedure.each.groups?.role, d.roles);
      for (const [i, role] of procedure.each.order.entries()) need([...at, "each", "order", i], "role", role, d.roles);
    }
    checkWarnings(d, need, at, procedure);
    for (const [i, phase] of procedure.phases.entries()) ofPhase(d, need, [...at, "phases", i], phase);
    for (const [i, phase] of (procedure.first ?? []).entries()) {
      ofPhase(d, need, [...at, "first", i], { ...phase, mode: "serial", enough: [] });
      need([...at, "first", i, "where"], "condition", phase.where, d.conditions);
    }
  }
  return problems;
}

type PhasedProcedure = Extract<DefinitionFile["procedures"][string], { phases: unknown }>;

function checkWarnings(d: DefinitionFile, need: Need, at: Path, procedure: PhasedProcedure): void {
  for (const [i, warning] of procedure.warns.entries()) {
    if (typeof warning === "string") continue;
    flags(d, need, [...at, "warns", i], warning);
    if (warning.on) selector(d, need, [...at, "warns", i, "on"], warning.on);
  }
}

function ofActions(d: DefinitionFile, need: Need): void {
  for (const [name, action] of Object.entries(d.actions)) {
    const at = ["actions", name];
    need([...at, "goal"], "condition", action.goal, d.conditions);
    need([...at, "underway"], "condition", action.underway, d.conditions);
    need([...at, "when"], "flag option", action.when, optionsOf(d, "flag"));
    need([...at, "owes", "paidBy"], "condition", action.owes?.paidBy, d.conditions);
    need([...at, "owes", "paidOnlyIf"], "condition", action.owes?.paidOnlyIf, d.conditions);

    need([...at, "each", "parameter"], "parameter", action.each?.parameter, action.parameters);
    for (const [i, name] of action.requires.entries())
      need([...at, "requires", i], "requirement", name, d.requirements);
    for (const given of Object.keys(action.given)) need([...at, "given", given], "parameter", given, action.parameters);
  }
}

function ofProbes(d: DefinitionFile, need: Need): void {
  const formats = Object.fromEntries(parserNames.map((format) => [format, true]));
  for (const [name, probe] of Object.entries(d.probes)) {
    rolesIn(d, need, ["probes", name, "on"], probe.on);
    need(["probes", name, "when"], "flag option", probe.when, optionsOf(d, "flag"));
    need(["probes", name, "askIf", "probe"], "probe", probe.askIf?.probe, d.probes);
    if ("run" in probe)
      need(["probes", name, "shortcut", "askIf", "probe"], "probe", probe.shortcut?.askIf?.probe, d.probes);
    need(["probes", name, "rests", "probe"], "probe", probe.rests?.probe, d.probes);
    for (const [key, given] of Object.entries(probe.given))
      need(["probes", name, "given", key], "probe", given.probe, d.probes);
    if ("format" in probe) need(["probes", name, "format"], "format", probe.format, formats);
    if (!("inspect" in probe)) continue;
    need(["probes", name, "inspect", "name"], "inspection", probe.inspect.name, inspections);
    need(["probes", name, "inspect", "capturedAs"], "format", probe.inspect.capturedAs, formats);
  }
  for (const [name, { inspect }] of Object.entries(d.servers ?? {}))
    need(["servers", name, "inspect"], "inspection", inspect, inspections);
}

function ofRunbooks(d: DefinitionFile, need: Need): void {
  for (const { path, expected } of listExpectations(d))
    for (const key of typeof expected === "object" ? Object.keys(expected) : [])
      if (key !== "notCovered") need([...path, key], "probe", key.split(".")[0], d.probes);
  for (const [name, { shownBy }] of Object.entries(d.byHand))
    need(["byHand", name, "shownBy"], "probe", shownBy?.split(".")[0], d.probes);
}

function ofConditions(d: DefinitionFile, need: Need): void {
  for (const [name, condition] of Object.entries(d.conditions)) {
    for (const kind of ["all", "hopeless", "failed", "blocked"] as const) {
      for (const [i, clause] of (condition[kind] ?? []).entries())
        rolesIn(d, need, ["conditions", name, kind, i, "on"], clause.on);
    }
    time(d, need, ["conditions", name, "stalls", "after"], condition.stalls?.after);
  }
  for (const [key, name] of Object.entries(d.standing ?? {})) need(["standing", key], "condition", name, d.conditions);
  for (const key of ["units", "alsoHeld"] as const)
    for (const [i, { on }] of (d.boot?.[key] ?? []).entries()) rolesIn(d, need, ["boot", key, i, "on"], on);
  for (const [name, requirement] of Object.entries(d.requirements)) {
    const at = ["requirements", name];
    selector(d, need, [...at, "of"], requirement.of);
    if (requirement.needsRunning) selector(d, need, [...at, "needsRunning"], requirement.needsRunning);
    need([...at, "crossedIf"], "requirement", requirement.crossedIf, d.requirements);
    need([...at, "show"], "condition", requirement.show, d.conditions);
    time(d, need, [...at, "waits"], requirement.waits);
    for (const key of ["allBut", "lessBy"] as const)
      need([...at, key], "number option", requirement[key], optionsOf(d, "number"));
  }
}

/** They select by role alone, so no binding is known there. */
function checkTolerances(d: DefinitionFile, need: Need): void {
  for (const [name, tolerance] of Object.entries(d.tolerances ?? {}))
    for (const key of ["of", "toldBy"] as const)
      selector({ ...d, bindings: {} }, need, ["tolerances", name, key], tolerance[key] ?? "all");
}

function checkHealth(d: DefinitionFile, need: Need): void {
  if (!d.health) return;
  const { serves = [], costs, problems, ignores } = d.health;
  for (const [i, { of, show, lessBy }] of serves.entries()) {
    const at = ["health", "serves", i];
    selector({ ...d, bindings: {} }, need, [...at, "of"], of);
    need([...at, "show"], "condition", show, d.conditions);
    need([...at, "lessBy"], "number option", lessBy, optionsOf(d, "number"));
  }
  for (const role of Object.keys(costs)) need(["health", "costs", role], "role", role, d.roles);
  const known = { ...d.rules, ...d.requirements, ...d.checks };
  const needRules = (path: readonly PropertyKey[], names: readonly string[]): void => {
    for (const [i, name] of names.entries()) need(["health", ...path, i], "rule, requirement or check", name, known);
  };
  for (const [name, { from }] of Object.entries(problems)) needRules(["problems", name, "from"], from);
  for (const [kind, names] of Object.entries(ignores)) needRules(["ignores", kind], names);
}

function ofBindings(d: DefinitionFile, need: Need): void {
  for (const [name, binding] of Object.entries(d.bindings)) {
    rolesIn(d, need, ["bindings", name, "among"], binding.among);
    need(["bindings", name, "probe"], "probe", binding.probe, d.probes);
  }
}

function ofRules(d: DefinitionFile, need: Need): void {
  for (const kind of ["rules", "notes", "checks"] as const) {
    for (const [name, rule] of Object.entries(d[kind] ?? {})) {
      selector(d, need, [kind, name, "on"], rule.on);
      flags(d, need, [kind, name], rule);
    }
  }
  for (const [name, { recheckBefore }] of Object.entries(d.rules))
    need(["rules", name, "recheckBefore"], "action", recheckBefore, d.actions);
  for (const [name, { waits }] of Object.entries(d.checks ?? {})) time(d, need, ["checks", name, "waits"], waits);
  for (const role of Object.keys(d.discover)) need(["discover", role], "role", role, d.roles);
  for (const [name, { on = [], unit }] of Object.entries(d.servers ?? {})) {
    need(["servers", name, "unit"], "option", unit, d.options);
    for (const role of on) need(["servers", name, "on"], "role", role, d.roles);
  }
  for (const [name, option] of Object.entries(d.options))
    if (option.type === "address") need(["options", name, "port"], "option", option.port, d.options);
  const { options = {}, lends = {}, requires = {}, asks = [] } = d.discovery ?? {};
  for (const name of Object.keys(lends)) need(["discovery", "lends", name], "option", name, d.options);
  for (const role of Object.keys(requires)) need(["discovery", "requires", role], "role", role, d.roles);
  for (const name of Object.keys(options)) need(["discovery", "options", name], "option", name, d.options);
  for (const [i, { pins }] of asks.entries())
    for (const name of Object.keys(pins)) need(["discovery", "asks", i, "pins", name], "option", name, d.options);
}

function checkRisksAndShortcuts(d: DefinitionFile, need: Need): void {
  for (const [name, { role }] of Object.entries(d.shortcuts ?? {}))
    need(["shortcuts", name, "role"], "role", role, d.roles);
  const known = { ...d.rules, ...d.requirements, ...d.checks };
  for (const [name, risk] of Object.entries(d.risks ?? {})) {
    for (const key of ["skipping", "before"] as const) selector(d, need, ["risks", name, key], risk[key] ?? "all");
    need(["risks", name, "unfinished"], "action", risk.unfinished, d.actions);
    for (const [i, rule] of risk.accepting.entries())
      need(["risks", name, "accepting", i], "rule, requirement or check", rule, known);
  }
}

function ofProxy(d: DefinitionFile, need: Need): void {
  if (!d.proxy) return;
  for (const key of ["drainWithin", "pauseLimit"] as const) time(d, need, ["proxy", key], d.proxy[key]);
  const known: Readonly<Record<string, readonly string[]>> = PROXY_ACTIONS;
  for (const [name, { parameters }] of Object.entries(d.actions)) {
    need(["actions", name], "action of a proxy", name, known);
    const given = Object.fromEntries((Object.hasOwn(known, name) ? (known[name] ?? []) : []).map((one) => [one, true]));
    for (const key of Object.keys(parameters)) need(["actions", name, "parameters", key], "parameter", key, given);
  }
  if (d.actions.drain) need(["actions", "drain"], "action", "undrain", d.actions);
  if (d.actions.pause) need(["actions", "pause"], "action", "resume", d.actions);
  if (d.actions.pause) need(["proxy"], "key", "pauseLimit", d.proxy);
}

function ofPhase(d: DefinitionFile, need: Need, at: Path, phase: PhaseDefinition): void {
  selector(d, need, [...at, "on"], phase.on);
  flags(d, need, at, phase);
  if (!isCheckAction(phase.do)) need([...at, "do"], "action", phase.do, d.actions);
  for (const hook of ["before", "after"] as const) need([...at, hook], "action", phase[hook], d.actions);
  for (const key of ["until", "firstWith"] as const) need([...at, key], "condition", phase[key], d.conditions);
  need([...at, "owing"], "debt (`owes.what` of an action)", phase.owing, debtsOf(d));
  need([...at, "remembers"], "binding", phase.remembers, d.bindings);
  for (const kind of ["enough", "requires", "meanwhile"] as const)
    for (const [i, name] of phase[kind].entries()) need([...at, kind, i], "requirement", name, d.requirements);
  time(d, need, [...at, "within"], phase.within);
  const stagger = /\{(.*)\}$/.exec(phase.mode)?.[1];
  need([...at, "mode"], "duration option", stagger, optionsOf(d, "duration"));
  need([...at, "apart"], "flag option", phase.apart, optionsOf(d, "flag"));
  if (!phase.held) return;
  const held = [...at, "held"];
  rolesIn(d, need, [...held, "ask"], phase.held.ask);
  need([...held, "unless"], "condition", phase.held.unless, d.conditions);
  need([...held, "option"], "choice option", phase.held.option, optionsOf(d, "choice"));
  time(d, need, [...held, "asksBefore"], phase.held.asksBefore);
  for (const [choice, actions] of Object.entries(phase.held.remedies))
    for (const [i, action] of actions.entries()) need([...held, "remedies", choice, i], "action", action, d.actions);
}

function selector(d: DefinitionFile, need: Need, at: Path, on: SelectorDefinition): void {
  if (on === "all") return;
  rolesIn(d, need, [...at, "roles"], on.roles);
  rolesIn(d, need, [...at, "except"], on.except);
  need([...at, "is"], "binding", on.is, d.bindings);
  need([...at, "isNot"], "binding", on.isNot, d.bindings);
}

function rolesIn(d: DefinitionFile, need: Need, at: Path, names: readonly string[] | undefined): void {
  for (const [i, role] of (names ?? []).entries()) need([...at, i], "role", role, d.roles);
}

function flags(
  d: DefinitionFile,
  need: Need,
  at: Path,
  on: { when?: string | undefined; unless?: string | undefined },
) {
  for (const key of ["when", "unless"] as const) need([...at, key], "flag option", on[key], optionsOf(d, "flag"));
}

function time(d: DefinitionFile, need: Need, at: Path, value: number | string | undefined): void {
  if (typeof value === "string") need(at, "duration option", optionOf(value), optionsOf(d, "duration"));
}

const debtsOf = (d: DefinitionFile) =>
  Object.fromEntries(Object.values(d.actions).flatMap(({ owes }) => (owes ? [[owes.what, true]] : [])));

const optionsOf = (d: DefinitionFile, type: string) =>
  Object.fromEntries(Object.entries(d.options).filter(([, option]) => option.type === type));
