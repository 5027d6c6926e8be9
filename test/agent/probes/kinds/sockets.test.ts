import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer as createHttp } from "node:http";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { httpProbe } from "../../../../agent/probes/kinds/http.ts";
import { parseTarget, tcpProbe } from "../../../../agent/probes/kinds/tcp.ts";
import { readListeners } from "../../../../agent/probes/listening-ports.ts";
import { calm, folder } from "../support.ts";

async function listen(server: Server, host = "127.0.0.1"): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, host, resolve));
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}
async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}
const nobodyListens = () => ({ kind: "known", ports: new Set<number>() }) as const;

test("a listening port is open and a refused one is closed", async () => {
  const open = await listen(createServer());
  const closed = await freePort();
  const answer = await tcpProbe([String(open), String(closed)], "127.0.0.1", 30_000, nobodyListens, calm());
  expect(answer.yields).toEqual({
    result: "seen",
    value: {
      ports: [
        { port: open, state: "open" },
        { port: closed, state: "closed" },
      ],
    },
  });
});

test("a port that does not answer is unknown, not closed", async () => {
  const port = await silentPort();
  const answer = await tcpProbe([String(port)], "127.0.0.1", 300, nobodyListens, calm());
  expect(answer.yields).toMatchObject({ result: "seen", value: { ports: [{ port, state: "unknown" }] } });
});

test("an unreachable network is unknown, not closed", async () => {
  // The broadcast address: the kernel itself refuses to connect to it.
  const answer = await tcpProbe(["255.255.255.255:80"], "127.0.0.1", 300, nobodyListens, calm());
  expect(answer.yields).toMatchObject({ value: { ports: [{ port: 80, state: "unknown" }] } });
});

test("a port that only another address of this host serves is open although loopback refuses", async () => {
  const port = await listen(createServer(), "127.0.0.9");
  const real = await tcpProbe([String(port)], "127.0.0.1", 30_000, () => readListeners("/proc"), calm());
  expect(real.yields).toMatchObject({ value: { ports: [{ port, state: "open" }] } });
  const rehearsed = await tcpProbe([String(port)], "127.0.0.1", 30_000, null, calm());
  expect(rehearsed.yields).toMatchObject({ value: { ports: [{ port, state: "closed" }] } });
});

test("a refused port is unknown if the host's listeners cannot be read", async () => {
  const closed = await freePort();
  const listeners = () => readListeners(join(folder(), "nothing-here"));
  const answer = await tcpProbe([String(closed)], "127.0.0.1", 30_000, listeners, calm());
  expect(answer.yields).toMatchObject({ value: { ports: [{ port: closed, state: "unknown" }] } });
});

test("each of many listeners is found, wherever a read ends in its row", async () => {
  const open = await Promise.all(Array.from({ length: 120 }, () => listen(createServer())));
  for (const wanted of [open, ...open.slice(0, 10).map((port) => [port])]) {
    const found = readListeners("/proc", wanted);
    expect(wanted.filter((port) => found.kind !== "known" || !found.ports.has(port))).toEqual([]);
  }
});

test("listeners are read from both tables, and connections do not count", () => {
  const proc = folder();
  mkdirSync(join(proc, "net"));
  const row = (local: string, state: string) => `   0: ${local} 00000000:0000 ${state} 00000000:00000000\n`;
  writeFileSync(
    join(proc, "net/tcp"),
    `  sl  local_address\n${row("0100007F:2904", "0A")}${row("0100007F:2905", "01")}`,
  );
  writeFileSync(join(proc, "net/tcp6"), row("00000000000000000000000000000000:2918", "0A"));
  expect(readListeners(proc)).toEqual({ kind: "known", ports: new Set([10500, 10520]) });
});

test("a target may include an address", () => {
  expect(parseTarget("10500", "127.0.0.1")).toEqual({ address: "127.0.0.1", port: 10500 });
  expect(parseTarget("10.1.2.3:80", "127.0.0.1")).toEqual({ address: "10.1.2.3", port: 80 });
  expect(parseTarget("[::1]:80", "127.0.0.1")).toEqual({ address: "::1", port: 80 });
});

