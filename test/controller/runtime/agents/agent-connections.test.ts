import { connectivityState } from "@grpc/grpc-js";
import { afterEach, expect, test, vi } from "vitest";
import { AgentConnections, type Client } from "../../../../controller/runtime/agents/agents.ts";
import { unary } from "../../../../shared/grpc/handlers.ts";
import { serve } from "../../../../shared/grpc/server.ts";
import { AGENT_SERVICE, AgentClient } from "../../../../shared/wire/agent-client.ts";
import { temporarySocket } from "../../../support/temporary-socket.ts";

const IDLE_MS = 50;
const closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

async function agents() {
  const stop = new AbortController();
  const Describe = unary(
    () => ({ host: "h" }),
    () => {},
  );
  const served = await serve({
    address: temporarySocket(),
    services: [{ name: AGENT_SERVICE, definition: AgentClient.service, handlers: { Describe } }],
    admit: () => {},
    signal: stop.signal,
  });
  closing.push(() => {
    stop.abort();
    return served.closed;
  });
  const connections = new AgentConnections(() => served.address, undefined, IDLE_MS);
  closing.push(() => connections.end());
  return connections;
}

const describeIt = (client: Client) =>
  new Promise((resolve, reject) => {
    client.describe({}, (error, described) => (error ? reject(error) : resolve(described?.host)));
  });
const isClosed = (client: Client) => client.getChannel().getConnectivityState(false) === connectivityState.SHUTDOWN;

test("a connection that is no longer used is closed, and the next call opens another one", async () => {
  const connections = await agents();
  const first = connections.take("h");
  expect(await describeIt(first.client)).toBe("h");
  first.release();
  await vi.waitFor(() => expect(isClosed(first.client)).toBe(true), { timeout: 60_000 });
  const second = connections.take("h");
  expect(await describeIt(second.client)).toBe("h");
  second.release();
});

test("a connection with an open call stays", async () => {
  const connections = await agents();
  const [watching, asking, elsewhere] = [connections.take("h"), connections.take("h"), connections.take("other")];
  expect(asking.client).toBe(watching.client);
  asking.release();
  elsewhere.release();
  // By then the other host's connection, released later, was idle for long enough.
  await vi.waitFor(() => expect(isClosed(elsewhere.client)).toBe(true), { timeout: 60_000 });
  expect(isClosed(watching.client)).toBe(false);
  expect(await describeIt(watching.client)).toBe("h");
  watching.release();
});

test("a routine call closes the connection that it opened, and leaves one that others use", async () => {
  const connections = await agents();
  const [only, used] = [connections.take("h", true), connections.take("other")];
  const routine = connections.take("other", true);
  expect(await describeIt(only.client)).toBe("h");
  only.release();
  routine.release();
  expect(isClosed(only.client)).toBe(true);
  used.release();
  expect(isClosed(used.client)).toBe(false);
});

test("of over a thousand idle connections, the one that was used longest ago is closed", async () => {
  const connections = await agents();
  const use = (host: string): Client => {
    const { client, release } = connections.take(host);
    release();
    return client;
  };
  const busy = connections.take("busy");
  const clients = Array.from({ length: 1024 }, (_, i) => use(`h${i}`));
  use("h0");
  use("one-more");
  expect(clients.flatMap((client, i) => (isClosed(client) ? i : []))).toEqual([1]);
  expect(isClosed(busy.client)).toBe(false);
});
