/** What an agent accepts as a task. Nothing here runs one. */
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { loadPatching } from "../../../agent/commands/host-commands.ts";
import { inspectTask, resolveTask } from "../../../agent/commands/tasks.ts";
import { agentConfigSchema } from "../../../shared/config/agent.ts";

const run = ["/bin/true"];

/** `file` stands for agent.yaml. */
async function resolve(config: object, file = "/bin/sh", action = "task.change", given = {}) {
  const patching = loadPatching(agentConfigSchema.parse(config), [file]);
  const { digest } = await inspectTask(patching, action, "db");
  const node = { cluster: "db", node: "a", roles: ["leaf", "sql"] };
  return resolveTask({ id: `db.7/2/a/${action}/1`, node, action, parameters: { digest, ...given } } as never, patching);
}

test("a task is told its cluster, node, roles and run", async () => {
  expect(await resolve({ tasks: { change: { run, user: "memsql" } } })).toMatchObject({
    argv: run,
    user: "memsql",
    env: { MUSTER_CLUSTER: "db", MUSTER_NODE: "a", MUSTER_ROLES: "leaf,sql", MUSTER_RUN: "db.7" },
  });
});

test("a task is told its node's id, port and data folder, unless a script could misread them", async () => {
  const tell = async (given: object) =>
    (await resolve({ tasks: { change: { run } } }, undefined, undefined, given)).env;
  expect(await tell({ id: "A1", port: "3307", data: "/srv/leaf-1/data" })).toMatchObject({
    MUSTER_NODE_ID: "A1",
    MUSTER_PORT: "3307",
    MUSTER_DATA: "/srv/leaf-1/data",
  });
  for (const data of ["/", "data", "/srv/../etc", "/srv/a b", "/srv/$HOME", "/srv/*", "/srv\n"])
    expect(await tell({ data, id: "-rf", port: "0", PATH: "/tmp" }), data).toEqual(await tell({}));
});

test("a task gets a login shell only if it asks for one", async () => {
  expect(await resolve({ tasks: { change: { run, login: true } } })).toMatchObject({ login: true });
  expect(await resolve({ tasks: { change: { run } } })).toMatchObject({ login: false });
});

test("an observing agent runs no task, and no agent one that it does not have", async () => {
  await expect(resolve({ tasks: { change: { run } }, observeOnly: true })).rejects.toThrow(/observe/);
  await expect(resolve({}, undefined, "task.constructor")).rejects.toThrow("no such task");
  await expect(resolve({ tasks: { change: { run } } }, undefined, "undo.change")).rejects.toThrow("no undo");
});

test("a root task is refused if others can write its program, script, undo or agent.yaml", async () => {
  const dir = mkdtempSync(join(tmpdir(), "muster-tasks-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const open = join(dir, "open");
  writeFileSync(open, "");
  chmodSync(open, 0o777);
  for (const change of [{ run: [open] }, { run: ["/bin/sh", open], user: "root" }, { run, undo: [open] }])
    await expect(resolve({ tasks: { change } })).rejects.toThrow("would run as root");
  await expect(resolve({ tasks: { change: { run, user: "memsql" } } }, open)).rejects.toThrow("would run as root");
});

test("a task is refused if its plan showed another command, or agent.yaml keeps it for other clusters", async () => {
  const changed = resolve({ tasks: { change: { run } } }, undefined, undefined, { digest: "0123456789abcdef" });
  await expect(changed).rejects.toThrow("another command for it than the plan showed");
  await expect(resolve({ tasks: { change: { run, clusters: ["wh"] } } })).rejects.toThrow("limits it to wh");
  expect(await resolve({ tasks: { change: { run, clusters: ["wh", "db"] } } })).toMatchObject({ argv: run });
});

test("a task is not told a name that a script could misread", async () => {
  const patching = loadPatching(agentConfigSchema.parse({ tasks: { change: { run } } }), ["/bin/sh"]);
  const { digest } = await inspectTask(patching, "task.change", "db");
  const node = { cluster: "db", node: "a", roles: ["leaf; true"] };
  const request = { id: "db.7/2/a/task.change/1", node, action: "task.change", parameters: { digest } };
  expect(() => resolveTask(request as never, patching)).toThrow("must be plain words");
});

test("a plan learns that the task's user may not execute its program", async () => {
  const patching = loadPatching(agentConfigSchema.parse({ tasks: { change: { run, user: "memsql" } } }), ["/bin/sh"]);
  const task = await inspectTask(patching, "task.change", "db", async ({ user }, programs) => {
    return new Map(programs.map((program) => [program, `${user} may not run ${program}`]));
  });
  expect(task.problem).toBe("memsql may not run /bin/true");
});
