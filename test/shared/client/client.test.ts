/** What the client repeats after a lost answer. A server on loopback loses the first answer to each request, and counts them. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { MusterClient } from "../../../shared/client/generated/client.js";

async function openClient() {
  const received: string[] = [];
  const server = createServer(({ method, url, headers, socket }, response) => {
    if (url === "/leader") return void response.end();
    const request = `${method} ${url} ${headers["idempotency-key"] ?? ""}`.trim();
    const isFirst = !received.includes(request);
    received.push(request);
    if (isFirst) socket.destroy();
    else response.end(JSON.stringify({ id: "db.1", state: "done", endedMs: 1 }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  const controllers = ["http://127.0.0.1:1", `http://127.0.0.1:${(server.address() as AddressInfo).port}`];
  return { received, muster: new MusterClient({ controllers }) };
}

test("a plan, a start and a read are repeated, and the start with the same key", async () => {
  const { received, muster } = await openClient();
  const { id } = await muster.startRun("db", { verb: "restart" }, { key: "k" });
  expect((await muster.followRun(id)).state).toBe("done");
  expect(received).toEqual(
    ["POST /v1/clusters/db/plans", "POST /v1/clusters/db/runs k", "GET /v1/runs/db.1"].flatMap((one) => [one, one]),
  );
});

test("a retry is never sent twice", async () => {
  const { received, muster } = await openClient();
  await expect(muster.api.retry("db.1", { node: "a" })).rejects.toMatchObject({ code: "answer-lost" });
  expect(received).toHaveLength(1);
});

test("a review that throws starts nothing", async () => {
  const { received, muster } = await openClient();
  const review = () => Promise.reject(new Error("not tonight"));
  await expect(muster.startJob({ verb: "stop", all: true }, { review })).rejects.toThrow("not tonight");
  expect(new Set(received)).toEqual(new Set(["POST /v1/orders/plans"]));
});

test("without a leader it says what each controller has answered", async () => {
  const muster = new MusterClient({ controllers: ["http://127.0.0.1:2"], leaderWithinMs: 0 });
  await expect(muster.api.getStatus()).rejects.toMatchObject({
    code: "no-leader",
    message: expect.stringContaining("ECONNREFUSED"),
  });
});
