import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { agentConfigSchema } from "../../../shared/config/agent.ts";
import { keepNatsServers, natsOf } from "../../../shared/identity/nats-servers.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

function stateFolder(): string {
  const state = createTemporaryFolder();
  mkdirSync(join(state, "identity"));
  return state;
}
const serversOf = (state: string, nats = {}) => natsOf(agentConfigSchema.parse({ state, nats })).servers;

test("a controller's own loopback means the host at which this one joined", () => {
  const state = stateFolder();
  const told = ["nats://127.0.0.1:4222", "localhost:4223", "nats://nats-2.example.com:4222", "nats://[::1]:4222"];
  keepNatsServers(state, "db-admin:7410", told);
  expect(serversOf(state)).toEqual([
    "nats://db-admin:4222",
    "db-admin:4223",
    "nats://nats-2.example.com:4222",
    "nats://db-admin:4222",
  ]);
  keepNatsServers(state, "[fd00::7]:7410", ["nats://127.0.0.1:4222"]);
  expect(serversOf(state)).toEqual(["nats://[fd00::7]:4222"]);
});

test("servers in agent.yaml count more than those that the host was told", () => {
  const state = stateFolder();
  keepNatsServers(state, "db-admin:7410", ["nats://127.0.0.1:4222"]);
  expect(serversOf(state, { servers: ["nats://elsewhere:4222"] })).toEqual(["nats://elsewhere:4222"]);
});

test("a host that was told none asks its own", () => {
  expect(serversOf(stateFolder())).toEqual(["nats://127.0.0.1:4222"]);
});
