/** Follows a journalled power-off or power-on to its end. Only the issuer sends or switches; a later leader only watches. */
import { type CommandDelivery, type Outcome, sendCommand, TRY_AGAIN_MS } from "../../agents/command-delivery.ts";
import type { PowerDevices } from "../../agents/power-devices.ts";
import type { HostCommand } from "../../orders/order.ts";
import type { OrderEventBody, Power } from "../../orders/order-events.ts";
import { outcomeOf } from "../../run/log/command-entry.ts";
import type { Ended } from "../../run/model/run-events.ts";
import { describeAgent, type InspectedHost } from "./inspect-power.ts";

/** A fence agent is a Python program, and BMCs allow few sessions. */
const DEVICE_EVERY_MS = 3_000;
/** Rounds in a row with a silent agent and no word from a device, after which a host stays unconfirmed. */
const SILENT_ROUNDS = 3;
/** BMCs drop requests, above all right after a power cut. */
const SWITCH_TRIES = 3;

const UNKNOWN: Ended = { outcome: "unknown", reason: "no result was received" };
const WENT_OFF: Ended = { outcome: "unknown", reason: "the host was off before a result came, as is usual" };

const endCommand = ({ step, id }: HostCommand, ended: Ended, how: "done" | "failed", power: Power, verdict: string) =>
  ({ type: "host-command-ended", step, id, ended, tail: [], how, power, verdict }) as const;

/** For a command that waited for the end of its order, and so was never sent. */
export const withdrawCommand = (command: HostCommand): OrderEventBody =>
  endCommand(command, { outcome: "void" }, "failed", "on", "not sent: its checks are too old");

const pause = ({ clock, signal }: CommandDelivery, ms: number) => clock.sleep(ms, signal).catch(() => undefined);

/** Null if the signal aborts. */
export async function followPowerOff(
  delivery: CommandDelivery,
  devices: PowerDevices,
  command: HostCommand,
  maySend: () => boolean,
): Promise<OrderEventBody | null> {
  const { agents, host, signal } = delivery;
  const { action, boot } = command;
  const sent: { outcome?: Outcome | null; error?: unknown } = {};
  if (action === "power-off") {
    // The shutdown may end the agent before it answers, so the host is watched meanwhile.
    const sending = sendCommand(delivery, { node: {}, action, parameters: { boot } }, maySend).then(
      (outcome) => Object.assign(sent, { outcome }),
      (error: unknown) => Object.assign(sent, { error }),
    );
    await Promise.race([sending, pause(delivery, DEVICE_EVERY_MS)]);
  } else if (maySend()) {
    const device = await devices.call(host, "off", maySend);
    if (device.is === "unknown") return endCommand(command, UNKNOWN, "failed", "unconfirmed", device.reason);
    sent.outcome = { ended: { outcome: "exited", code: 0 }, tail: [] };
  }
  for (let silent = 0; !signal.aborted; ) {
    const agent = await describeAgent(agents, host);
    const device = agent ? null : await devices.call(host, "status", () => !signal.aborted);
    if (sent.error) throw sent.error;
    silent = device?.is === "unknown" ? silent + 1 : 0;
    const end = judgeShutdown(command, sent.outcome ?? null, { agent, device }, silent >= SILENT_ROUNDS);
    if (end) return end;
    await pause(delivery, agent ? TRY_AGAIN_MS : DEVICE_EVERY_MS);
  }
  return null;
}

/** Null while it may still go off. */
function judgeShutdown(
  command: HostCommand,
  outcome: Outcome | null,
  { agent, device }: Pick<InspectedHost, "agent" | "device">,
  staysSilent: boolean,
): OrderEventBody | null {
  const { ended, tail } = outcome ?? { ended: device?.is === "off" ? WENT_OFF : UNKNOWN, tail: [] };
  const end = (how: "done" | "failed", power: Power, verdict: string) => ({
    ...endCommand(command, ended, how, power, verdict),
    tail,
  });
  if (device?.is === "off")
    return end("done", "off", `off${command.action === "hard-off" ? " by force" : ""}, says its power device`);
  if (agent && agent.boot !== command.boot) return end("failed", "on", "it has booted again, and stays on");
  if (
    ended.outcome === "void" ||
    ended.outcome === "refused" ||
    (agent && ended.outcome === "exited" && ended.code !== 0)
  )
    return end(
      "failed",
      agent ? "on" : "unconfirmed",
      [outcomeOf({ ended }), ...tail.slice(-1)].join(": ").slice(0, 300),
    );
  if (device?.is !== "unknown" || !staysSilent) return null;
  const told = outcome ? "was told to shut down" : "may not have got the command";
  return end("done", "unconfirmed", `unconfirmed: it ${told} and is silent, but ${device.reason}`);
}

/** Waits for the end of the order, which aborts the signal, for as long as the command's checks hold. */
export async function holdCommand(
  delivery: CommandDelivery,
  command: HostCommand,
  maySend: () => boolean,
): Promise<OrderEventBody | null> {
  while (maySend() && !delivery.signal.aborted) await pause(delivery, TRY_AGAIN_MS);
  return delivery.signal.aborted ? null : withdrawCommand(command);
}

/** Null if the signal aborts. `command.boot`, if any, is the one that is shutting down. */
export async function followPowerOn(
  delivery: CommandDelivery,
  devices: PowerDevices,
  command: HostCommand,
  maySend: () => boolean,
): Promise<OrderEventBody | null> {
  const { agents, host, signal, clock } = delivery;
  const again = (power: Power, verdict: string) =>
    ({ ...endCommand(command, UNKNOWN, "failed", power, verdict), again: true }) as const;
  const switched = command.action === "power-on" && maySend() ? await devices.call(host, "on", maySend) : null;
  // The next attempt reads the device first.
  if (switched?.is === "unknown")
    return command.attempt % SWITCH_TRIES === 0
      ? endCommand(command, UNKNOWN, "failed", "unconfirmed", switched.reason)
      : again("unconfirmed", switched.reason);
  let askAtMs = 0;
  while (!signal.aborted) {
    const agent = await describeAgent(agents, host);
    if (agent?.boot === command.boot) return again("on", "it is still shutting down");
    if (agent)
      return endCommand(
        command,
        switched ? { outcome: "exited", code: 0 } : UNKNOWN,
        "done",
        "on",
        "on: its agent answers",
      );
    if (!switched && clock.now() >= askAtMs) {
      const device = await devices.call(host, "status", () => !signal.aborted);
      askAtMs = clock.now() + DEVICE_EVERY_MS;
      // Seen off, it may be switched on by a new command.
      if (device.is === "off") return again("off", "off, says its power device");
    }
    await pause(delivery, TRY_AGAIN_MS);
  }
  return null;
}
