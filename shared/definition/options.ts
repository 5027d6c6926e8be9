/**
 * Validates a cluster's options against its product's definition and fills in defaults (pure). Doing it twice yields the same values, so
 * the controller fills in defaults and every agent validates them again.
 */
import type { OptionValue } from "../cluster/cluster.ts";
import { oneOf, shorten } from "../document/nearest.ts";
import { readFlag, readName, readNumeric } from "../document/spellings.ts";
import { DURATION_FIX, readDuration } from "../duration-text.ts";
import { LIMITS } from "../limits.ts";
import type { Definition, OptionDefinition } from "./schema.ts";

export type OptionValues = Readonly<Record<string, OptionValue>>;
/** One invalid option. The caller adds file and line if there is a file. */
export interface OptionProblem {
  readonly option: string;
  readonly message: string;
  readonly fix: string;
}
export type ResolvedOptions =
  | { readonly ok: true; readonly values: OptionValues }
  | { readonly ok: false; readonly problems: readonly OptionProblem[] };

/** Every declared option with the given value or its default; or all problems at once. */
export function resolveOptions(
  definition: Pick<Definition, "product" | "options">,
  given: Readonly<Record<string, unknown>>,
): ResolvedOptions {
  const declared = Object.entries(definition.options);
  const unknown = Object.keys(given).filter((option) => !Object.hasOwn(definition.options, option));
  const problems: OptionProblem[] = unknown.slice(0, LIMITS.problems).map((option) => ({
    option,
    message: `${definition.product} declares no option "${option}"`,
    fix: oneOf(
      option,
      declared.map(([name]) => name),
    ),
  }));
  const values: Record<string, OptionValue> = {};
  for (const [option, declaration] of declared) {
    const value = Object.hasOwn(given, option) ? given[option] : declaration.default;
    const fix = value === "" && mayBeUnset(declaration) ? null : whatIsWrong(declaration, value);
    if (fix) problems.push({ option, message: `option ${option} is ${show(value)}`, fix });
    else values[option] = value as OptionValue;
  }
  return problems.length > 0 ? { ok: false, problems } : { ok: true, values };
}

/** Options as a person wrote them, in the form that their types have. What is valid, unknown or ambiguous stays as it is. */
export function readOptionValues(
  { options, roles = {} }: Pick<Definition, "options"> & Partial<Pick<Definition, "roles">>,
  given: Readonly<Record<string, unknown>>,
): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(given).map(([name, value]) => {
      const declaration = Object.hasOwn(options, name) ? options[name] : undefined;
      return [name, declaration ? readOptionValue(declaration, value, Object.keys(roles)) : value];
    }),
  );
}

function readOptionValue(declaration: OptionDefinition, value: unknown, roles: readonly string[]): unknown {
  const text = toText(value);
  switch (declaration.type) {
    case "port":
    case "number":
      return readNumeric(value);
    case "flag":
      return readFlag(value);
    case "duration":
      return typeof value === "string" ? (readDuration(value)?.notation ?? value) : value;
    case "choice":
      return typeof text === "string" ? readName(text, declaration.of) : value;
    case "names":
      return readNames(value);
    case "names-by-role":
      if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
      return Object.fromEntries(
        Object.entries(value).map(([typed, names]) => {
          const role = readName(typed, roles);
          return [Object.hasOwn(value, role) ? typed : role, readNames(names)];
        }),
      );
    default:
      // `user: false` hardly names a user.
      return typeof value === "number" ? text : value;
  }
}

const toText = (value: unknown): unknown =>
  typeof value === "number" || typeof value === "boolean" ? String(value) : value;

/** `none`, `all` and `no` could be a name, or say how many. */
function readNames(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(toText);
  const text = toText(value);
  return isText(text, NAME) && readFlag(text) === text && !/^(?:none|all)$/i.test(text) ? [text] : value;
}

const mayBeUnset = (option: OptionDefinition): boolean =>
  option.default === "" && (option.type === "path" || option.type === "text");

/** Absolute, without `..`, because definitions append file names to it. */
const PATH = /^\/[A-Za-z0-9._/-]+$/;
const USER = /^[A-Za-z_][A-Za-z0-9_.@-]*$/;
const ADDRESS = /^[A-Za-z0-9:][A-Za-z0-9.:-]{0,252}$/;
/** A name in a list, such as a service or database. Printable, and never an option of a command. */
const NAME = /^[A-Za-z0-9_][A-Za-z0-9._:@/-]*$/;

/** What to write instead; null if the value is valid. */
function whatIsWrong(declaration: OptionDefinition, value: unknown): string | null {
  switch (declaration.type) {
    case "path":
      return isText(value, PATH) && !value.split("/").includes("..") ? null : "write an absolute path without `..`";
    case "user":
      return unlessText(value, USER, "write a user name: letters, digits, `_`, `-`, `.` and `@`");
    case "port":
      return Number.isInteger(value) && Number(value) >= 1 && Number(value) <= 65535
        ? null
        : "write a port, 1 to 65535";
    case "address":
      return unlessText(value, ADDRESS, "write an IP address or a host name");
    case "number":
      return typeof value === "number" && Number.isFinite(value) && value >= declaration.min
        ? null
        : `write a number of at least ${declaration.min}`;
    case "flag":
      return typeof value === "boolean" ? null : "write true or false";
    case "duration":
      return isDuration(value) ? null : DURATION_FIX;
    case "text":
      return isText(value, whole(declaration.pattern)) ? null : `write a string that matches ${declaration.pattern}`;
    case "choice":
      return typeof value === "string" && declaration.of.includes(value)
        ? null
        : `write one of: ${declaration.of.join(", ")}`;
    case "names":
      return isNames(value) ? null : "write a list of names";
    case "names-by-role":
      return isNamesByRole(value) ? null : "write a list of names for each role";
  }
}

/** The pattern must match the whole text. */
export const whole = (pattern: string): RegExp => new RegExp(`^(?:${pattern})$`, "u");

const isText = (value: unknown, pattern: RegExp): value is string => typeof value === "string" && pattern.test(value);
const unlessText = (value: unknown, pattern: RegExp, fix: string): string | null =>
  isText(value, pattern) ? null : fix;
const isDuration = (value: unknown): boolean => typeof value === "string" && readDuration(value)?.notation === value;
const isNames = (value: unknown) => Array.isArray(value) && value.every((name) => isText(name, NAME));
const isNamesByRole = (value: unknown) =>
  typeof value === "object" && value !== null && !Array.isArray(value) && Object.values(value).every(isNames);
const show = (value: unknown) => shorten(JSON.stringify(value) ?? String(value));

/** Whether its value may differ from node to node: agents find it, or `muster discover` does. */
export function isNodeOption(
  { options, servers = {}, discovery }: Pick<Definition, "options" | "servers" | "discovery">,
  name: string,
): boolean {
  const option = Object.hasOwn(options, name) ? options[name] : undefined;
  if (!option || ["flag", "duration", "number"].includes(option.type)) return false;
  const isFound = option.found !== undefined || option.type === "address";
  return (
    isFound ||
    option.perNode === true ||
    Object.values(servers).some(({ unit }) => unit === name) ||
    name in { ...discovery?.options, ...discovery?.lends }
  );
}
