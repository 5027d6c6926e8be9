import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { addOwnCalls } from "../../../../agent/commands/execution/own-call-runner.ts";
import type { Runner, StartRequest } from "../../../../agent/commands/execution/runner.ts";
import { createTemporaryFolder } from "../../../support/temporary-folder.ts";

const NEVER = new AbortController().signal;
const CALL = ["/usr/bin/muster-agent", "call"] as const;

async function startCommand(argv: StartRequest["argv"], user: string | null = null) {
  const units: Runner = {
    name: "systemd",
    start: vi.fn(async () => ({ started: "yes" as const })),
    find: async () => ({ is: "absent", reason: "no unit" }),
    ...{ changed: vi.fn(), terminate: vi.fn(), tidy: vi.fn(), close: vi.fn() },
  };
  const intent = { id: "c.1/0/lb/drain/1", argv: [...argv], boot: "b1" } as StartRequest["intent"];
  const output = `${createTemporaryFolder()}/output`;
  const runner = addOwnCalls(units, "b1");
  await runner.start({ intent, argv, user, output });
  const readEnd = async () => {
    await runner.changed(intent, NEVER);
    return { ...(await runner.find(intent)), output: readFileSync(output, "utf8") };
  };
  return { units, runner, intent, readEnd };
}

test("a proxy's command starts no unit, and its error is its output", async () => {
  const { units, readEnd } = await startCommand([...CALL, "haproxy", `${createTemporaryFolder()}/s`, "drain", "a/b"]);
  expect(await readEnd()).toEqual({ is: "exited", exitCode: 1, output: expect.stringContaining("there is no socket") });
  expect(units.start).not.toHaveBeenCalled();
});

test.each<StartRequest["argv"]>([
  [...CALL, "pgbouncer", "nobody", "/nowhere", "1", "route"],
  [...CALL, "galera", "bootstrap"],
  [...CALL, "constructor"],
  ["/usr/local/bin/wrapper", "call", "haproxy"],
])("%s %s %s is started as a process", async (program, ...args) => {
  const { units, runner, intent } = await startCommand([program, ...args]);
  expect(units.start).toHaveBeenCalledOnce();
  expect(await runner.find(intent)).toMatchObject({ reason: "no unit" });
});

test("a call that waits can be cancelled, and the next agent does not guess its result", async () => {
  const socket = `${createTemporaryFolder()}/s`;
  const server = createServer().listen(socket);
  onTestFinished(() => void server.close());
  const connected = once(server, "connection");
  const { units, runner, intent, readEnd } = await startCommand([...CALL, "haproxy", socket, "drain", "a/b"]);
  await connected;
  expect(await runner.find(intent)).toEqual({ is: "running" });
  expect(await addOwnCalls(units, "b1").find(intent)).toEqual({
    is: "absent",
    reason: expect.stringContaining("the agent ended"),
  });
  expect(await runner.terminate(intent)).toBe(true);
  expect(await readEnd()).toMatchObject({ exitCode: 1, output: expect.stringContaining("aborted") });
});

test.runIf(process.getuid?.() === 0)("a command of another user gets none of root's rights", async () => {
  const argv = [...CALL, "pgbouncer", "root", createTemporaryFolder(), "1", "state"] as const;
  expect((await (await startCommand(argv, "nobody")).readEnd()).output).toContain("EACCES");
  expect((await (await startCommand(argv)).readEnd()).output).toContain("ENOENT");
});
