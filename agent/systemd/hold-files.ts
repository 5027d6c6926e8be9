/** The drop-ins that keep units from starting. They are the host's only record of a hold, and survive a reboot. */
import { constants, globSync, readFileSync, statSync } from "node:fs";
import { access, chmod, mkdir, rm, rmdir } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { HOLD_PREFIX, isBootHold } from "../../shared/boot-holds.ts";
import { privateFiles, replaceFile } from "../../shared/replace-file.ts";
import { commandSlug, slugId } from "../commands/command-id.ts";

export interface HoldFiles {
  /** The commands for which units are held. */
  list(): string[];
  /** Those among them that have lost the file of one of their units, or its content. */
  listBroken(): string[];
  /** Rejects if no hold could be written. */
  checkWritable(): Promise<void>;
  /** Resolves when all files are on disk. */
  write(command: string, units: readonly string[]): Promise<void>;
  remove(command: string): Promise<void>;
}

const SUFFIX = ".conf";
const MAX_BYTES = 65_536;

/** The condition names the file itself, so deleting it lifts the hold, and `systemctl status` shows the command. */
const formatDropIn = (command: string, path: string, units: readonly string[]): string =>
  [
    isBootHold(command)
      ? `# Muster keeps this unit from starting out of order (${command}). \`muster start\` lifts that.`
      : `# Muster keeps this unit from starting, because of the task ${command}. \`muster tasks\` shows whether that has finished.`,
    "# Without Muster: delete this file, and run `systemctl daemon-reload`. A running controller puts it back.",
    `# Held units: ${units.join(" ")}`,
    "[Unit]",
    `ConditionPathExists=!${path}`,
    "",
  ].join("\n");

/** Empty if it cannot be read, or is no file that Muster could have written. */
function readDropIn(path: string): string {
  try {
    const found = statSync(path);
    return found.isFile() && found.size <= MAX_BYTES ? readFileSync(path, "utf8") : "";
  } catch {
    return "";
  }
}

export function openHoldFiles(root: string): HoldFiles {
  const listFiles = (): string[] => globSync(`*.d/${HOLD_PREFIX}*${SUFFIX}`, { cwd: root });
  const readCommand = (file: string): string => slugId(basename(file, SUFFIX).slice(HOLD_PREFIX.length));
  const isWhole = (file: string, all: readonly string[]): boolean => {
    const text = readDropIn(join(root, file));
    // The files of version 0.6 do not name the other units.
    const units = /^# Held units: (.+)$/m.exec(text)?.[1]?.split(" ") ?? [];
    return (
      text.includes(`\nConditionPathExists=!${join(root, file)}\n`) &&
      units.every((unit) => all.includes(join(`${unit}.d`, basename(file))))
    );
  };
  return {
    list: () => [...new Set(listFiles().map(readCommand))],
    listBroken() {
      const all = listFiles();
      return [...new Set(all.filter((file) => !isWhole(file, all)).map(readCommand))];
    },
    async checkWritable() {
      await mkdir(root, { recursive: true });
      await access(root, constants.W_OK);
    },
    async write(command, units) {
      for (const unit of units) {
        const folder = join(root, `${unit}.d`);
        const path = join(folder, `${HOLD_PREFIX}${commandSlug(command)}${SUFFIX}`);
        await mkdir(folder, { recursive: true });
        await replaceFile(path, formatDropIn(command, path, units), privateFiles);
        await privateFiles.syncFolder(root);
        // For `systemctl cat`, whatever the agent's umask is.
        await Promise.all([chmod(folder, 0o755), chmod(path, 0o644)]);
      }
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
