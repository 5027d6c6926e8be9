/**
 * Logs pino NDJSON to stderr, synchronously, so that the last lines before a crash are written. Levels are labels, times ISO text.
 */
import { destination, type Logger, pino, stdTimeFunctions } from "pino";
import { escapeControls } from "./text.ts";

export type { Logger };

export function createLogger(level: string, bindings: Record<string, string>): Logger {
  return pino(
    {
      level,
      base: bindings,
      timestamp: stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      hooks: { streamWrite: escapeControls },
      redact: ["password", "*.password", "token.secret"],
    },
    destination({ dest: 2, sync: true }),
  );
}

export const silentLogger = (): Logger => pino({ level: "silent" });
