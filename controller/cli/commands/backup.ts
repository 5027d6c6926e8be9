/** `muster backup FILE`: saves the journal, members and keys of the leading controller. */

import { randomUUID } from "node:crypto";
import { createWriteStream } from "node:fs";
import { lstat, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { pipeline } from "node:stream/promises";
import { MusterError } from "../../../shared/errors.ts";
import { privateFiles } from "../../../shared/replace-file.ts";
import { formatCount } from "../../../shared/text.ts";
import { type CliContext, catchInterrupt, type MusterCommand, printResult } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { UsageError } from "../context/exit-codes.ts";

/** A controller that sends nothing for so long has stalled. */
const STALLED_MS = 60_000;

export function addBackup(program: MusterCommand): void {
  program
    .command("backup")
    .summary("save the controller's journal, members and keys")
    .argument("<file>", "replaced only by a complete backup; only you can read it")
    .examples([["muster backup muster.backup", "to restore it: muster-controller restore muster.backup"]])
    .perform(saveBackup);
}

async function saveBackup(context: CliContext, file: string): Promise<number> {
  const { readBackup } = await import("../../runtime/backup/backup-file.ts");
  if (file === "-" || (await lstat(file).catch(() => null))?.isFile() === false)
    throw new UsageError(`${file} is not a regular file`, "name the file to write");
  const draft = `${file}.${randomUUID()}.part`;
  try {
    await pipeline(downloadBackup(context), createWriteStream(draft, { flags: "wx", mode: 0o600, flush: true }));
    const backup = await readBackup(draft);
    await rename(draft, file);
    await privateFiles.syncFolder(dirname(file));
    return printResult(context, { file, ...backup }, () =>
      [
        `Saved and verified ${file}: ${formatCount(backup.events, "event")} from ${backup.controller}.`,
        "It contains the fleet's keys: whoever reads it can command every host. Keep it safe, on another machine.",
      ].join("\n"),
    );
  } catch (error) {
    const { syscall, code } = error as NodeJS.ErrnoException;
    if (!syscall) throw error;
    throw new UsageError(
      `cannot write ${file}: ${code}`,
      "choose an existing folder that you may write to, with free space",
    );
  } finally {
    await rm(draft, { force: true }).catch(() => {});
  }
}

async function* downloadBackup({ fleet, terminal }: CliContext): AsyncIterable<Uint8Array> {
  using stop = catchInterrupt(terminal);
  using stalled = setTimeout(() => stop.abort(), STALLED_MS);
  for await (const { data } of (await fleet()).watch("Backup", { who: currentUser(terminal.env) }, stop.signal)) {
    stalled.refresh();
    yield data;
  }
  if (stop.signal.aborted) throw new MusterError("controller-away", "the backup stalled or was interrupted");
}
