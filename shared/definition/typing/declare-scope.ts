/** Declares the type of everything that an expression can read at its place in a definition. Pure. */

import { z } from "zod";
import { texts, usualWords } from "../../results/result.ts";
import { FAILURE_CODES } from "../../state/failure-code.ts";
import { foundServerSchema } from "../../state/found-server.ts";
import { VERBS } from "../../verbs.ts";
import { variableOf } from "../conditions/probe-variable.ts";
import { type Place, READABLE } from "../conditions/scope.ts";
import type { DefinitionFile, OptionDefinition } from "../schema.ts";
import { findResult } from "./probe-results.ts";
import { type Shape, toShape } from "./shape.ts";

type Readable = (typeof READABLE)[Place];

/** `row`: the type of the rows of the listing that is meant there. */
export function declareScope(definition: DefinitionFile, place: Place, row: Shape): Map<string, Shape> {
  const probes = Object.fromEntries(
    Object.entries(definition.probes).map(([name, probe]) => [variableOf(name), findResult(probe)]),
  );
  const byProbe = (value: z.ZodType): z.ZodType => byName(Object.keys(probes), value);
  const options = Object.entries(definition.options).map(([name, one]) => [name, declareOption(one, definition)]);
  const declared = declareNode(definition, READABLE.listing.nodeFields);
  const own = {
    declared: z.array(declared),
    option: z.object(Object.fromEntries(options)),
    baseline: byName(listBaselines(definition), z.unknown()),
    mark: byName(
      [
        ...Object.values(definition.actions).flatMap(({ marks }) => Object.keys(marks)),
        ...Object.values(definition.conditions).flatMap(({ keeps = {} }) => Object.keys(keeps)),
      ],
      z.unknown(),
    ),
    row: z.unknown(),
  };
  const otherNode = z.object({ ...probes, ...own, node: declareNode(definition, READABLE.node.nodeFields) });
  const all: Record<Readable["names"][number], z.ZodType> = {
    ...own,
    node: declareNode(definition, READABLE[place].nodeFields),
    bearer: otherNode,
    self: otherNode,
    peers: z.array(otherNode),
    found: byName(Object.keys(definition.servers ?? {}), foundServerSchema),
    failed: byProbe(z.string()),
    failureCode: byProbe(z.enum([...FAILURE_CODES, ""])),
  };
  // A named value may be meant for a discovery.
  const names = [...READABLE[place].names, ...(place === "value" ? READABLE.discovery.names : [])];
  return new Map([
    ...names.map((name) => [name, name === "row" ? row : toShape(all[name])] as const),
    ...Object.entries(probes).map(([name, result]) => [name, toShape(result)] as const),
  ]);
}

const byName = (names: readonly string[], value: z.ZodType): z.ZodType => z.record(z.enum(names), value);

const listBaselines = ({ baseline, conditions }: DefinitionFile): string[] => [
  ...Object.keys(baseline),
  ...Object.values(conditions).flatMap(({ keeps }) => Object.keys(keeps ?? {})),
];

function declareOption(option: OptionDefinition, { roles }: DefinitionFile): z.ZodType {
  switch (option.type) {
    case "choice":
      return z.enum(option.of);
    case "flag":
      return z.boolean();
    case "port":
    case "number":
      return z.number();
    case "names":
      return texts;
    case "names-by-role":
      return byName(Object.keys(roles), texts);
    default:
      return z.string();
  }
}

function declareNode(definition: DefinitionFile, fields: Readable["nodeFields"]): z.ZodType {
  const { roles, bindings, probes, actions, procedures } = definition;
  const listOf = (named: object): z.ZodType => z.array(z.enum(Object.keys(named)));
  const declared = {
    name: z.string(),
    host: z.string(),
    roles: listOf(roles),
    id: z.string().nullable(),
    port: z.number().nullable(),
    member: z.string().nullable(),
  };
  const all: Record<Readable["nodeFields"][number], z.ZodType> = {
    ...declared,
    mayBear: listOf(bindings),
    startsAs: listOf(bindings),
    without: texts,
    down: texts,
    retired: texts,
    owed: z.array(z.enum(Object.values(actions).flatMap(({ owes }) => owes?.what ?? []))),
    failed: byName(Object.keys(probes).map(variableOf), z.string()),
    unread: listOf(probes),
    each: z.unknown(),
    stoppedAt: z.array(z.number()),
    missedBootstrap: z.boolean(),
    bootstrappedAt: z.array(z.number()),
    verb: usualWords(...Object.keys(VERBS), ...Object.keys(procedures)),
    neighbours: z.array(z.object(declared)),
    roleCounts: byName(Object.keys(roles), z.number()),
  };
  return z.object(Object.fromEntries(fields.map((field) => [field, all[field]])));
}
