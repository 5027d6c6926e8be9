/**
 * Turns YAML text into a small tree. The library's own trees take hundreds of bytes for each token, so the finished entries of a long
 * document are composed in batches while it is parsed. Pure.
 */
import { Composer, CST, isAlias, isMap, isPair, isScalar, Lexer, type ParsedNode, Parser } from "yaml";
import { type DocumentLimits, LIMITS } from "../limits.ts";

/** `at`: position in the text. The items of a map are its keys and values in turn. */
export type YamlNode = { readonly at: number; readonly anchor?: string | undefined } & (
  | { readonly kind: "scalar" | "alias"; readonly value: unknown; readonly source: string }
  | { readonly kind: "map" | "list"; items: YamlNode[] }
);

export interface YamlError {
  readonly at: number;
  readonly code: string;
  readonly message: string;
}

/** No definition or configuration is longer than one batch. */
const BATCH: DocumentLimits = LIMITS.document;

/** Without empty documents, as after a final `---`. Ends at a limit, which is then the only error. */
export function composeYaml(
  text: string,
  max: DocumentLimits,
  schema: "core" | "failsafe",
  batch: DocumentLimits = BATCH,
): { documents: YamlNode[]; errors: YamlError[] } {
  const builder = new TreeBuilder(schema, text.length > batch.bytes ? batch.bytes : null);
  const parser = new Parser();
  function* readTokens(): Generator<CST.Token, void> {
    if (Buffer.byteLength(text) > max.bytes) throw new RangeError(`it is larger than ${max.bytes / 1024} KiB`);
    let count = 0;
    let drainedAt = 0;
    for (const lexeme of new Lexer().lex(text)) {
      count += 1;
      if (count > max.tokens) throw new RangeError(`it has too many entries: more than ${max.tokens} YAML tokens`);
      yield* parser.next(lexeme);
      if (parser.stack.length > LIMITS.nesting)
        throw new RangeError(`it is nested more than ${LIMITS.nesting} levels deep`);
      if (count % batch.tokens === 0 || parser.offset - drainedAt > batch.bytes) {
        for (const open of parser.stack) builder.drain(open);
        drainedAt = parser.offset;
      }
      if (builder.errors.length >= LIMITS.problems) return;
    }
    yield* parser.end();
  }
  try {
    return { documents: builder.compose(readTokens()), errors: builder.errors };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return { documents: [], errors: [{ at: parser.offset, code: "RESOURCE_EXHAUSTION", message: error.message }] };
  }
}

class TreeBuilder {
  readonly errors: YamlError[] = [];
  readonly #drained = new WeakMap<CST.Token, YamlNode[]>();
  readonly #longValues = new WeakMap<CST.Token, string>();
  readonly #schema: string;
  /** From which length a scalar is long. Null if none can be. */
  readonly #longFrom: number | null;

  constructor(schema: string, longFrom: number | null) {
    this.#schema = schema;
    this.#longFrom = longFrom;
  }

