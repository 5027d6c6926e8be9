/** Answers that only newer servers, or three of them, give. A subscriber of a real server gives them here. */
import { connect } from "nats";
import { expect, onTestFinished, test } from "vitest";
import { stateStream } from "../../../controller/journal/streams.ts";
import { createMessage, ensureStream } from "../../../shared/bus/nats-write.ts";
import { natsScene } from "../../support/nats.ts";

const refusal = (err_code: number, description: string) => ({ error: { code: 400, err_code, description } });
const NO_STORAGE = refusal(10005, "no suitable peers for placement, insufficient storage");

async function answerWith(...answers: object[]) {
  const scene = await natsScene();
  onTestFinished(() => scene[Symbol.asyncDispose]());
  const nc = await connect({ servers: (await scene.start()).url });
  onTestFinished(() => nc.close());
  nc.subscribe("recorded.>", { callback: (_, message) => void message.respond(JSON.stringify(answers.shift())) });
  const manager = await nc.jetstreamManager({ apiPrefix: "recorded", checkAPI: false });
  return Object.assign(nc, { jetstreamManager: async () => manager });
}

test.each([
  ["exists", refusal(10071, "wrong last sequence: 1")],
  ["created", { stream: "S", seq: 1 }],
])("a create behind another one in flight waits for that one's fate: %s", async (outcome, next) => {
  const nc = await answerWith(refusal(10164, "wrong last sequence"), next);
  expect(await createMessage(nc, "recorded.a", Buffer.alloc(0))).toBe(outcome);
});

test("three servers with a small store get the stream without its limit; without any room the error says what to do", async () => {
  const nc = await answerWith(NO_STORAGE, { config: {} }, NO_STORAGE, NO_STORAGE);
  await ensureStream(nc, stateStream(3));
  await expect(ensureStream(nc, stateStream(3))).rejects.toThrow("raise max_file_store");
});

test("a stream keeps its limit when a server is only offline", async () => {
  const nc = await answerWith(refusal(10005, "no suitable peers for placement, peer offline"), { config: {} });
  await expect(ensureStream(nc, stateStream(3))).rejects.toMatchObject({ code: "bus-away" });
});
