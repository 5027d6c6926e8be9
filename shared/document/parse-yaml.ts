/** Parses YAML (or JSON) from outside, in time and memory proportional to its length, and resolves aliases and merge keys. Pure. */
import { type DocumentLimits, LIMITS } from "../limits.ts";
import { composeYaml, type YamlError, type YamlNode } from "./compose-yaml.ts";
import { shorten } from "./nearest.ts";

export interface ParsedYaml {
  /** To be converted to data only if all errors are duplicate keys. */
  readonly root: YamlNode;
  readonly errors: readonly YamlError[];
}

/** `failsafe`: every scalar stays text as written. */
export function parseYaml(text: string, max: DocumentLimits, schema: "core" | "failsafe" = "core"): ParsedYaml {
  const { documents, errors } = composeYaml(text, max, schema, max.batch);
  const [first = { kind: "scalar", at: 0, value: null, source: "" }, second] = documents;
  if (second) errors.push({ at: second.at, code: "MULTIPLE_DOCS", message: "the file contains several documents" });
  const root = resolveReferences(first, max, errors);
  const excess = max.resolved && findExcess(root, max.resolved);
  return { root, errors: excess ? [...errors, excess] : errors };
}

function findExcess(root: YamlNode, max: NonNullable<DocumentLimits["resolved"]>): YamlError | null {
  let [values, characters] = [1, 0];
  const refuse = ({ at }: YamlNode, message: string): YamlError => ({ at, code: "RESOURCE_EXHAUSTION", message });
  const ahead = [root];
  for (let node = ahead.pop(); node; node = ahead.pop()) {
    if ("source" in node) characters += node.source.length;
    else {
      const entries = node.items.length / (node.kind === "map" ? 2 : 1);
      if (entries > max.entries) return refuse(node, `a ${node.kind} has more than ${max.entries} entries`);
      values += entries;
      ahead.push(...node.items);
    }
    if (values > max.values) return refuse(root, `it has more than ${max.values} values`);
    if (characters > max.characters) return refuse(root, "its aliases repeat too much");
  }
  return null;
}

/** None unless it is a map. A key is a name: the node 007 is not the node 7. */
export function* listEntries(node: YamlNode): Generator<[name: string, value: YamlNode, key: YamlNode], void> {
  for (let i = 0; node.kind === "map" && i < node.items.length; i += 2) {
    const [key, value] = [node.items[i], node.items[i + 1]];
    if (key?.kind === "scalar" && value)
      yield [typeof key.value === "boolean" ? String(key.value) : key.source, value, key];
  }
}

/** `asWritten`: a number or boolean that would print differently, such as 007 or 1.10, stays text. */
export function toData(node: YamlNode, asWritten = false): unknown {
  if ("source" in node)
    return asWritten && node.value !== null && String(node.value) !== node.source ? node.source : node.value;
  if (node.kind === "list") return node.items.map((item) => toData(item, asWritten));
  return Object.fromEntries(listEntries(node).map(([name, value]) => [name, toData(value, asWritten)]));
}

/** A text that an alias repeats counts as one value for so many characters. */
const CHARACTERS_PER_VALUE = 128;

/** Replaces aliases and merge keys in place, and checks keys. The limits hold for the expanded document too. */
function resolveReferences(root: YamlNode, max: DocumentLimits, errors: YamlError[]): YamlNode {
  const anchors = new Map<string, YamlNode>();
  const fail = ({ at }: YamlNode, code: string, message: string): void => {
    // A hundred duplicate keys must not hide an error that makes the document unreadable.
    if (errors.length < LIMITS.problems * (code === "DUPLICATE_KEY" ? 1 : 2)) errors.push({ at, code, message });
  };
  let budget = max.tokens;
  const charge = (node: YamlNode, depth: number): boolean => {
    budget -=
      depth > LIMITS.nesting ? Infinity : 1 + ("source" in node ? node.source.length / CHARACTERS_PER_VALUE : 0);
    return budget >= 0 && ("source" in node || node.items.every((item) => charge(item, depth + 1)));
  };
  const open = new Set<YamlNode>();
  const resolve = (node: YamlNode): YamlNode => {
    if (node.kind === "alias") {
      const target = anchors.get(node.source);
      if (!target || open.has(target))
        fail(node, "BAD_ALIAS", `the alias *${shorten(node.source)} has no complete anchor above it`);
      else if (budget < 0) return node;
      else if (charge(target, open.size)) return target;
      else fail(node, "ALIASES", "its aliases repeat too much");
      return node;
    }
    if (node.anchor) anchors.set(node.anchor, node);
    if ("source" in node) return node;
    open.add(node);
    for (const [i, item] of node.items.entries()) {
      if (node.kind === "map" && i % 2 === 0 && item.kind !== "scalar")
        fail(item, "NON_STRING_KEY", "a key is a list, a map or an alias");
      node.items[i] = resolve(item);
    }
    open.delete(node);
    if (node.kind === "list") return node;
    const names = new Set<string>();
    for (const [name, , key] of listEntries(node)) {
      if (names.has(name)) fail(key, "DUPLICATE_KEY", `duplicate key: ${shorten(name)}`);
      names.add(name);
    }
    if (names.has("<<")) node.items = [...mergeEntries(node, names)];
    return node;
  };
  return resolve(root);
}

/** The map's own keys win, then those of the map that is merged first. */
function* mergeEntries(map: YamlNode, names: Set<string>): Generator<YamlNode, void> {
  for (const [name, value, key] of listEntries(map)) {
    const merged = value.kind === "list" ? value.items : [value];
    if (name !== "<<" || merged.some(({ kind }) => kind !== "map")) yield* [key, value];
    else
      for (const [inner, innerValue, innerKey] of merged.values().flatMap(listEntries)) {
        if (!names.has(inner)) yield* [innerKey, innerValue];
        names.add(inner);
      }
  }
}
