import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { execa } from "execa";
import { expect, onTestFinished, test } from "vitest";
import { CONFIRMED_FOR_MS, ConfirmedListings } from "../../../agent/probes/confirmed-listings.ts";
import { readWith } from "../../../agent/probes/kinds/command.ts";
import { contradictions } from "../../../shared/definition/validation/contradictions.ts";
import { calm, definition, folder } from "./support.ts";

/** Answers with the file that is named after the method or the path. */
const SERVER = `const fs = require("node:fs");
const isUnix = __filename.endsWith("supervisord");
require("node:http").createServer(async (request, response) => {
  const name = /supervisor[.](\\w+)/.exec((await request.toArray()).join(""))?.[1] ?? request.url.slice(1);
  fs.appendFileSync("asked", name + " ");
  response.end(fs.readFileSync(name));
}).listen(isUnix ? { path: __dirname + "/sock.7" } : { host: "127.0.0.1", port: 0 }, () => {
  if (isUnix) fs.renameSync("sock.7", "sock");
  console.log("ready");
});`;

async function startServer(server: string, format: string, stdout: string) {
  const cwd = folder();
  const write = (name: string, text: string) => writeFileSync(`${cwd}/${name}`, text);
  write(server, SERVER);
  const child = execa(process.execPath, [`${cwd}/${server}`], { cwd, reject: false });
  const stop = async () => void (await Promise.all([child.kill(), child]));
  onTestFinished(stop);
  await once(child.stdout, "data");
  const state = { nowMs: 0, stdout };
  const listings = new ConfirmedListings({ now: () => state.nowMs });
  const runCommand = async () => {
    const raw = { exit: 0, stdout: state.stdout, stderr: "" };
    return { yields: readWith(format, raw), raw };
  };
  const listOwnPids = async () => [child.pid ?? 0];
  const look = () => listings.read({ key: "", server, format, withinMs: 600_000, listOwnPids, runCommand }, calm());
  const runsCommand = async () => "raw" in (await look());
  expect(await runsCommand()).toBe(true);
  return { write, stop, state, look, runsCommand, readAsked: () => readFileSync(`${cwd}/asked`, "utf8") };
}

const SERVICE = Object.entries({
  name: "engine",
  group: "apps",
  statename: "RUNNING",
  description: "pid 7, uptime 0:01:00",
})
  .map(([name, text]) => `<member>\n<name>${name}</name>\n<value><string>${text}</string></value>\n</member>\n`)
  .join("");
const SERVICES = `<methodResponse><struct>\n${SERVICE}</struct></methodResponse>\n`;

test("supervisord answers only for the services that the command has listed", async () => {
  const { write, stop, look, runsCommand } = await startServer(
    "supervisord",
    "supervisorctl",
    "apps:engine   RUNNING   pid 7, uptime 0:00:01",
  );
  write("getAPIVersion", "<string>3.0</string>");
  for (const [from, to] of [
    ["pid 7", "pid 8"],
    ["apps", "engine"],
    ["</struct>", "</struct><struct></struct>"],
    ["</methodResponse>", ""],
    ["<struct>", "<fault><struct>"],
  ] as const) {
    write("getAllProcessInfo", SERVICES.replace(from, to));
    expect(await runsCommand(), to).toBe(true);
  }
  write("getAllProcessInfo", SERVICES);
  expect((await look()).yields).toMatchObject({ value: { services: [{ detail: "pid 7, uptime 0:01:00" }] } });
  await stop();
  expect(await runsCommand()).toBe(true);
});

test("supervisord itself tells that one of its services has ended", async () => {
  const listed = "apps:engine   RUNNING   pid 7\napps:egress   RUNNING   pid 8";
  const { write, look } = await startServer("supervisord", "supervisorctl", listed);
  const ended = SERVICE.replace("engine", "egress").replace("RUNNING", "EXITED").replace("pid 7, uptime", "Dec 28");
  write("getAPIVersion", "<string>3.0</string>");
  write("getAllProcessInfo", SERVICES.replace("</struct>", `</struct><struct>${ended}</struct>`));
  expect((await look()).yields).toMatchObject({ value: { services: [{ pid: 7 }, { state: "EXITED", pid: null }] } });
});

test.each([
  [{ format: "json" }, "no server can confirm the format json"],
  [{ format: "patronictl", psqlSocket: "/s" }, "cannot have both `confirmedBy` and `psqlSocket`"],
])("a definition cannot combine confirmedBy with %j", (keys, message) => {
  const value = definition({ probes: { list: { run: ["/list"], confirmedBy: "patroni", ...keys } } });
  expect(JSON.stringify(contradictions({ file: "toy.yaml", text: "", lineOf: () => 1, value }))).toContain(message);
});

const LISTED = "Member\tHost\tRole\tState\tTL\tLag in MB\na\ta:10520\tReplica\trunning\t2\t0\n";
const MEMBER = { name: "a", host: "a", port: 10520, role: "replica", state: "running", timeline: 2, lag: 4096 };

test("Patroni confirms only the same members, and only a recent listing that worked", async () => {
  const { write, state, runsCommand } = await startServer("patroni", "patronictl", LISTED);
  write("health", '{"patroni": {"version": "3.0.2"}}');
  const changes = [
    { role: "leader" },
    { state: "stopped" },
    { timeline: 3 },
    { port: 5432 },
    { lag: 1e6 },
    { lag: "unknown" },
    { replay_lag: 1e6 },
  ];
  for (const cluster of [
    ...changes.map((change) => ({ members: [{ ...MEMBER, ...change }] })),
    { members: [MEMBER], pause: true },
    { members: [MEMBER, MEMBER] },
    {},
  ]) {
    write("cluster", JSON.stringify(cluster));
    expect(await runsCommand(), JSON.stringify(cluster)).toBe(true);
  }
  write("cluster", JSON.stringify({ members: [MEMBER] }));
  state.nowMs += CONFIRMED_FOR_MS - 1;
  expect(await runsCommand()).toBe(false);
  state.nowMs += 1;
  state.stdout = "Traceback";
  expect([await runsCommand(), await runsCommand()]).toEqual([true, true]);
});

test("Patroni 1, which lists members from its memory, is asked only for its version", async () => {
  const { write, runsCommand, readAsked } = await startServer("patroni", "patronictl", LISTED);
  write("health", '{"patroni": {"version": "1.6.5"}}');
  expect([await runsCommand(), await runsCommand()]).toEqual([true, true]);
  expect(readAsked()).toBe("health ");
});
