/**
 * Resolves templates of a definition (pure). One template yields one argv element, whatever its values contain: there is no shell and
 * nothing is split.
 */
import { MusterError } from "../errors.ts";
import { type OptionValues, resolveOptions, whole } from "./options.ts";
import type { ActionDefinition, Definition } from "./schema.ts";

export { type OptionValues, resolveOptions };

/** Placeholder values, as they appear in argv. */
export type TemplateContext = Readonly<Record<string, string>>;

/** The node that a template is resolved for; null for keys that the cluster file leaves out. */
export interface TemplateNode {
  readonly node: string;
  readonly member: string | null;
  readonly id: string | null;
  readonly port: number | null;
}

export interface TemplateExtras {
  /** Parameters of the action, already validated by `checkParameters`. */
  readonly parameters?: Readonly<Record<string, string>>;
  /** In rehearsals: prefix for every option of type path, so that a definition runs unchanged against a simulated host. */
  readonly sysroot?: string;
  /** Address of the node's ports as seen from its own host; 127.0.0.1 if left out. */
  readonly address?: string;
}

/** Options, then the node's fields, then parameters: later ones win. Templates cannot use lists. */
export function templateContext(
  definition: Pick<Definition, "options">,
  values: OptionValues,
  node: TemplateNode,
  extras: TemplateExtras = {},
): TemplateContext {
  const context: Record<string, string> = {};
  for (const [option, value] of Object.entries(values)) {
    if (typeof value === "object") continue;
    const isPath = definition.options[option]?.type === "path" && value !== "";
    context[option] = isPath ? `${extras.sysroot ?? ""}${value}` : String(value);
    if (definition.options[option]?.type === "address") context[option] = extras.address ?? String(value);
  }
  context.node = node.node;
  if (definition.options.address?.type !== "address") context.address = extras.address ?? "127.0.0.1";
  if (node.member !== null) context.member = node.member;
  if (node.id !== null) context.id = node.id;
  if (node.port !== null) context.port = String(node.port);
  return { ...context, ...extras.parameters };
}

const PLACEHOLDER = /\{([A-Za-z][A-Za-z0-9_-]*)\}/g;

/**
 * `{literal_word}` stands for the text `{word}`. No option or parameter has an underscore, so older versions refuse it. Doubled braces or
 * a backslash would change what valid templates mean.
 */
const LITERAL = "literal_";

/** `{optional_name}` is `{name}`, in an argument that is left out while that option is not set. */
const OPTIONAL = /^optional_/;

/** A template that yields this very text. */
export const escapePlaceholders = (text: string): string => text.replaceAll(PLACEHOLDER, `{${LITERAL}$1}`);

/** The names that a template reads. */
export const placeholders = (template: string): string[] =>
  [...template.matchAll(PLACEHOLDER)].flatMap(([, name = ""]) =>
    name.startsWith(LITERAL) ? [] : name.replace(OPTIONAL, ""),
  );

/**
 * Replaces each `{name}` once: a value that looks like a placeholder stays as it is, and an IPv6 address in a URL gets its brackets. Throws
 * MusterError("bad-parameter") for an unknown name.
 */
export function resolveTemplate(template: string, context: TemplateContext): string {
  const text = template.replaceAll(PLACEHOLDER, (_, written: string, at: number) => {
    const name = written.replace(OPTIONAL, "");
    if (name.startsWith(LITERAL)) return `{${name.slice(LITERAL.length)}}`;
    const value = Object.hasOwn(context, name) ? context[name] : undefined;
    if (value === undefined)
      throw new MusterError("bad-parameter", `"${template}" reads {${name}}, which this node does not have`);
    return template.endsWith("//", at) && /^[\da-f]*(:[\da-f]*){2,7}$/.test(value) ? `[${value}]` : value;
  });
  if (text.includes("\0")) throw new MusterError("bad-parameter", `"${template}" would contain a zero byte`);
  return text;
}

/** Expands a command line. An argument is left out if it reads an optional value that is not set; the program never is. */
export function expandWords(words: readonly string[], expand: (template: string) => string): string[] {
  return words.flatMap((word, i) => (i > 0 && readsUnset(word, expand) ? [] : expand(word)));
}

/** The user of an action. Null stands for the agent's own: the action names none, or an optional value that is not set. */
export const expandUser = (user: string | undefined, expand: (template: string) => string): string | null =>
  user === undefined || readsUnset(user, expand) ? null : expand(user);

const readsUnset = (template: string, expand: (template: string) => string): boolean =>
  template.includes("{optional_") &&
  [...template.matchAll(PLACEHOLDER)].some(([written, name = ""]) => OPTIONAL.test(name) && expand(written) === "");

/** Expands each field. One that expands to "" is left out, as that is the value of an option that is not set. */
export function expandFields<K extends string>(
  fields: Readonly<Partial<Record<K, string | undefined>>> | undefined,
  expand: (template: string) => string,
): { [Key in K]?: string } & Record<string, string> {
  const expanded = Object.entries<string | undefined>(fields ?? {}).map(([key, text]) => [key, expand(text ?? "")]);
  return Object.fromEntries(expanded.filter(([, value]) => value !== ""));
}

/** The action's parameters; each must match its pattern completely. Throws MusterError("bad-parameter") with every problem. */
export function checkParameters(
  name: string,
  action: Pick<ActionDefinition, "parameters">,
  given: Readonly<Record<string, unknown>>,
): Readonly<Record<string, string>> {
  const problems: string[] = [];
  const values: Record<string, string> = {};
  for (const key of Object.keys(given))
    if (!Object.hasOwn(action.parameters, key)) problems.push(`${name} takes no parameter "${key}"`);
  for (const [key, { pattern }] of Object.entries(action.parameters)) {
    const value = Object.hasOwn(given, key) ? given[key] : undefined;
    if (value === undefined) problems.push(`${name} needs the parameter "${key}"`);
    else if (typeof value !== "string" || !whole(pattern).test(value))
      problems.push(`parameter ${key} is ${JSON.stringify(value)}, which does not match ${pattern} whole`);
    else values[key] = value;
  }
  if (problems.length > 0) throw new MusterError("bad-parameter", problems.join("; "));
  return values;
}
