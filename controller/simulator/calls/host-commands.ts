/** The patch and the reboot of a simulated host, whatever its product. A reboot replaces a file in its tree, and nothing else. */
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { HOST_ACTIONS, SIMULATED_COMMANDS } from "../../../shared/config/patching.ts";
import { BOOT_ID_FILE } from "../../../shared/proc-stat.ts";
import { installScript } from "../install.ts";
import type { Effect, Request } from "../model.ts";
import { readCommands } from "../records.ts";
import { commandScript } from "./scripts.ts";

export const HOST_FAULTS = {
  "patch-fails": "the patch command of its host fails the first time",
  "needs-no-reboot": "its host needs no reboot after the patch",
  "never-reboots": "its host accepts the reboot, and never shows a new boot id",
} as const;

/** Scripts call the world as `host:ACTION[:FAULT...]`. */
export const HOST_CALL = "host:";

/** `node`: the one whose name the host's file tree has. */
export function installHostCommands(dir: string, node: string, faults: readonly string[]): void {
  for (const action of HOST_ACTIONS) {
    const script = commandScript(dir, node, `${HOST_CALL}${[action, ...faults].join(":")}`);
    installScript(join(dir, "hosts", node, SIMULATED_COMMANDS, action), script);
  }
  if (!existsSync(join(dir, "hosts", node, BOOT_ID_FILE))) replaceBootId(dir, node);
}

/** `rebootInModel` returns false if the product's model knows no reboots. */
export function answerHostCommand(dir: string, request: Request, atMs: number, rebootInModel: () => boolean): Effect[] {
  const [, command = "", ...faults] = request.command.split(":");
  const has = (fault: keyof typeof HOST_FAULTS) => faults.includes(fault);
  if (command === "reboot" && !has("never-reboots")) {
    if (rebootInModel()) return [];
    replaceBootId(dir, request.node);
  }
  const earlier = readCommands(dir);
  const isFirst = !earlier.some((one) => one.node === request.node && one.command === command);
  const fails = command === "patch" && has("patch-fails") && isFirst;
  // Models count their own calls upwards.
  const call = { ...request, command, n: -1 - earlier.length, changes: command !== "reboot-needed" };
  return [
    { type: "began", atMs, call },
    ...(fails
      ? [{ type: "said", atMs, call: call.id, stream: "err", text: "simulated: the patch fails\n" } as const]
      : []),
    { type: "ended", atMs, call, exit: fails || (command === "reboot-needed" && has("needs-no-reboot")) ? 1 : 0 },
  ];
}

function replaceBootId(dir: string, node: string): void {
  const file = join(dir, "hosts", node, BOOT_ID_FILE);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(`${file}.new`, `${randomUUID()}\n`);
  renameSync(`${file}.new`, file);
}
