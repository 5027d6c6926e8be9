/** Reads a document as its schema expects it. What the schema accepts as it stands keeps its meaning. Pure. */
import { z } from "zod";
import { LIMITS } from "../limits.ts";
import type { YamlNode } from "./compose-yaml.ts";
import { listEntries, toData } from "./parse-yaml.ts";
import { isSingleWord, readFlag, readName, readNumeric } from "./spellings.ts";

type Schema = z.core.$ZodType;

const phraseSchemas = new WeakSet<Schema>();

/** An item that may have spaces and still stand for a list of one, because two items in one text would be refused later. */
export function allowPhrases<Item extends Schema>(schema: Item): Item {
  phraseSchemas.add(schema);
  return schema;
}

/** From so many entries on each is validated alone, and reading ends after enough errors: a million of them would fill the memory. */
const MANY_ENTRIES = 20_000;

/**
 * The data to validate. Where text is expected, a number stays as written: the id 91E7012345 is not Infinity. `forgiving`: also reads
 * the spellings in spellings.ts, and sections without entries.
 */
export function fitSchema(root: YamlNode, rootSchema: Schema, forgiving: boolean): unknown {
  let entries = 0;
  let invalid = 0;

  function fitNode(node: YamlNode, schema: Schema): unknown {
    const def = unwrap(schema);
    if (isUnion(def)) return fitUnion(node, def.options);
    if (def.type === "unknown") return toData(node, forgiving);
    if ("source" in node) return fitScalar(node, def);
    const going = (): boolean => invalid <= LIMITS.problems;
    if (node.kind === "list")
      return isArray(def)
        ? node.items.flatMap((item) => (going() ? [fitEntry(item, def.element)] : []))
        : readMisfit(node, def);
    if (isRecord(def))
      return Object.fromEntries(
        listEntries(node)
          .filter(going)
          .map(([name, value]) => [name, fitEntry(value, def.valueType)]),
      );
    if (!isObject(def)) return readMisfit(node, def);
    const fields = listEntries(node).flatMap(([name, value]) => {
      // Such a key only contains an anchor, as in Compose files.
      if (forgiving && node === root && name.startsWith("x-")) return [];
      const field = Object.hasOwn(def.shape, name) ? def.shape[name] : (def.catchall ?? z.unknown());
      return !field || (forgiving && isEmptySection(value, field)) ? [] : [[name, fitNode(value, field)]];
    });
    return Object.fromEntries(fields);
  }

  function fitEntry(node: YamlNode, schema: Schema): unknown {
    const data = fitNode(node, schema);
    entries += 1;
    if (entries > MANY_ENTRIES && !accepts(schema, data)) invalid += 1;
    return data;
  }

  function fitUnion(node: YamlNode, options: readonly Schema[]): unknown {
    const data = toData(node);
    if (options.some((option) => accepts(option, data))) return data;
    // Each option begins its own count, so that nothing valid is ever cut short.
    const fitted = options.map((option) => ({ option, value: fitSchema(node, option, forgiving) }));
    const valid = data === null ? undefined : fitted.find(({ option, value }) => accepts(option, value));
    const list = "source" in node ? fitted.find(({ value }) => Array.isArray(value)) : undefined;
    return (valid ?? list)?.value ?? data;
  }

  function fitScalar(node: Extract<YamlNode, { source: string }>, def: Def): unknown {
    const { value, source } = node;
    if (def.type === "string" && typeof value === "number") return source;
    if (!forgiving) return value;
    if (value === null) return isRecord(def) || (node === root && accepts(rootSchema, {})) ? {} : null;
    if (def.type === "string") return source;
    if (def.type === "number") return readNumeric(value);
    if (def.type === "boolean") return readFlag(value);
    if (!isArray(def)) return readChoice(value, source, def);
    const item = fitNode(node, def.element);
    const isChoice = isEnum(unwrap(def.element)) && accepts(def.element, item);
    const isOne = isSingleWord(source) || isChoice || phraseSchemas.has(def.element);
    return isOne && typeof readFlag(value) !== "boolean" ? [item] : value;
  }

  return fitNode(root, rootSchema);
}