  /** At most two documents: the second is an error already. */
  compose(tokens: Iterable<CST.Token>): YamlNode[] {
    // The library's check of keys compares each with all others, and its handler of errors keeps a stack trace of each.
    const composer = new Composer({ schema: this.#schema, uniqueKeys: false, keepSourceTokens: true });
    const onError = (at: number | number[] | CST.Token, code: string, message: string, isWarning?: boolean): void => {
      if (!isWarning)
        this.#fail(typeof at === "number" ? at : Array.isArray(at) ? (at[0] ?? 0) : at.offset, message, code);
    };
    Object.assign(composer, { onError });
    const documents: YamlNode[] = [];
    for (const { contents, errors } of composer.compose(this.#prepare(tokens))) {
      for (const { pos, message } of errors) this.#fail(pos[0], message);
      const root = this.#convert(contents, 0);
      if ((root.kind !== "scalar" || root.source !== "") && documents.push(root) > 1) break;
    }
    return documents;
  }

  /** Composes all but the last entry of a collection that is still being parsed, and removes them from it. */
  drain(open: CST.Token): void {
    if (!CST.isCollection(open) || open.items.length < 2) return;
    const last = open.items.at(-1) as CST.CollectionItem;
    const begin = last.start[0] ?? last.key ?? last.sep?.[0] ?? last.value;
    if (!begin) return;
    const finished = { ...open, items: open.items.splice(0, open.items.length - 1) } as typeof open;
    if (finished.type === "flow-collection") {
      const comma = last.start.findIndex(({ type }) => type === "comma");
      const [separator] = last.start.slice(comma);
      if (comma >= 0 && separator) separator.type = "space";
      else if (last.sep || last.value) this.#fail(begin.offset, "Missing , between items");
      finished.end = [{ ...finished.start, source: finished.start.source === "{" ? "}" : "]" }];
    } else open.offset = begin.offset;
    const parser = new Parser();
    parser.stack = [{ type: "document", offset: finished.offset, start: [] }, finished];
    const [part] = this.compose(parser.end());
    if (part && "items" in part) this.#drained.set(open, (this.#drained.get(open) ?? []).concat(part.items));
  }

  *#prepare(tokens: Iterable<CST.Token>): Generator<CST.Token, void> {
    for (const token of tokens) {
      if (token.type === "document") this.#resolveLongScalars(token.value);
      if (token.type !== "error") yield token;
      else
        this.#fail(token.offset, `${token.message}: ${JSON.stringify(token.source.slice(0, LIMITS.nameCharacters))}`);
    }
  }

  /** Leaves the library a short scalar that ends where the long one did. */
  #resolveLongScalars(token: CST.Token | null | undefined): void {
    if (this.#longFrom === null) return;
    if (CST.isCollection(token)) {
      for (const { key, value } of token.items) for (const part of [key, value]) this.#resolveLongScalars(part);
    } else if (CST.isScalar(token) && token.source.length > this.#longFrom) {
      const value = resolveLongScalar(token, (message) => this.#fail(token.offset, message));
      this.#longValues.set(token, value);
      const short = token.type === "block-scalar" ? "" : token.source.charAt(0).repeat(2);
      token.offset += token.source.length - short.length;
      token.source = short;
    }
  }

  #convert(node: ParsedNode | null, parentAt: number): YamlNode {
    if (!node) return { kind: "scalar", at: parentAt, value: null, source: "" };
    const { anchor, srcToken } = node;
    const at = node.range?.[0] ?? parentAt;
    if (isAlias(node)) return { kind: "alias", at, value: null, source: node.source };
    if (isScalar(node)) {
      const long = srcToken && this.#longValues.get(srcToken);
      // Slicing joins a string that was built character by character.
      const source = long ?? `${node.source} `.slice(0, -1);
      return { kind: "scalar", at, anchor, source, value: long ?? (node.value === node.source ? source : node.value) };
    }
    const parts = (node.items as unknown[]).flatMap((item) => (isPair(item) ? [item.key, item.value] : [item]));
    const items = parts.map((part) => this.#convert(part as ParsedNode | null, at));
    const earlier = srcToken && this.#drained.get(srcToken);
    return {
      kind: isMap(node) ? "map" : "list",
      at: earlier?.[0]?.at ?? at,
      anchor,
      items: earlier?.concat(items) ?? items,
    };
  }

  #fail(at: number, message: string, code = "SYNTAX"): void {
    if (this.errors.length < LIMITS.problems)
      this.errors.push({ at, code, message: message.slice(0, LIMITS.reasonCharacters) });
  }
}

// Resolves a YAML scalar of many MiB. The library takes over 30 bytes of memory for each quoted character, and 150 for each line. Pure.

const PARTS_JOINED = 8192;

function resolveLongScalar(token: CST.FlowScalar | CST.BlockScalar, fail: (message: string) => void): string {
  let value = "";
  const parts: string[] = [];
  const add = (part: string): void => {
    if (parts.push(part) === PARTS_JOINED) value += parts.splice(0).join("");
  };
  if (token.type === "block-scalar") resolveBlock(token, add, fail);
  else resolveFlow(token, add, fail);
  return value + parts.join("");
}

type Sink = (text: string) => void;

function resolveFlow(token: CST.FlowScalar, add: Sink, fail: Sink): void {
  const { type, source } = token;
  if (type === "double-quoted-scalar") {
    try {
      add(JSON.parse(source) as string);
      return;
    } catch {
      // It has line breaks, or escapes that JSON lacks.
    }
  }
  const quote = type === "scalar" ? "" : source.charAt(0);
  if (!source.endsWith(quote)) fail("Missing closing quote");
  const body = source.slice(quote.length, source.length - quote.length);
  const special = { '"': /[ \t\r\n]+|\\(?:\r?\n[ \t]*|x..|u.{4}|U.{8}|.?)/gs, "'": /[ \t\r\n]+|''/g }[quote];
  let done = 0;
  for (const { 0: found, index } of body.matchAll(special ?? /[ \t\r\n]+/g)) {
    const isEscape = found[0] === "\\" || found[0] === "'";
    let breaks = 0;
    for (let at = found.indexOf("\n"); at >= 0; at = found.indexOf("\n", at + 1)) breaks += 1;
    if (!isEscape && breaks === 0) continue;
    add(body.slice(done, index));
    done = index + found.length;
    if (isEscape) {
      const alone: CST.FlowScalar = { type, offset: 0, indent: 0, source: quote + found + quote };
      add(CST.resolveAsScalar(alone, true, (_at, _code, message) => fail(message)).value);
    } else add(foldBreaks(breaks));
  }
  add(body.slice(done));
}

function resolveBlock({ props, source, indent: parent }: CST.BlockScalar, add: Sink, fail: Sink): void {
  const header = (props[0] as CST.SourceToken).source;
  const first = source.search(/[^ \r\n]/);
  const given = /\d/.exec(header);
  const indent = given ? parent + Number(given[0]) : first - source.lastIndexOf("\n", first) - 1;
  let breaks = 0;
  let foldedBefore = false;
  for (let at = 0, end = 0; at < source.length; at = end) {
    end = source.indexOf("\n", at) + 1 || source.length + 1;
    const line = source.slice(at, end - (source[end - 2] === "\r" ? 2 : 1));
    if (first >= 0 && /[^ ]/.test(line.slice(0, indent))) fail("Block scalar lines must not be less indented");
    if (first >= 0 && line.length > indent) {
      const folded = header[0] === ">" && line[indent] !== " " && line[indent] !== "\t";
      add(folded && foldedBefore ? foldBreaks(breaks) : "\n".repeat(breaks));
      add(line.slice(indent));
      foldedBefore = folded;
      breaks = 0;
    }
    breaks += 1;
  }
  if (header.includes("+")) add("\n".repeat(breaks));
  else if (!header.includes("-") && first >= 0) add("\n");
}

const foldBreaks = (count: number): string => (count === 1 ? " " : "\n".repeat(count - 1));
