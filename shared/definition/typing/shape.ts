/** Reduces a schema to what matters for an expression. Whether a value may be null or missing is left to its evaluation. Pure. */
import { z } from "zod";

/** `isOpen`: other names occur too. */
export interface Names {
  readonly known: readonly string[];
  readonly isOpen: boolean;
}

export type Shape =
  | { readonly kind: "dyn" | "bool" | "double" }
  | { readonly kind: "string"; readonly names?: Names }
  | { readonly kind: "list"; readonly item: Shape }
  | { readonly kind: "map"; readonly item: Shape; readonly names?: Names }
  | { readonly kind: "object"; readonly fields: ReadonlyMap<string, Shape>; readonly names: Names };

export const DYNAMIC: Shape = { kind: "dyn" };

export function toShape(schema: z.core.$ZodType): Shape {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodExactOptional || schema instanceof z.ZodNullable)
    return toShape(schema.unwrap());
  if (schema instanceof z.ZodString) return { kind: "string" };
  if (schema instanceof z.ZodNumber) return { kind: "double" };
  if (schema instanceof z.ZodBoolean) return { kind: "bool" };
  if (schema instanceof z.ZodEnum)
    return { kind: "string", names: { known: schema.options.map(String), isOpen: false } };
  if (schema instanceof z.ZodArray) return { kind: "list", item: toShape(schema.element) };
  if (schema instanceof z.ZodUnion) return schema.options.map(toShape).reduce(mergeShapes);
  if (schema instanceof z.ZodRecord)
    return { ...toShape(schema.keyType), kind: "map", item: toShape(schema.valueType) };
  if (!(schema instanceof z.ZodObject)) return DYNAMIC;
  const fields = Object.entries(schema.shape).map(([name, field]) => [name, toShape(field)] as const);
  return toObject(new Map(fields), schema.def.catchall !== undefined);
}

const toObject = (fields: ReadonlyMap<string, Shape>, isOpen = false): Shape => ({
  kind: "object",
  fields,
  names: { known: [...fields.keys()], isOpen },
});

function mergeShapes(one: Shape, other: Shape): Shape {
  if (one.kind === "object" && other.kind === "object") return toObject(new Map([...one.fields, ...other.fields]));
  if (one.kind !== "string" || other.kind !== "string") return DYNAMIC;
  const known = [one, other].flatMap(({ names }) => names?.known ?? []);
  return { kind: "string", names: { known, isOpen: !one.names || !other.names } };
}
