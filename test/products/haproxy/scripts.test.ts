/** HAProxy's scripts, on what a real HAProxy 2.6 answered. */
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { execa } from "execa";
import { expect, onTestFinished, test } from "vitest";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

async function runScript(answer: string, ...words: string[]) {
  const socket = join(createTemporaryFolder(), "admin.sock");
  const heard: string[] = [];
  const server = createServer({ allowHalfOpen: true }, (client) =>
    client.once("data", (line) => {
      heard.push(String(line).trim());
      client.end(answer);
    }),
  ).listen(socket);
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return { ...(await execa("sh", ["shared/products/haproxy/haproxy.sh", socket, ...words], { reject: false })), heard };
}

test("a drain shows also on a server that is down, and maintenance is never taken for one", async () => {
  const { stdout } = await runScript(readFileSync("test/fixtures/haproxy/state-2.6.txt", "utf8"), "state");
  const { servers } = JSON.parse(stdout);
  expect(servers[0]).toMatchObject({ backend: "all", address: "127.0.0.1:6432" });
  expect(servers.map(({ name, health, drained, connections }: never) => [name, health, drained, connections])).toEqual([
    ["busy", "up", false, 1],
    ["drained", "up", true, 0],
    ["kept", "down", false, 0],
    ["dead", "down", true, 0],
    ["failing", "changing", false, 0],
  ]);
});

test("a socket without level admin is an error", async () => {
  const { exitCode, stderr } = await runScript("operator\n\n", "state");
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining("needs level admin; it answered: operator")]);
});

test("a route takes the old leader down before the new one up, and any answer is an error", async () => {
  const { exitCode, heard } = await runScript("\n\n", "route", "w/a,w/b", "w/c");
  expect(exitCode).toBe(0);
  expect(heard).toEqual(["set server w/a health down;set server w/b health down;set server w/c health up"]);
  expect(await runScript("No such server.\n\n", "drain", "w/x")).toMatchObject({
    exitCode: 1,
    stderr: "No such server.",
  });
});

test.each(["\n", "\r\n"])("the configuration tells the admin socket and the leader's backends", async (end) => {
  const file = join(createTemporaryFolder(), "haproxy.cfg");
  const lines = [
    ...["global", " stats socket /run/read.sock level user", " stats socket unix@/run/a.sock mode 600 level admin"],
    ...["frontend in", " default_backend writer", " bind 10.0.0.1:5000"],
    ...["backend writer", " option httpchk", " http-check send meth OPTIONS uri /primary", " server a a:5432 check"],
    ...["listen reader", " bind *:5001", " option httpchk GET /replica?lag=1MB # not /primary"],
    ...["listen sample", " bind :5002", " option httpchk", " server a a:5432 check port 8008"],
    ...[
      "listen readers",
      " bind :5003",
      " option httpchk",
      " http-check send uri /replica",
      " server a a:1 check port 8008",
    ],
  ];
  writeFileSync(file, lines.join(end));
  const { stdout } = await execa("sh", ["shared/products/haproxy/find.sh"], { env: { SERVER_config: file } });
  expect(stdout).toBe(
    "socket=/run/a.sock\nbackends=writer,leader,5000 reader,any,5001 sample,leader,5002 readers,any,5003",
  );
});
