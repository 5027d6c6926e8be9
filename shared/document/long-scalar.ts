/**
 * Resolves a YAML scalar of many MiB. The library takes over 30 bytes of memory for each quoted character, and 150 for each line. Pure.
 */
import { CST } from "yaml";

const PARTS_JOINED = 8192;

export function resolveLongScalar(token: CST.FlowScalar | CST.BlockScalar, fail: (message: string) => void): string {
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
