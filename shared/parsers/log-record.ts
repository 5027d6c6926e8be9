import { sanitizedJson } from "./sanitize.ts";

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
