/** The patch, the reboot and the power of a simulated host, whatever its product. They change files in its tree, and nothing else. */

import { randomUUID } from "node:crypto";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { HOST_ACTIONS, isPreparation, SIMULATED_COMMANDS } from "../../../../shared/config/patching.ts";
import { BOOT_ID_FILE } from "../../../../shared/proc-stat.ts";
import { quoteForShell } from "../../../../shared/text.ts";
import { writeBootId } from "../files.ts";
import { installScript } from "../install.ts";
import type { Effect, Request } from "../model.ts";
import { readCommands } from "../records.ts";
import { commandScript, type Frame } from "./scripts.ts";

export const HOST_FAULTS = {
  "patch-fails": "the patch command of its host fails the first time",
  "task-fails": "each task on its host fails; its undo works",
  "site-check-fails": "the site's checks fail once a command has run on it",
  "needs-no-reboot": "its host needs no reboot after the patch",
  "never-reboots": "its host accepts the reboot, and never shows a new boot id",
  "shutdown-hangs": "its host accepts the power-off, and stays on",
  "bmc-refuses": "the power device of its host refuses the login",
} as const;

/** In a host's file tree: exists while it is off. */
export const OFF_FILE = join(dirname(BOOT_ID_FILE), "off");
export const FENCE_AGENT = join(SIMULATED_COMMANDS, "fence_simulated");

/** Scripts call the world as `host:ACTION[:FAULT...]`. */
export const HOST_CALL = "host:";

/** `node`: the one whose name the host's file tree has. */
export function installHostCommands(dir: string, node: string, faults: readonly string[]): void {
  for (const action of [...HOST_ACTIONS, "power-on", "hard-off", "task-call"]) {
    const script = commandScript(dir, node, `${HOST_CALL}${[action, ...faults].join(":")}`);
    installScript(join(dir, "hosts", node, SIMULATED_COMMANDS, action), script);
  }
  const tree = join(dir, "hosts", node);
  installScript(
    join(tree, SIMULATED_COMMANDS, "task"),
    '#!/bin/sh\nexec "$0-call" "$1" "$MUSTER_CLUSTER/$MUSTER_NODE"\n',
  );
  installScript(join(tree, FENCE_AGENT), fenceScript(tree, faults.includes("bmc-refuses")));
  if (!existsSync(join(dir, "hosts", node, BOOT_ID_FILE))) writeBootId(dir, node, randomUUID());
}

const fenceScript = (tree: string, refuses: boolean) => `#!/bin/sh
tree=${quoteForShell(tree)}
read -r request
${refuses ? "echo 'simulated: the login is refused' >&2; exit 1" : ""}
case $request in
  action=on) exec "$tree/${SIMULATED_COMMANDS}/power-on" ;;
  action=off) exec "$tree/${SIMULATED_COMMANDS}/hard-off" ;;
esac
[ -e "$tree/${OFF_FILE}" ] && { echo 'Status: OFF'; exit 2; }
echo 'Status: ON'
`;

/** `rebootInModel` returns false if the product's model knows no reboots. `running`: the host's nodes that are not stopped. */
export function answerHostCommand(
  dir: string,
  request: Request,
  atMs: number,
  rebootInModel: () => boolean,
  running: readonly string[],
): Effect[] {
  const [, called = "", ...faults] = request.command.split(":");
  const command = called === "task-call" ? request.argv.join(" for ") : called;
  const has = (fault: keyof typeof HOST_FAULTS) => faults.includes(fault);
  if (command === "reboot" && !has("never-reboots")) {
    if (rebootInModel()) return [];
    writeBootId(dir, request.node, randomUUID());
  }
  const { node } = request;
  const goesOff = command === "hard-off" || (command === "power-off" && !has("shutdown-hangs"));
  if (goesOff) writeFileSync(join(dir, "hosts", node, OFF_FILE), "");
  if (command === "power-on") {
    rmSync(join(dir, "hosts", node, OFF_FILE), { force: true });
    writeBootId(dir, node, randomUUID());
  }
  const earlier = readCommands(dir);
  const isFirst = !earlier.some((one) => one.node === request.node && one.command === command);
  const fails = command.startsWith("task.") ? has("task-fails") : command === "patch" && has("patch-fails") && isFirst;
  // Models count their own calls upwards.
  const call = { ...request, command, n: -1 - earlier.length, changes: !isPreparation(command) };
  return [
    { type: "began", atMs, call },
    ...(goesOff ? running : []).map(
      (one): Effect => ({
        type: "harm",
        atMs,
        harm: "powered-off-alive",
        node: one,
        message: `${one} ran when its host went off`,
      }),
    ),
    ...(fails
      ? [{ type: "said", atMs, call: call.id, stream: "err", text: `simulated: the ${command} fails\n` } as const]
      : []),
    { type: "ended", atMs, call, exit: fails || (command === "reboot-needed" && has("needs-no-reboot")) ? 1 : 0 },
  ];
}

// `fault [--clear] NODE:FAULT...`: the control script in the world's directory.

/** `give` throws a RangeError if a fault is not in the list. */
export function answerFault(
  argv: readonly string[],
  faults: Readonly<Record<string, string>>,
  give: (text: string, on: boolean) => void,
): Frame[] {
  const on = argv[0] !== "--clear";
  const texts = on ? argv : argv.slice(1);
  if (texts.length === 0) return [{ kind: "out", text: help(faults) }, exit(2)];
  for (const text of texts) {
    try {
      give(text, on);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      return [{ kind: "err", text: `${error.message}\n${help(faults)}` }, exit(2)];
    }
  }
  return [exit(0)];
}

function help(faults: Readonly<Record<string, string>>): string {
  const lines = Object.entries(faults).map(([name, does]) => `  ${name.padEnd(26)}${does}\n`);
  return `usage: fault [--clear] NODE:FAULT...   (NODE may be *)\n${lines.join("")}`;
}

const exit = (code: number): Frame => ({ kind: "exit", code });
