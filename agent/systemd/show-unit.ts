/** Answers the `unit` probe over D-Bus, in the form of `systemctl show`, so that captures and the parser know only one form. */
import type { MessageBus, Variant } from "@jellybrick/dbus-next";
import { UNIT_PROPERTIES } from "../../shared/parsers/systemctl-show.ts";
import { Connection, formatUnitPath, SYSTEMD } from "./connection.ts";

/** Null where only systemctl can tell. It reaches systemd without the bus, and reads all properties at one instant. */
export type ShowUnit = (name: string, withinMs: number) => Promise<string | null>;

/** Names that systemctl takes as a service without escaping or expanding them. */
const PLAIN_SERVICE = /^(?:[\w:@-]+|[\w:@.-]+\.service)$/;
/** Read before and after the others, which belong together only if it is unchanged. */
const LAST_CHANGE = "StateChangeTimestampMonotonic";
const OF_SERVICE: readonly string[] = ["MainPID", "Result", "NRestarts", "TimeoutStopUSec"];
const INFINITY = "18446744073709551615";

/** The connection ends with the signal. `connect`: another bus, for tests. */
export function connectUnitProbe(signal: AbortSignal, connect?: () => MessageBus): ShowUnit {
  const ignore = (): void => {};
  const bus = new Connection(async () => {}, ignore, ignore, connect);
  signal.addEventListener("abort", () => bus.close(), { once: true });
  return async (name, withinMs) => {
    if (signal.aborted || !PLAIN_SERVICE.test(name)) return null;
    const late = Promise.withResolvers<null>();
    using _timer = setTimeout(() => late.resolve(null), withinMs);
    const reading = readState(bus, name.endsWith(".service") ? name : `${name}.service`);
    return await Promise.race([reading.catch(() => null), late.promise]);
  };
}

async function readState(bus: Connection, id: string): Promise<string | null> {
  const get = { destination: SYSTEMD, path: formatUnitPath(id), interface: "org.freedesktop.DBus.Properties" };
  const answers = [LAST_CHANGE, ...UNIT_PROPERTIES, LAST_CHANGE].map(async (property) => {
    const type = `${SYSTEMD}.${OF_SERVICE.includes(property) ? "Service" : "Unit"}`;
    const { body } = await bus.call({ ...get, member: "Get", signature: "ss", body: [type, property] });
    const value = String((body[0] as Variant).value);
    return `${property}=${value === INFINITY ? "infinity" : value}\n`;
  });
  const lines = await Promise.all(answers);
  return lines[0] === lines.at(-1) ? lines.slice(1, -1).join("") : null;
}
