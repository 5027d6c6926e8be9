/** Finds the JSON document that a program prints after warnings or a banner. Pure. */
import { sanitizedJson, sanitizeLines } from "./sanitize.ts";

/** How an object or a list of them begins a line. `[warning] text` and Erlang's `{verify, verify_peer}` do not. */
const BEGINNING = /^[ \t]*(?:\{\s*(?:"(?:[^"\\\n]|\\.)*"\s*:|\}[ \t]*$)|\[\s*(?:\{\s*["}]|\][ \t]*$))/m;
/** A member of an object: ahead of the document it shows that this is only a part of a larger one. */
const OPEN_MEMBER = /"\s*:[\s[]*$/;

/**
 * Undefined unless everything from the first beginning on is one document. So neither an inner object of a truncated document nor one of
 * two documents is ever taken for the answer.
 */
export function readJsonAfterBanner(stdout: string): unknown {
  const whole = sanitizedJson(stdout);
  if (whole !== undefined) return whole;
  const text = sanitizeLines(stdout.replace(/^\ufeff/, ""))
    .filter((line) => !isLogRecord(line))
    .join("\n");
  const begin = text.search(BEGINNING);
  if (begin < 0) return undefined;
  const banner = text.slice(0, begin).trimEnd();
  return /[[,]$/.test(banner) || OPEN_MEMBER.test(banner) ? undefined : sanitizedJson(text.slice(begin));
}

/** A warning that is JSON itself, as the loggers of Go and Erlang write it. */
export function isLogRecord(line: string): boolean {
  if (!line.startsWith("{") || !line.includes('"level"')) return false;
  const { level, msg, message } = (sanitizedJson(line) ?? {}) as Record<string, unknown>;
  return (
    typeof level === "string" &&
    /^(debug|info|notice|warn|warning)$/i.test(level) &&
    typeof (msg ?? message) === "string"
  );
}