function readChoice(value: unknown, source: string, def: Def): unknown {
  const allowed: unknown[] = isEnum(def) ? Object.values(def.entries) : isLiteral(def) ? def.values : [];
  const readings = [value, readName(source, allowed.map(String)), readFlag(value), readNumeric(value)];
  return readings.find((reading) => allowed.includes(reading)) ?? value;
}

/** Of a collection where none of its kind can be valid, the error needs only the kind. */
function readMisfit(node: YamlNode, { type }: Def): unknown {
  if (!["string", "number", "literal", "object", "record", "never"].includes(type)) return toData(node);
  return node.kind === "list" ? [] : {};
}

/** A key whose entries are all commented out. Not where "none" and "the default" differ, nor for a single value that is missing. */
function isEmptySection(node: YamlNode, schema: Schema): boolean {
  if (node.kind !== "scalar" || node.value !== null) return false;
  const { success, data } = z.safeParse(schema, undefined);
  return success && (knownKeys(schema, []).length > 0 || data === "" || (Array.isArray(data) && data.length === 0));
}

const accepts = (schema: Schema, data: unknown): boolean => z.safeParse(schema, data).success;

function unwrap({ _zod: { def } }: Schema): Def {
  if (isLazy(def)) return unwrap(def.getter());
  return isWrapper(def) ? unwrap(def.innerType) : isPipe(def) ? unwrap(def.in) : def;
}

/** What a schema allows at a place of a document: several forms where it has a union. */
function listForms(schema: Schema, path: readonly PropertyKey[]): Def[] {
  const def = unwrap(schema);
  if (isUnion(def)) return def.options.flatMap((option) => listForms(option, path));
  const [key, ...rest] = path;
  if (key === undefined) return [def];
  if (isObject(def)) {
    const inner = Object.hasOwn(def.shape, key) && def.shape[String(key)];
    return inner ? listForms(inner, rest) : [];
  }
  if (isRecord(def)) return listForms(def.valueType, rest);
  return isArray(def) ? listForms(def.element, rest) : [];
}

/** The keys that a schema allows at a place of a document. Empty if it names none there. */
export const knownKeys = (schema: Schema, path: readonly PropertyKey[]): string[] =>
  listForms(schema, path).flatMap((def) => (isObject(def) ? Object.keys(def.shape) : []));

/** An example of the map at a place of a document, with its required keys or else its first. Null if no map belongs there. */
export function sketchMap(schema: Schema, path: readonly PropertyKey[]): string | null {
  const def = listForms(schema, path).find((one) => isRecord(one) || isObject(one));
  if (!def) return null;
  const sketchValue = (value: Schema): string => (isArray(unwrap(value)) ? "[...]" : "...");
  if (isRecord(def)) return `{ NAME: ${sketchMap(def.valueType, []) ?? sketchValue(def.valueType)} }`;
  const fields = Object.entries(def.shape);
  const required = fields.filter(([, field]) => !accepts(field, undefined));
  const shown = required.length > 0 ? required : fields.slice(0, 1);
  return `{ ${shown.map(([key, field]) => `${key}: ${sketchValue(field)}`).join(", ")} }`;
}

type Def = z.core.$ZodTypeDef;
const isWrapper = (def: Def): def is z.core.$ZodDefaultDef => "innerType" in def;
const isLazy = (def: Def): def is z.core.$ZodLazyDef => def.type === "lazy";
const isPipe = (def: Def): def is z.core.$ZodPipeDef => def.type === "pipe";
const isUnion = (def: Def): def is z.core.$ZodUnionDef => def.type === "union";
const isObject = (def: Def): def is z.core.$ZodObjectDef => def.type === "object";
const isRecord = (def: Def): def is z.core.$ZodRecordDef => def.type === "record";
const isArray = (def: Def): def is z.core.$ZodArrayDef => def.type === "array";
const isEnum = (def: Def): def is z.core.$ZodEnumDef => def.type === "enum";
const isLiteral = (def: Def): def is z.core.$ZodLiteralDef<z.core.util.Literal> => def.type === "literal";
