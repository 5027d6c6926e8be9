/** Backup files, with hostile text inside and instead of the compression. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { readBackup } from "../../../controller/runtime/backup/backup-file.ts";
import { InputError } from "../../../shared/errors.ts";
import { hostileTexts } from "../hostile-text.ts";
import type { Target } from "../target.ts";

const HEADER =
  '{"musterBackup":1,"version":"1","takenMs":1,"controller":"c","journal":"j","epoch":1,"clusters":[],"open":[]}\n';
const RECORDS = '{"path":"journal/id","text":"j"}\n{"log":"a.1","n":1,"body":"{}"}\n{"sha256":"0"}\n';

export const backup: Target = async (seed, length) => {
  const folder = mkdtempSync(join(tmpdir(), "muster-fuzz-"));
  try {
    for (const text of hostileTexts([HEADER, RECORDS], length, seed, 2))
      for (const content of [text, gzipSync(text), gzipSync(HEADER + text)]) {
        writeFileSync(join(folder, "backup"), content);
        await readBackup(join(folder, "backup")).catch((error: unknown) => {
          if (!(error instanceof InputError)) throw error;
        });
      }
  } finally {
    rmSync(folder, { recursive: true });
  }
};
