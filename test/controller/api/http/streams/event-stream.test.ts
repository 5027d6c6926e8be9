/** A stream whose reader has gone, with an answer as HTTP/2 has it: it does not say later that it was closed. */
import { EventEmitter } from "node:events";
import type { ServerResponse } from "node:http";
import { expect, test } from "vitest";
import { EventStream } from "../../../../../controller/api/http/streams/event-stream.ts";

test("sending to a reader who is gone fails, and does not wait for it", async () => {
  const answer = Object.assign(new EventEmitter(), { writeHead: () => {}, write: () => false, end: () => {} });
  const stream = new EventStream(answer as unknown as ServerResponse, "ndjson");
  answer.emit("close");
  await expect(stream.send({ event: "status", data: {} })).rejects.toThrow("the reader of this stream is gone");
  stream.end();
});
