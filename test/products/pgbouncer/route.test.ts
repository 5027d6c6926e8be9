/** PgBouncer's answers and files. The lab has the real console. */
import fs from "node:fs";
import { connect, createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { describeDatabases, parseAnswer } from "../../../shared/products/pgbouncer/answers.ts";
import { changeHosts, readConfiguration } from "../../../shared/products/pgbouncer/configuration.ts";
import { route } from "../../../shared/products/pgbouncer/route.ts";
import { evaluateLoading } from "../../../shared/products/pgbouncer/try-loading.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const change = async (files: Record<string, string>, ...databases: string[]) =>
  Object.fromEntries(
    changeHosts(await readConfiguration("main", async (name) => files[name] ?? ""), databases, "new.example"),
  );

test.each([
  "[databases]\n* = host=OLD port=5432",
  "[databases]\r\n  a=port=1 host = OLD\r\n'b' = host=OLD\r\n* = host=kept\r\n",
  "[databases]\n;a = host=kept\na = host=kept\na = password='it''s host=kept' host=OLD\n* = host=OLD\n[peers]\na = host=kept",
])("only the host that counts is changed in %j", async (main) => {
  expect(await change({ main }, "a", "b")).toEqual({ main: main.replaceAll("OLD", "new.example") });
});

test("a section continues into included files", async () => {
  const files = { main: "[databases]\n%include one file\n", "one file": "%include two", two: "a = host='x'" };
  expect(await change(files, "a")).toEqual({ two: "a = host=new.example" });
});

test.each([
  ["[databases]\nb = host=x", "main has no line for a"],
  ["[databases]\na = port=1\n* = host=x", "the line for a in main has no host"],
  ["%include main", "main includes itself"],
])("%j cannot be changed", (main, message) => expect(change({ main }, "a")).rejects.toThrow(message));

/** A console that answers each command, and refuses those that `errors` names. Returns the commands of each packet. */
async function routeBehindConsole(paused: string[], errors: Record<string, string>): Promise<string[][]> {
  const folder = createTemporaryFolder();
  const [socket, config] = [`${folder}/socket`, `${folder}/pool.ini`];
  fs.writeFileSync(config, "[databases]\n* = host=old\n");
  const encode = (type: string, body: string) => `${type}\0\0\0${String.fromCharCode(body.length + 4)}${body}`;
  const rows = ["a", "b"].map((name) => encode("D", `\0\x02\0\0\0\x01${name}\0\0\0\x03new`));
  const table = encode("T", `\0\x02name${"\0".repeat(19)}host${"\0".repeat(19)}`) + rows.join("");
  const packets: string[][] = [];
  const server = createServer((client) =>
    client.on("data", async (packet) => {
      const commands = String(packet).match(/(user|SHOW|RE)[\w "]*/g) ?? [];
      packets.push(commands);
      for (const command of commands) {
        const refusal = errors[command] ? encode("E", `M${errors[command]}\0\0`) : "";
        client.write((command === "SHOW DATABASES" ? table : refusal) + encode("Z", "I"));
        await sleep(1);
      }
    }),
  ).listen(socket);
  onTestFinished(() => void server.close());
  await route(
    { user: "", open: async () => connect(socket), databases: ["a", "b"], id: "1" },
    "new",
    { config, folder },
    paused,
  );
  return packets;
}

test("the moved databases that the run has paused are resumed in one packet with the reload", async () => {
  const expired = { 'RESUME "a"': "database a is not paused" };
  expect(await routeBehindConsole(["a", "c"], expired)).toContainEqual(["RELOAD", 'RESUME "a"']);
  await expect(routeBehindConsole(["a"], { ...expired, RELOAD: "it failed" })).rejects.toThrow("RELOAD: it failed");
});

test("an error in the files is reported by its place alone, and silence proves nothing", () => {
  const log = '[7] ERROR invalid value "password=secret bad=1" for parameter z in configuration (/etc/db.ini:4)';
  expect(evaluateLoading(log, "/m")[0]?.why).toBe(
    "PgBouncer finds an error in /etc/db.ini:4, so its reload would fail",
  );
  expect(evaluateLoading("[7] ERROR unknown parameter: pgbouncer/muster_end_of_check", "/m")).toEqual([]);
  expect(evaluateLoading("", "/m")).toMatchObject([{ kind: "unchecked" }]);
});

test("a connected user with session pooling rules out the pause of that database", () => {
  const pools = ["a", "b"].map((database, i) => ({ database, user: "etl", pool_mode: "session", cl_active: `${i}` }));
  const databases = describeDatabases([{ name: "a" }, { name: "b" }], pools, { pool_mode: "transaction" });
  expect(databases.map(({ cannotPause }) => cannotPause)).toEqual(["", expect.stringContaining("the user etl")]);
});

test("an answer is complete only with its last byte", () => {
  const columns = `T\0\0\0\x2e\0\x02a${"\0".repeat(19)}b${"\0".repeat(19)}`;
  const bytes = Buffer.from(`${columns}D\0\0\0\x0f\0\x02\xff\xff\xff\xff\0\0\0\x01xZ\0\0\0\x05I`, "latin1");
  expect(parseAnswer(bytes)).toEqual({ rows: [{ a: "", b: "x" }], error: "", isComplete: true });
  for (let end = 0; end < bytes.length; end++) expect(parseAnswer(bytes.subarray(0, end)).isComplete).toBe(false);
});
