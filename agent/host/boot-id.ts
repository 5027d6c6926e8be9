/**
 * Names the present boot of this host. `systemctl soft-reboot` ends every process but keeps the kernel and its boot id, so the name also
 * depends on when systemd last passed sysinit.target. That survives a reload and an upgrade of systemd.
 */
import { existsSync, readFileSync } from "node:fs";
import { execa } from "execa";
import { replaceFileSync } from "../../shared/replace-file.ts";
import { describeError } from "../../shared/text.ts";
import { inCommandPath } from "./may-execute.ts";

/** Since systemd 254. Its counter SoftRebootsCount came later than Ubuntu 24.04. */
export const canSoftReboot = (): boolean => existsSync("/usr/lib/systemd/system/soft-reboot.target");

/** Well below the time that systemd gives the agent to start. */
const ANSWER_WITHIN_MS = 30_000;

async function readInvocation(): Promise<string> {
  const words = ["show", "--property=InvocationID", "--value", "sysinit.target"];
  const { stdout } = await execa(inCommandPath("systemctl"), words, { timeout: ANSWER_WITHIN_MS });
  if (stdout === "") throw new Error("sysinit.target has not been reached");
  return stdout;
}

/**
 * The first boot that an agent sees under a kernel has the kernel's id, as with earlier agents, so an upgrade is no reboot. `file`
 * remembers that boot. Rejects if systemd does not tell whether that boot still lasts: a wrong name would end the commands that run.
 */
export async function nameBoot(
  kernelBoot: string,
  file: string,
  warn: (message: string) => void,
  read: () => Promise<string> = readInvocation,
): Promise<string> {
  const [, kernel, first] = /^(\S+) ([0-9a-f]{32})\n$/.exec(existsSync(file) ? readFileSync(file, "utf8") : "") ?? [];
  if (kernel === kernelBoot) {
    const now = await read();
    return now === first ? kernelBoot : `${kernelBoot}+${now}`;
  }
  try {
    replaceFileSync(file, `${kernelBoot} ${await read()}\n`);
  } catch (error) {
    warn(`the next soft reboot will not count as a reboot: ${describeError(error)}`);
  }
  return kernelBoot;
}
