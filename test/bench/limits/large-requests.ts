/** Derives the largest requests of a call or route from its schema: a valid one, with one field at its limit, and ten times that. */
import protobuf from "protobufjs";
import { z } from "zod";
import { LIMITS } from "../../../shared/limits.ts";
import { findFieldLimits } from "../../../shared/wire/request-limits.ts";

export type Fields = Readonly<Record<string, unknown>>;

/** A text, list or map of a request. */
export interface Slot {
  readonly path: readonly string[];
  readonly kind: "text" | "list" | "map" | "count";
  readonly entries: number;
  readonly characters: number;
}

export interface LargeRequest {
  readonly title: string;
  /** Within the limits of the schema. Its handler may still refuse it. */
  readonly fits: boolean;
  build(): Fields;
}

/** `waitSeconds` and the like make a call slow, and not large. */
const COUNTS: readonly string[] = ["limit", "count", "parallel"];

export function listMessageSlots(type: protobuf.Type, above: readonly string[] = []): Slot[] {
  return type.fieldsArray.flatMap((field): Slot[] => {
    const slot = { path: [...above, field.name], ...findFieldLimits(field) };
    if (field.map || field.repeated) return [{ ...slot, kind: field.map ? "map" : "list" }];
    if (field.resolvedType instanceof protobuf.Type) return listMessageSlots(field.resolvedType, slot.path);
    if (COUNTS.includes(field.name)) return [{ ...slot, kind: "count", entries: 2 ** 32 - 1 }];
    return field.type === "string" ? [{ ...slot, kind: "text" }] : [];
  });
}

/** `unstated`: the length of a text whose schema leaves its limit to the call. */
export function listSchemaSlots(schema: z.ZodObject, unstated: number): Slot[] {
  const visit = (part: z.core.JSONSchema.BaseSchema, path: readonly string[]): Slot[] => {
    const { maxLength = unstated } = (part.items ?? part) as z.core.JSONSchema.BaseSchema;
    const slot = { path, entries: part.maxItems ?? LIMITS.names, characters: maxLength };
    if (part.properties)
      return Object.entries(part.properties).flatMap(([key, inner]) => visit(inner as typeof part, [...path, key]));
    if (part.type === "array") return [{ ...slot, kind: "list" }];
    if (part.type === "object") return [{ ...slot, kind: "map", characters: 100 }];
    if (COUNTS.includes(path.at(-1) ?? "")) return [{ ...slot, kind: "count", entries: part.maximum ?? 1 }];
    return part.type === "string" && !part.enum ? [{ ...slot, kind: "text" }] : [];
  };
  return visit(z.toJSONSchema(schema, { io: "input" }), []);
}

export const listNames = (count: number, characters = 0): string[] =>
  Array.from({ length: count }, (_, i) => `n${i}`.padEnd(characters, "x"));

const mapNames = (names: readonly string[]): Fields => Object.fromEntries(names.map((name) => [name, name]));

/** Leaves room for the other fields. */
const LIST_BYTES = LIMITS.requestBytes - 256 * 1024;

/** `known`: by the name of a list, entries that its handler accepts. */
export function listLargeRequests(valid: Fields, slots: readonly Slot[], known: Known): LargeRequest[] {
  return slots.flatMap((slot) =>
    listValues(slot, known).map(([title, fits, build]) => ({
      title: `${slot.path.join(".")}: ${title}`,
      fits,
      build: () => withValue(valid, slot.path, build()),
    })),
  );
}

type Known = Readonly<Record<string, readonly string[]>>;
export type LargeValue = readonly [title: string, fits: boolean, build: () => unknown];

function listValues({ path, kind, entries, characters }: Slot, known: Known): LargeValue[] {
  if (kind === "count") return [["highest", true, () => entries]];
  if (kind === "text")
    return [
      ["longest", true, () => "x".repeat(characters)],
      ["ten times as long", false, () => "x".repeat(10 * characters)],
    ];
  const wrap = kind === "map" ? mapNames : (names: readonly string[]) => names;
  const accepted = known[path.at(-1) ?? ""];
  const repeated = (): unknown => Array.from({ length: entries }, (_, i) => accepted?.[i % accepted.length]);
  return [
    ["most entries", true, () => wrap(listNames(entries, Math.min(characters, Math.floor(LIST_BYTES / entries))))],
    ["ten times as many", false, () => wrap(listNames(10 * entries))],
    ...(accepted ? [["most known entries", true, repeated] as const] : []),
  ];
}

export function withValue(fields: Fields, [key = "", ...rest]: readonly string[], value: unknown): Fields {
  return { ...fields, [key]: rest.length === 0 ? value : withValue((fields[key] ?? {}) as Fields, rest, value) };
}
