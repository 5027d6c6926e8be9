import { EventEmitter } from "node:events";
import type { Message, MessageBus } from "@jellybrick/dbus-next";
import { expect, test } from "vitest";
import { connectUnitProbe } from "../../../agent/systemd/show-unit.ts";
import { readSystemctlShow } from "../../../shared/parsers/systemctl-show.ts";

const RUNNING = { StateChangeTimestampMonotonic: 1n, ActiveState: "active", MainPID: 7, TimeoutStopUSec: 90_000_000n };
const STOPPED = { StateChangeTimestampMonotonic: 2n, ActiveState: "inactive", MainPID: 0 };

function connect(readState: (bus: EventEmitter) => object) {
  return connectUnitProbe(new AbortController().signal, () => {
    const bus = new EventEmitter();
    const call = async ({ body }: Message) => ({
      body: [{ value: Reflect.get(await readState(bus), String(body[1])) }],
    });
    setImmediate(() => bus.emit("connect"));
    return Object.assign(bus, { call, disconnect: () => {} }) as unknown as MessageBus;
  });
}

test("the answer has the form of systemctl show", async () => {
  const stdout = (await connect(() => RUNNING)("db", 60_000)) ?? "";
  expect(readSystemctlShow({ exit: 0, stdout, stderr: "" })).toMatchObject({
    value: { active: "active", mainPid: 7, stopTimeoutSeconds: 90 },
  });
});

test.each([1, 4, 9])("a unit that changes after %i properties is left to systemctl", async (unchanged) => {
  let reads = 0;
  expect(await connect(() => (reads++ < unchanged ? RUNNING : STOPPED))("db", 60_000)).toBeNull();
});

test.each(["db.target", "db*", "/srv/db", "a b"])("the name %s is left to systemctl", async (name) => {
  expect(await connect(() => RUNNING)(name, 60_000)).toBeNull();
});

test("a bus that hangs or breaks gives no answer, and is connected again", async () => {
  expect(await connect(() => new Promise(() => {}))("db", 1)).toBeNull();
  let first: EventEmitter | undefined;
  const show = connect((bus) => {
    first ??= bus;
    return bus === first ? new Promise(() => setImmediate(() => bus.emit("error", new Error("reset")))) : RUNNING;
  });
  expect(await show("db", 60_000)).toBeNull();
  expect(await show("db", 60_000)).toContain("MainPID=7");
});
