/**
 * Hears of each change of some units' state over D-Bus.
 */
import type { Message, MessageBus, MessageLike } from "@jellybrick/dbus-next";
import type { UnitWatch } from "../watch/node-watch.ts";
import { Connection, DAEMON, formatUnitPath, MANAGER, SYSTEMD } from "./connection.ts";

/** After the connection broke, as when the bus restarts. Heartbeats probe all the same. */
const AGAIN_MS = 5_000;

/** `connect`: another bus, for tests. */
export function watchUnits(changed: (unit: string) => void, connect?: () => MessageBus): UnitWatch {
  /** By the path of its object. */
  const units = new Map<string, { readonly unit: string; state: string }>();
  let closed = false;
  let again: NodeJS.Timeout | null = null;
  const match = (member: "AddMatch" | "RemoveMatch", path: string): MessageLike => ({
    ...{ ...DAEMON, member, signature: "s" },
    body: [
      `type='signal',sender='${SYSTEMD}',interface='org.freedesktop.DBus.Properties',member='PropertiesChanged',path='${path}'`,
    ],
  });
  const reopen = () => {
    if (closed || again) return;
    again = setTimeout(() => {
      again = null;
      // Any call opens the connection, which subscribes first.
      if (!closed && units.size > 0) bus.call({ ...DAEMON, member: "GetId" }).catch(reopen);
    }, AGAIN_MS);
  };
  const prepare = async (call: (message: MessageLike) => Promise<Message>) => {
    await call({ ...MANAGER, member: "Subscribe" });
    for (const path of units.keys()) await call(match("AddMatch", path));
  };
  const hear = ({ member, path, body }: Message) => {
    const known = member === "PropertiesChanged" ? units.get(path ?? "") : undefined;
    const state = known && stateIn(body[1]);
    if (!known || !state || state === known.state) return;
    known.state = state;
    changed(known.unit);
  };
  const bus = new Connection(prepare, hear, reopen, connect);
  return {
    listen: (wanted) => {
      const paths = new Map([...wanted].map((unit) => [formatUnitPath(unit), unit]));
      for (const [path, unit] of paths) {
        if (units.has(path)) continue;
        units.set(path, { unit, state: "" });
        bus.call(match("AddMatch", path)).catch(reopen);
      }
      for (const path of units.keys()) {
        if (paths.has(path)) continue;
        units.delete(path);
        bus.call(match("RemoveMatch", path)).catch(reopen);
      }
    },
    close: () => {
      closed = true;
      if (again) clearTimeout(again);
      bus.close();
    },
  };
}

/** ActiveState and SubState, as in "active running". Empty if other properties have changed. */
function stateIn(changed: unknown): string {
  const { ActiveState, SubState } = (changed ?? {}) as Record<string, { readonly value: unknown } | undefined>;
  return ActiveState || SubState ? `${ActiveState?.value} ${SubState?.value}` : "";
}
