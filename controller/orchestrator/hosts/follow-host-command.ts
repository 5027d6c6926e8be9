/** Follows a journalled patch or reboot to its end. Only a new boot id proves a reboot. */
import {
  type CommandDelivery,
  type Outcome,
  sendCommand,
  settle,
  TRY_AGAIN_MS,
} from "../../agents/command-delivery.ts";
import type { HostCommand } from "../../orders/order.ts";
import type { OrderEventBody } from "../../orders/order-events.ts";
import { outcomeOf } from "../../run/log/command-entry.ts";

/** `maySend` false: the command is only settled, so that it never starts on old observations. Null if the signal aborts. */
export async function followHostCommand(
  delivery: CommandDelivery,
  { id, step, action, boot }: HostCommand,
  maySend: () => boolean,
): Promise<OrderEventBody | null> {
  const { agents, host, clock, signal } = delivery;
  const pause = () => clock.sleep(TRY_AGAIN_MS, signal).catch(() => undefined);
  const hasRebooted = () =>
    agents.describe(host).then(
      (agent) => agent.boot !== boot,
      () => false,
    );
  let outcome: Outcome | null = await sendCommand(delivery, { node: {}, action, parameters: { boot } }, maySend);
  // It may still be running.
  while (outcome?.ended.outcome === "unknown" && !(await hasRebooted())) {
    await pause();
    outcome = await settle(delivery);
  }
  if (!outcome) return null;
  const { ended, tail } = outcome;
  const end = (how: "done" | "failed", verdict: string) =>
    ({ type: "host-command-ended", step, id, ended, tail, how, verdict }) as const;
  const exit = ended.outcome === "exited" ? ended.code : null;
  if (action === "reboot" && ended.outcome !== "void" && ended.outcome !== "refused") {
    // The shutdown may also have cut the command off.
    const isUnderWay = exit === 0 || exit === null;
    while (!signal.aborted) {
      if (await hasRebooted()) return end("done", "rebooted: the host has a new boot id");
      if (!isUnderWay) break;
      await pause();
    }
    if (signal.aborted) return null;
  }
  if (action === "reboot-needed" && (exit === 0 || exit === 1))
    return end("done", `${exit === 0 ? "a" : "no"} reboot is needed`);
  if (exit === 0) return end("done", "patched");
  const lastLine = tail.findLast((line) => line.trim() !== "")?.slice(0, 200);
  return end("failed", `${outcomeOf(outcome)}${lastLine ? `: ${lastLine}` : ""}`);
}
