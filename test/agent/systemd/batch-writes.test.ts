import { Writable } from "node:stream";
import { setImmediate as turn } from "node:timers/promises";
import { Message, sessionBus } from "@jellybrick/dbus-next";
import { expect, test } from "vitest";
import { batchWrites } from "../../../agent/systemd/batch-writes.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

async function recordWrites(isBatched: boolean) {
  const bus = sessionBus({ busAddress: `unix:path=${createTemporaryFolder()}/absent` });
  await new Promise((resolve) => bus.on("error" as "connect", () => resolve(null)));
  const writes: Buffer[] = [];
  const connection = Reflect.get(bus, "_connection");
  connection.stream = new Writable({
    writev: (chunks, done) => {
      writes.push(Buffer.concat(chunks.map(({ chunk }) => chunk)));
      done();
    },
  });
  if (isBatched) batchWrites(bus);
  for (const [i, call] of ["Get /a Id", "Get /a Job", "Set /a Id", "Get /b Id", "Get /a Id"].entries()) {
    const [member = "", path = "", name] = call.split(" ");
    connection._write(new Message({ serial: 70_000 + i, member, path, signature: "ss", body: ["a.Unit", name] }));
  }
  await turn();
  return writes;
}

test("the bytes are those of the library, in one write", async () => {
  const plain = await recordWrites(false);
  expect(plain).toHaveLength(5);
  expect(await recordWrites(true)).toEqual([Buffer.concat(plain)]);
});
