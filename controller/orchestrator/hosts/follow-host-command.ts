/** Follows a journalled patch or reboot to its end. Only a new boot id proves a reboot. */
import { awaitOutcome, awaitReboot } from "../../agents/await-reboot.ts";
import { type CommandDelivery, sendCommand } from "../../agents/command-delivery.ts";
import type { HostCommand } from "../../orders/order.ts";
import type { OrderEventBody } from "../../orders/order-events.ts";
import { outcomeOf } from "../../run/log/command-entry.ts";

/** `maySend` false: the command is only settled, so that it never starts on old observations. Null if the signal aborts. */
export async function followHostCommand(
  delivery: CommandDelivery,
  { id, step, action, boot }: HostCommand,
  maySend: () => boolean,
): Promise<OrderEventBody | null> {
  const first = await sendCommand(delivery, { node: {}, action, parameters: { boot } }, maySend);
  const outcome = await awaitOutcome(delivery, boot, first);
  if (!outcome) return null;
  const { ended, tail } = outcome;
  const end = (how: "done" | "failed", verdict: string) =>
    ({ type: "host-command-ended", step, id, ended, tail, how, verdict }) as const;
  const exit = ended.outcome === "exited" ? ended.code : null;
  if (action === "reboot") {
    if (await awaitReboot(delivery, boot, outcome)) return end("done", "rebooted: the host has a new boot id");
    if (delivery.signal.aborted) return null;
  }
  if (action === "reboot-needed" && (exit === 0 || exit === 1))
    return end("done", `${exit === 0 ? "a" : "no"} reboot is needed`);
  if (exit === 0) return end("done", "patched");
  const lastLine = tail.findLast((line) => line.trim() !== "")?.slice(0, 200);
  return end("failed", `${outcomeOf(outcome)}${lastLine ? `: ${lastLine}` : ""}`);
}
