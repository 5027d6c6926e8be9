/** HAProxy's state and actions, on what real ones answered. */
import { once } from "node:events";
import { chownSync, readFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createProgramHost } from "../../../agent/host/program-host.ts";
import { formatId, mergeServers, parseState, STATE_REQUEST } from "../../../shared/products/haproxy/answers.ts";
import { readProcesses } from "../../../shared/products/haproxy/processes.ts";
import { run } from "../../../shared/products/haproxy/program.ts";
import { describeUnit, inspect } from "../../support/inspected-host.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const readAnswer = (name: string): string => readFileSync(`test/fixtures/haproxy/${name}.txt`, "utf8");

async function listen(answers: Record<string, string> = {}) {
  const socket = join(createTemporaryFolder(), "admin.sock");
  const changes: string[] = [];
  const server = createServer((client) =>
    client.once("data", (data) => {
      const line = String(data).trim();
      if (!line.startsWith("show")) changes.push(line);
      client.end(line === STATE_REQUEST ? readAnswer("set-ups-2.6") : (answers[line] ?? "\n"));
    }),
  ).listen(socket);
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return { socket, changes };
}

test("a drain shows also on a server that is down, and maintenance is never taken for one", () => {
  const { servers } = parseState("/s", readAnswer("state-2.6"));
  expect(servers[0]).toMatchObject({ backend: "all", address: "127.0.0.1:6432" });
  expect(servers.map(({ name, health, drained, connections }) => [name, health, drained, connections])).toEqual([
    ["busy", "up", false, 1],
    ["drained", "up", true, 0],
    ["kept", "down", false, 0],
    ["dead", "down", true, 0],
    ["failing", "changing", false, 0],
  ]);
});

test.each(["2.2", "2.6"])("HAProxy %s shows SRV records, weights, tracking and missing checks", (version) => {
  const { servers } = parseState("/s", readAnswer(`set-ups-${version}`));
  expect(Object.fromEntries(servers.map((one) => [formatId(one), one]))).toMatchObject({
    "srv/s1": { health: "up", hostName: "pg-1.test", excluded: "" },
    "srv/s2": { health: "down", excluded: "it is in maintenance" },
    "plain/b": { excluded: "its weight is 0", isChecked: false },
    "checked/a": { isChecked: true },
    "tracking/a": { tracks: "checked/a" },
  });
});

test("a socket without level admin, and an answer that is cut off, are errors", () => {
  const answer = readAnswer("state-2.6");
  expect(() => parseState("/s", `${answer}Permission denied\n\n`)).toThrow("/s needs level admin");
  expect(() => parseState("/s", answer.slice(0, answer.indexOf("all,kept")))).toThrow("did not list");
});

test("a route takes the old leader down before the new one up, in the servers that they track", async () => {
  const { socket, changes } = await listen();
  await run([socket, "route", "tracking/a,checked/a", "tracking/b"], createProgramHost());
  expect(changes).toEqual(["set server checked/a health down", "set server checked/b health up"]);
});

test("a drain clears the server from its stick table, and any answer to a change is an error", async () => {
  const { socket, changes } = await listen({
    "show table": "# table: sticky, type: ip, size:1, used:1\n\n",
    "set server w/x state drain": "No such server.\n\n",
  });
  await run([socket, "drain", "sticky/b"], createProgramHost());
  expect(changes).toEqual(["set server sticky/b state drain", "clear table sticky data.server_id eq 2"]);
  await expect(run([socket, "drain", "w/x"], createProgramHost())).rejects.toThrow("No such server.");
});

test("with nbproc every process must have a socket of its own", async () => {
  const first = readAnswer("set-ups-2.2").replace("Nbproc: 1", "Nbproc: 2");
  const second = first.replace("Pid: ", "Pid: 1").replace(/(plain 1 a \S+ 2) 0/, "$1 8");
  const read = (sockets: string) =>
    readProcesses(async (path, line) => (line.includes("cli") ? sockets : path === "/a" ? first : second), "/a");
  expect((await read("unix@/a admin all\n")).whyIncomplete).toContain("2 processes");
  const { reached, whyIncomplete } = await read("unix@/a admin 1\nunix@/b admin 2\nsockpair@4 admin 1\n");
  expect(whyIncomplete).toBe("");
  expect(mergeServers(reached).filter((one) => one.partlyDrained)).toMatchObject([
    { backend: "plain", connections: 12 },
  ]);
});

test.runIf(process.getuid?.() === 0)("for a proxy of another user, root asks only that user's socket", async () => {
  const { socket } = await listen();
  const ask = () => inspect("haproxy/state", describeUnit(["/bin/true"], { User: "nobody" }), { socket });
  await expect(ask()).rejects.toThrow("does not belong to nobody");
  chownSync(socket, 65534, 65534);
  expect(await ask()).toHaveProperty("servers.length", 12);
});
