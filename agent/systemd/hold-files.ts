/** The drop-ins that keep units from starting. They are the host's only record of a hold, and survive a reboot. */
import { constants, globSync } from "node:fs";
import { access, chmod, mkdir, rm, rmdir } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { HOLD_PREFIX, isBootHold } from "../../shared/boot-holds.ts";
import { privateFiles, replaceFile } from "../../shared/replace-file.ts";
import { commandSlug, slugId } from "../commands/command-id.ts";

export interface HoldFiles {
  /** The commands for which units are held. */
  list(): string[];
  /** Rejects if no hold could be written. */
  checkWritable(): Promise<void>;
  /** Resolves when it is on disk. */
  write(command: string, unit: string): Promise<void>;
  remove(command: string): Promise<void>;
}

const SUFFIX = ".conf";

/** The condition names the file itself, so deleting it lifts the hold, and `systemctl status` shows the command. */
const formatDropIn = (command: string, path: string): string =>
  [
    isBootHold(command)
      ? `# Muster keeps this unit from starting out of order (${command}). \`muster start\` lifts that.`
      : `# Muster keeps this unit from starting, because of the task ${command}. \`muster tasks\` shows whether that has finished.`,
    "# Without Muster: delete this file, and run `systemctl daemon-reload`.",
    "[Unit]",
    `ConditionPathExists=!${path}`,
    "",
  ].join("\n");

export function openHoldFiles(root: string): HoldFiles {
  const listFiles = (): string[] => globSync(`*.d/${HOLD_PREFIX}*${SUFFIX}`, { cwd: root });
  const readCommand = (file: string): string => slugId(basename(file, SUFFIX).slice(HOLD_PREFIX.length));
  return {
    list: () => [...new Set(listFiles().map(readCommand))],
    async checkWritable() {
      await mkdir(root, { recursive: true });
      await access(root, constants.W_OK);
    },
    async write(command, unit) {
      const folder = join(root, `${unit}.d`);
      const path = join(folder, `${HOLD_PREFIX}${commandSlug(command)}${SUFFIX}`);
      await mkdir(folder, { recursive: true });
      await replaceFile(path, formatDropIn(command, path), privateFiles);
      await privateFiles.syncFolder(root);
      // For `systemctl cat`, whatever the agent's umask is.
      await Promise.all([chmod(folder, 0o755), chmod(path, 0o644)]);
    },
    async remove(command) {
      for (const file of listFiles().filter((one) => readCommand(one) === command)) {
        const folder = join(root, dirname(file));
        await rm(join(root, file), { force: true });
        await privateFiles.syncFolder(folder);
        // It stays if it has other drop-ins.
        await rmdir(folder).catch(() => {});
      }
    },
  };
}