test("an http answer comes back with status and body, and without the body if that is too long to publish", async () => {
  const bodies = new Map([
    ["/ping", "OK".repeat(5000)],
    ["/page", "OK".repeat(50_000)],
  ]);
  const port = await listen(createHttp((ask, response) => response.writeHead(503).end(bodies.get(ask.url ?? ""))));
  const value = async (path: string) =>
    (await httpProbe({ url: `http://127.0.0.1:${port}${path}` }, 30_000, calm())).yields;
  const rest = { status: 503, json: null, reachable: "yes" };
  expect(await value("/ping")).toEqual({ result: "seen", value: { ...rest, body: bodies.get("/ping") } });
  // A condition that searches the body is unknown.
  expect(await value("/page")).toEqual({ result: "seen", value: rest });
});

test("a body that is JSON comes parsed, also if it is longer than the published text", async () => {
  const list = Array.from({ length: 2000 }, (_, lag) => ({ lag }));
  const bodies = new Map([
    ["/long", JSON.stringify({ value: list })],
    ["/broken", '{"value": '],
    ["/text", "ready"],
    ["/endless", `[${"0,".repeat(150_000)}0]`],
  ]);
  const port = await listen(createHttp((request, response) => response.end(bodies.get(request.url ?? ""))));
  const value = async (path: string) => {
    const { yields } = await httpProbe({ url: `http://127.0.0.1:${port}${path}` }, 10_000, calm());
    if (yields.result !== "seen") throw new Error(yields.reason);
    return yields.value as { body: string; json: unknown };
  };
  expect(await value("/long")).toMatchObject({ json: { value: list }, body: bodies.get("/long") });
  for (const path of ["/broken", "/text", "/endless"]) expect(await value(path)).toMatchObject({ json: null });
});

test("a refused http connection is seen as refused", async () => {
  const answer = await httpProbe({ url: `http://127.0.0.1:${await freePort()}/ping` }, 30_000, calm());
  expect(answer.yields).toEqual({
    result: "seen",
    value: { status: null, body: "", json: null, reachable: "refused" },
  });
});

test("an http server that accepts but sends nothing, or stops half-way, is unknown", async () => {
  const mute = await listen(createServer(() => {}));
  expect(await httpProbe({ url: `http://127.0.0.1:${mute}/` }, 300, calm())).toMatchObject({
    yields: { result: "unknown" },
  });
  const half = await listen(
    createServer((socket) => {
      socket.on("error", () => {});
      socket.write("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nOK");
      setTimeout(() => socket.destroy(), 20);
    }),
  );
  expect(await httpProbe({ url: `http://127.0.0.1:${half}/` }, 30_000, calm())).toMatchObject({
    yields: { result: "unknown" },
  });
});

/** A port with a full backlog: the kernel drops further SYNs without an answer, like a filter. */
async function silentPort(): Promise<number> {
  const program = `
import socket, time
s = socket.socket(); s.bind(("127.0.0.1", 0)); s.listen(0); p = s.getsockname()[1]
held = []
for _ in range(8):
    c = socket.socket(); c.setblocking(False); c.connect_ex(("127.0.0.1", p)); held.append(c)
time.sleep(0.2); print(p, flush=True); time.sleep(300)`;
  const child = spawn("python3", ["-c", program], { stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  const [line] = (await once(child.stdout, "data")) as [Buffer];
  return Number(line);
}

test("a port that this host lists is open without a connection that its server would log", async () => {
  let connections = 0;
  const server = createServer((socket) => socket.end(String(++connections)));
  const port = await listen(server);
  const answer = await tcpProbe(
    [String(port)],
    "127.0.0.1",
    30_000,
    (wanted) => readListeners("/proc", wanted),
    calm(),
  );
  expect(answer.yields).toMatchObject({ value: { ports: [{ port, state: "open" }] } });
  expect((await connect(port, "127.0.0.1").toArray()).join("")).toBe("1");
});
