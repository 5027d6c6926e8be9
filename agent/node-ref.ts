/**
 * A node as a controller names it in a request, decoded and validated: all the agent needs to probe it or run commands on it.
 */
import { z } from "zod";
import { parseJson } from "../shared/document/parse-json.ts";
import { MusterError } from "../shared/errors.ts";
import { LIMITS } from "../shared/limits.ts";
import type { Node as WireNode } from "../shared/wire/generated/muster/agent/v1/Node.ts";

export interface NodeRef {
  readonly cluster: string;
  readonly node: string;
  readonly product: string;
  readonly roles: readonly string[];
  /** Digest of the definition that the controller plans with. */
  readonly digest: string;
  /** Options as the controller sent them; `resolveOptions` checks them against the agent's own definition. */
  readonly options: Readonly<Record<string, unknown>>;
  readonly keys: NodeKeys;
}
interface NodeKeys {
  readonly id: string | null;
  readonly port: number | null;
  readonly member: string | null;
}

/** Names become parts of file names, unit names and subjects. */
const NAME = /^[A-Za-z0-9]([A-Za-z0-9._-]{0,98}[A-Za-z0-9])?$/;
const optionsSchema = z.record(z.string(), z.unknown());
/** A key becomes an argv element, so it has no control characters and cannot look like an option. */
const keysSchema = z.strictObject({
  id: z
    .string()
    .regex(/^[A-Za-z0-9][A-Za-z0-9-]{0,63}$/)
    .nullish(),
  port: z.int().min(1).max(65535).nullish(),
  member: z
    .string()
    .regex(/^[^-\p{Cc}][^\p{Cc}]{0,252}$/u)
    .nullish(),
});

/** Throws MusterError("bad-parameter"). */
export function decodeNode(wire: WireNode | null): NodeRef {
  if (!wire) throw new MusterError("bad-parameter", "the request has no node");
  const name = (what: "cluster" | "node" | "product") => {
    if (!NAME.test(wire[what])) throw new MusterError("bad-parameter", `${what} is ${JSON.stringify(wire[what])}`);
    return wire[what];
  };
  if (wire.roles.length > LIMITS.names || ![...wire.roles, wire.digest || "none"].every((word) => NAME.test(word)))
    throw new MusterError("bad-parameter", `the node's roles or its digest are malformed`);
  const keys = parse("keys", keysSchema, wire.keysJson);
  return {
    cluster: name("cluster"),
    node: name("node"),
    product: name("product"),
    roles: wire.roles,
    digest: wire.digest,
    options: parse("options", optionsSchema, wire.optionsJson),
    keys: { id: keys.id ?? null, port: keys.port ?? null, member: keys.member ?? null },
  };
}

function parse<T>(what: string, schema: z.ZodType<T>, json: string): T {
  if (json.length > LIMITS.optionsCharacters)
    throw new MusterError("bad-parameter", `the node's ${what} are longer than ${LIMITS.optionsCharacters} characters`);
  const key = `${what} ${json}`;
  try {
    const value = (read.get(key) as T | undefined) ?? schema.parse(parseJson(json || "{}"));
    if (read.size >= MAX_READ) read.clear();
    read.set(key, value);
    return value;
  } catch (error) {
    throw new MusterError("bad-parameter", `the node's ${what} are malformed: ${json.slice(0, 200)}`, { cause: error });
  }
}

/** Every probe request carries its nodes in full, and they hardly ever change. */
const read = new Map<string, unknown>();
/** More nodes than a host has. */
const MAX_READ = 64;
