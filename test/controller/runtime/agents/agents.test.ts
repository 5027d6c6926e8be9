/** Calls that break off, over real sockets. */
import { once } from "node:events";
import { constants, createServer } from "node:http2";
import { expect, onTestFinished, test } from "vitest";
import { connectAgents } from "../../../../controller/runtime/agents/agents.ts";
import { sendCommand } from "../../../../controller/runtime/agents/command-delivery.ts";
import { systemClock } from "../../../../shared/clock.ts";
import { unary } from "../../../../shared/grpc/handlers.ts";
import { serve } from "../../../../shared/grpc/server.ts";
import { AGENT_SERVICE, AgentClient } from "../../../../shared/wire/agent-client.ts";
import { temporarySocket } from "../../../support/temporary-socket.ts";

const REQUEST = { id: "shop.1/0/n1/stop/1", node: {}, action: "stop", parameters: {} };

function connectTo(address: string) {
  const agents = connectAgents({ addressOf: () => address, certificates: undefined, fence: () => ({}) });
  onTestFinished(agents.end);
  return agents;
}

test.each(["NO_ERROR", "CANCEL", "INTERNAL_ERROR", "PROTOCOL_ERROR", "ENHANCE_YOUR_CALM"] as const)(
  "a stream that is reset with %s is unanswered",
  async (code) => {
    const address = temporarySocket();
    const server = createServer().on("stream", (stream) =>
      stream.on("error", () => {}).close(constants[`NGHTTP2_${code}`]),
    );
    onTestFinished(() => void server.close());
    await once(server.listen(address.slice("unix:".length)), "listening");
    await expect(connectTo(address).execute("h1", REQUEST)).rejects.toMatchObject({ code: "agent-away" });
  },
);

test("a command whose agent shuts down during Execute gets its outcome from the next agent", async ({ signal }) => {
  const address = temporarySocket();
  const startAgent = (stop: AbortController, answer: () => unknown) => {
    onTestFinished(() => stop.abort());
    const Settle = unary(
      () => ({ commands: [{ outcome: "VOID" }] }),
      () => {},
    );
    const handlers = { Execute: unary(answer, () => {}), Settle };
    const services = [{ name: AGENT_SERVICE, definition: AgentClient.service, handlers }];
    return serve({ address, services, admit: () => {}, signal: stop.signal });
  };
  const sigterm = new AbortController();
  const first = await startAgent(sigterm, () => new Promise(() => sigterm.abort()));
  const delivery = {
    agents: connectTo(address),
    host: "h1",
    id: REQUEST.id,
    signal,
    clock: systemClock,
    onUnavailable: () => {},
  };
  const outcome = sendCommand(delivery, REQUEST, () => true);
  await first.closed;
  await startAgent(new AbortController(), () => ({ command: { outcome: "EXITED" } }));
  expect((await outcome)?.ended).toEqual({ outcome: "exited", code: 0 });
});
