/**
 * The file probe: whether a file exists, and the digest of its content, so that hosts can be compared without sending it.
 */

import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { LIMITS } from "../../../shared/limits.ts";
import type { fileResult } from "../../../shared/results/kind-results.ts";
import type { Result } from "../../../shared/results/result.ts";
import { type ProbeAnswer, seen, unknown } from "../probe-answer.ts";

type FileValue = Result<typeof fileResult>;

/** An unreadable or too large file is unknown. */
export async function fileProbe(path: string, withinMs: number, signal: AbortSignal): Promise<ProbeAnswer> {
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(withinMs)]);
  const hash = createHash("sha256");
  let bytes = 0;
  try {
    for await (const chunk of createReadStream(path, { signal: deadline }) as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > LIMITS.digestedBytes)
        return { yields: unknown(`${path} is larger than ${LIMITS.digestedBytes / 1024 / 1024} MiB`) };
      hash.update(chunk);
    }
    return { yields: seen({ exists: true, sha256: hash.digest("hex") } satisfies FileValue) };
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    if (code === "ENOENT" || code === "ENOTDIR")
      return { yields: seen({ exists: false, sha256: null } satisfies FileValue) };
    if (deadline.aborted) return { yields: unknown(`${path} could not be read within ${withinMs} ms`) };
    return { yields: unknown(`${path} cannot be read: ${code ?? String(error)}`) };
  }
}
