/** A real agent gets SIGHUP, as from `systemctl reload`. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { DescribeResponse } from "../../shared/wire/generated/muster/agent/v1/DescribeResponse.ts";
import { AgentHome, Caller, type Done, FENCE, promised, soon } from "./support/agent-process.ts";

const SOON = { timeout: 60_000 };
const SLOW = "c.1/1/n1/slow/1";

async function startAgent({ hasTasks }: { hasTasks: boolean }) {
  const home = new AgentHome();
  onTestFinished(() => home.remove());
  mkdirSync(join(home.folder, "agent.d"));
  const save = (text: string) => writeFileSync(join(home.folder, "agent.d/site.yaml"), text);
  // An agent in a rehearsal offers tasks only on a simulated host.
  const simulated = hasTasks ? `rehearsal: { sysroot: ${home.folder} }\n` : "";
  save(simulated);
  const agent = await home.start();
  const caller = new Caller(agent.address, home.folder);
  onTestFinished(() => caller.close());
  const describe = () =>
    promised((done: Done<DescribeResponse>) => caller.client.describe({ fence: FENCE }, { deadline: soon() }, done));
  const reload = (text: string) => {
    save(simulated + text);
    agent.process.kill("SIGHUP");
  };
  const listTasks = async () => (await describe()).offered?.tasks.map(({ name }) => name);
  return { home, agent, caller, describe, reload, listTasks };
}

test("it takes new tasks without a restart, and keeps them if the next file is invalid", async () => {
  const { agent, describe, reload, listTasks } = await startAgent({ hasTasks: true });
  const { start } = await describe();
  reload("tasks: { change: { run: [/bin/true] } }");
  await expect.poll(listTasks, SOON).toEqual(["change"]);
  for (const [text, cause] of [
    ["tasks: { other: { rn: [/bin/true] } }", "unknown key"],
    ["host: another", "host is also set in"],
    ["patching: { patch: [/etc] }", "is not a file"],
  ] as const) {
    reload(text);
    await expect.poll(agent.log, SOON).toContain(cause);
    expect(await listTasks()).toEqual(["change"]);
  }
  reload("");
  await expect.poll(listTasks, SOON).toEqual([]);
  expect((await describe()).start).toBe(start);
});

test("observeOnly takes effect too, and a running command goes on", async () => {
  const { home, agent, caller, describe, reload } = await startAgent({ hasTasks: false });
  const { start } = await describe();
  await caller.execute(SLOW);
  await expect.poll(() => home.marks(), SOON).toBe(1);
  reload("observeOnly: true");
  await expect.poll(async () => (await describe()).start, SOON).not.toBe(start);
  writeFileSync(join(home.folder, "go"), "");
  expect(await caller.ended(SLOW)).toMatchObject({ outcome: "EXITED", exitCode: 3 });
  const refused = await caller.execute("c.1/2/n1/mark/1").then(JSON.stringify, String);
  expect(refused).toContain("observe");
  expect(home.marks()).toBe(1);
  expect(agent.process.exitCode).toBe(null);
});
