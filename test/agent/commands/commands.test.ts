/**
 * Tests commands with a disk and a runner that the test controls, for timing that real processes cannot be forced into.
 */

import { afterEach, describe, expect, test, vi } from "vitest";
import { Commands } from "../../../agent/commands/commands.ts";
import { interpret, type RunningCommand } from "../../../agent/commands/execution/monitor.ts";
import type { Found, Runner, Started, StartRequest } from "../../../agent/commands/execution/runner.ts";
import { Fence } from "../../../agent/commands/fence.ts";
import { ClosedRuns } from "../../../agent/commands/ledger/closed-runs.ts";
import { Ledger } from "../../../agent/commands/ledger/ledger.ts";
import type { Intent } from "../../../agent/commands/ledger/record.ts";
import { NodeGuard } from "../../../agent/commands/node-guard.ts";
import { systemAccounts } from "../../../agent/host/accounts.ts";
import { systemClock } from "../../../shared/clock.ts";
import { readDefinition } from "../../../shared/definition/load-definition.ts";
import { silentLogger } from "../../../shared/log.ts";
import { DEFINITION, DIGEST } from "../support/agent-process.ts";
import { FaultyDisk } from "../support/faulty-disk.ts";

const SOON = { timeout: 60_000, interval: 10 };
const ID = "c.1/0/n1/mark/1";
const TOKEN = { journal: "j1", epoch: 3 };
const definition = readDefinition("toy", DEFINITION);

class ToyRunner implements Runner {
  readonly name = "detached";
  readonly started: StartRequest[] = [];
  answer: Started = { started: "yes" };
  found: Found = { is: "running" };
  async start(order: StartRequest): Promise<Started> {
    this.started.push(order);
    return this.answer;
  }
  async find(): Promise<Found> {
    return this.found;
  }
  changed(_: Intent, signal: AbortSignal): Promise<void> {
    return systemClock.sleep(5, signal).catch(() => {});
  }
  readonly terminated: string[] = [];
  async terminate({ id }: Intent): Promise<boolean> {
    this.terminated.push(id);
    return false;
  }
  async tidy(): Promise<void> {}
  close(): void {}
}

const living: Commands[] = [];
afterEach(async () => {
  await Promise.all(living.splice(0).map((commands) => commands.stop()));
});

async function rig(
  disk = new FaultyDisk(),
  runner = new ToyRunner(),
  boot = "b1",
  ends: "exit" | "reboot" = "exit",
  clock = systemClock,
) {
  const fence = await Fence.open(disk, "/s");
  await fence.check(TOKEN);
  const toy = {
    ...definition,
    actions: Object.fromEntries(Object.entries(definition.actions).map(([k, a]) => [k, { ...a, ends }])),
  };
  const ledger = await Ledger.open(disk, "/l");
  const ports = {
    ...{ ledger, fence, runner, disk, boot, clock, log: silentLogger(), accounts: systemAccounts() },
    closed: await ClosedRuns.open(disk, "/s"),
    rules: {
      definitions: new Map([["toy", toy]]),
      pinnedOptions: {},
      rehearsal: {},
      patching: { patch: ["/bin/true"], patchWithin: 1, rebootWithin: 1 },
    },
    guard: new NodeGuard(),
    outputs: "/nowhere",
  };
  const commands = await Commands.open(ports);
  living.push(commands);
  return { commands, fence, runner, disk, ledger, guard: ports.guard };
}

function order(id = ID) {
  const keys = { id: null, port: null, member: null };
  const node = { cluster: "c", node: "n1", product: "toy", roles: ["main"], digest: DIGEST, options: {}, keys };
  return { id, node, action: id.split("/")[3] ?? "", parameters: {} };
}

test("a newer controller that calls while the intent is written prevents the start forever", async () => {
  const { commands, fence, runner, disk } = await rig();
  const write = disk.overwrite.bind(disk);
  let heard: Promise<void> | null = null;
  disk.overwrite = async (path, offset, content) => {
    await write(path, offset, content);
    if (!path.startsWith("/l/")) return;
    heard ??= fence.check({ ...TOKEN, epoch: 4 });
    await heard;
  };
  expect(await commands.execute(TOKEN, order())).toMatchObject({ is: { outcome: "refused", code: "stale-epoch" } });
  const again = await commands.execute({ ...TOKEN, epoch: 4 }, order());
  expect(again).toMatchObject({ is: { outcome: "refused", code: "stale-epoch" } });
  expect(runner.started).toEqual([]);
});

test("an agent that was paused while it accepted a command never starts it, and says how long the pause was", async () => {
  const disk = new FaultyDisk();
  let standsMs = 0;
  const clock = { ...systemClock, now: () => systemClock.now() + standsMs };
  const { commands, runner } = await rig(disk, new ToyRunner(), "b1", "exit", clock);
  const write = disk.overwrite.bind(disk);
  disk.overwrite = async (path, offset, content) => {
    await write(path, offset, content);
    standsMs = 80_000;
  };
  const late = { outcome: "refused", code: "too-late", reason: expect.stringMatching(/the agent stalled for 80 s/) };
  expect(await commands.execute(TOKEN, order())).toMatchObject({ is: late });
  expect(await commands.execute(TOKEN, order())).toMatchObject({ is: late });
  expect(runner.started).toEqual([]);
});

test("an intent that cannot be written starts nothing", async () => {
  const { commands, runner, disk } = await rig();
  disk.failFrom = 0;
  await expect(commands.execute(TOKEN, order())).rejects.toMatchObject({ code: "ledger-failing" });
  expect(runner.started).toEqual([]);
});

test("with the disk full a command runs, without output", async () => {
  const { commands, runner, disk } = await rig();
  disk.free = 0;
  runner.found = { is: "exited", exitCode: 0 };
  await commands.execute(TOKEN, order());
  await vi.waitFor(
    () => expect(commands.tell(ID)).toMatchObject({ is: { outcome: "exited" }, outputCapped: true }),
    SOON,
  );
  expect(runner.started).toMatchObject([{ output: null }]);
});

test("a command that surely did not start is refused, and not tried again", async () => {
  const { commands, runner } = await rig();
  runner.answer = { started: "no", code: "runner-away", reason: "no processes" };
  expect(await commands.execute(TOKEN, order())).toMatchObject({ is: { outcome: "refused", code: "runner-away" } });
  await commands.execute(TOKEN, order());
  expect(runner.started.length).toBe(1);
});

test("a caller that waits for the end is told it once it is in the ledger, and one that has waited long enough is told that it runs", async () => {
  const { commands, runner, ledger } = await rig();
  const begun = await commands.execute(TOKEN, order());
  expect(await commands.ending(begun, 1)).toMatchObject({ is: { outcome: "running" } });
  const told = commands.ending(begun, 60_000);
  runner.found = { is: "exited", exitCode: 4 };
  expect(await told).toMatchObject({ is: { outcome: "exited", exitCode: 4 } });
  expect(ledger.records.get(ID)).toMatchObject({ ending: { ended: { exitCode: 4 } } });
});

test("a command without a readable state is unknown until it has one", async () => {
  const { commands, runner } = await rig();
  runner.answer = { started: "unclear", reason: "no answer" };
  runner.found = { is: "unclear", reason: "no answer" };
  expect(await commands.execute(TOKEN, order())).toMatchObject({ is: { outcome: "unknown", reason: "no answer" } });
  expect(await commands.settle(TOKEN, [ID])).toMatchObject([{ is: { outcome: "unknown" } }]);
  runner.found = { is: "signalled", signal: "SIGKILL" };
  await vi.waitFor(() => expect(commands.tell(ID)).toMatchObject({ is: { outcome: "signalled" } }), SOON);
  expect(runner.started.length).toBe(1);
});

test("an ending that cannot be written is not reported as settled until it is written", async () => {
  const { commands, runner, disk } = await rig();
  await commands.execute(TOKEN, order());
  disk.failFrom = 0;
  runner.found = { is: "exited", exitCode: 0 };
  await vi.waitFor(
    () => expect(commands.tell(ID)).toMatchObject({ is: { outcome: "unknown", code: "ledger-failing" } }),
    SOON,
  );
  disk.failFrom = Number.POSITIVE_INFINITY;
  await vi.waitFor(() => expect(commands.tell(ID)).toMatchObject({ is: { outcome: "exited" } }), SOON);
});

describe("after a power loss", () => {
  test("an intent without an ending is looked up, never started again", async () => {
    const { disk } = await started();
    const runner = new ToyRunner();
    runner.found = { is: "absent", reason: "gone" };
    const after = await rig(disk.reboot(false), runner);
    expect(await after.commands.execute(TOKEN, order())).toMatchObject({
      is: { outcome: "interrupted", reason: "gone" },
    });
    expect(runner.started).toEqual([]);
  });

  test.each([0, 9, 30, 1000])("a record damaged from byte %d on starts nothing", async (from) => {
    const { disk } = await started();
    const rotten = disk.reboot(false);
    rotten.file("c.1:0:n1:mark:1").fill(0xa5, from);
    const after = await rig(rotten);
    const told = await after.commands.execute(TOKEN, order());
    // Only unnecessary data after the intent is damaged: the command is still running, as the runner reports.
    if (from < 1000) expect(told).toMatchObject({ is: { outcome: "unknown", code: "ledger-corrupt" } });
    expect(after.runner.started).toEqual([]);
    expect(await after.commands.settle(TOKEN, [ID])).toMatchObject([{ is: told.is }]);
  });

  test("a changed boot is the success of a command that ends in a reboot, and of no other", async () => {
    for (const [ends, outcome] of [
      ["reboot", "exited"],
      ["exit", "interrupted"],
    ] as const) {
      const { disk } = await started(ends);
      const runner = new ToyRunner();
      runner.found = { is: "absent", reason: "the host was rebooted" };
      const after = await rig(disk.reboot(false), runner, "b2", ends);
      expect(await after.commands.settle(TOKEN, [ID])).toMatchObject([{ is: { outcome } }]);
    }
  });

  test("a changed boot does not show that a power-off has run", () => {
    const open = { intent: { action: "power-off", ends: "reboot", boot: "b1" } } as RunningCommand;
    expect(interpret({ is: "absent", reason: "the host was rebooted" }, open, "b2")?.outcome).toBe("interrupted");
  });

  async function started(ends: "exit" | "reboot" = "exit") {
    const before = await rig(new FaultyDisk(), new ToyRunner(), "b1", ends);
    await before.commands.execute(TOKEN, order());
    await before.commands.stop();
    return before;
  }
});

test("a command that may still run is kept when its run is closed", async () => {
  const { commands, ledger } = await rig();
  await commands.execute(TOKEN, order());
  expect(await commands.close("c.1")).toBe(0);
  expect(ledger.records.has(ID)).toBe(true);
});

test("if closing a run cannot be saved, nothing is deleted", async () => {
  const { commands, ledger, disk } = await rig();
  await commands.settle(TOKEN, [ID]);
  disk.failFrom = 0;
  await expect(commands.close("c.1")).rejects.toThrow();
  expect(ledger.records.has(ID)).toBe(true);
});

test("a patch starts once, only in the boot that was checked, and keeps other commands out", async () => {
  const { commands, runner } = await rig();
  const patch = { id: "order.1/2/host/patch/1", action: "patch", boot: "b1" } as const;
  await expect(commands.execute(TOKEN, { ...patch, boot: "b0" })).rejects.toMatchObject({ code: "too-late" });
  const reboot = { ...patch, id: "order.1/3/host/reboot/1", action: "reboot" } as const;
  await expect(commands.execute(TOKEN, reboot)).rejects.toMatchObject({ code: "cannot-patch" });
  await commands.execute(TOKEN, patch);
  await commands.execute(TOKEN, patch);
  await expect(commands.execute(TOKEN, order())).rejects.toMatchObject({ code: "node-busy" });
  expect(runner.started.map(({ argv }) => argv)).toEqual([["/bin/true"]]);
});

test.each<[string, object]>([
  ["bad-parameter", { ...order(), action: "slow" }],
  ["bad-parameter", order("c.1/0/n2/mark/1")],
  ["unknown-action", order("c.1/0/n1/constructor/1")],
  ["unknown-product", { node: { ...order().node, product: "other" } }],
  ["other-digest", { node: { ...order().node, digest: "0123456789ab" } }],
])(
  "a request that does not fit this host's definition starts nothing, and leaves its id free: %s",
  async (code, change) => {
    const { commands, runner, ledger } = await rig();
    await expect(commands.execute(TOKEN, { ...order(), ...change })).rejects.toMatchObject({ code });
    expect(runner.started).toEqual([]);
    expect(ledger.records.size).toBe(0);
  },
);

test("a command whose program is missing is refused for good", async () => {
  const { commands, runner } = await rig();
  const id = "c.1/0/n1/missing/1";
  await commands.execute(TOKEN, order(id));
  expect(await commands.settle(TOKEN, [id])).toMatchObject([{ is: { outcome: "refused", code: "no-binary" } }]);
  expect(runner.started).toEqual([]);
});

test("a command that arrives after it was settled never starts", async () => {
  const { commands, runner } = await rig();
  expect(await commands.settle(TOKEN, [ID])).toMatchObject([{ is: { outcome: "void" } }]);
  expect(await commands.execute(TOKEN, order())).toMatchObject({ is: { outcome: "refused" } });
  expect(runner.started).toEqual([]);
});

test("no command starts beside an intrusive probe of its node", async () => {
  const { commands, runner, guard } = await rig();
  guard.block(order().node, "probe-1", "its data is being read");
  await expect(commands.execute(TOKEN, order())).rejects.toMatchObject({ code: "node-busy" });
  expect(runner.started).toEqual([]);
  guard.unblock(order().node, "probe-1");
  expect(await commands.execute(TOKEN, order())).toMatchObject({ is: { outcome: "running" } });
});

test("only a command that runs is terminated", async () => {
  const { commands, runner } = await rig();
  const missing = "c.1/0/n1/missing/1";
  for (const id of [ID, missing]) await commands.execute(TOKEN, order(id));
  for (const id of [ID, missing]) await commands.cancel(id);
  await expect(commands.cancel("c.1/0/n1/mark/2")).rejects.toMatchObject({ code: "not-found" });
  expect(runner.terminated).toEqual([ID]);
});

test.each<Found>([
  { is: "exited", exitCode: 143 },
  { is: "signalled", signal: "SIGTERM" },
])("a command that its own reboot may have killed has not failed: %o", async (found) => {
  const { commands, runner } = await rig(new FaultyDisk(), new ToyRunner(), "b1", "reboot");
  runner.found = found;
  const started = await commands.execute(TOKEN, order());
  expect(await commands.ending(started, SOON.timeout)).toMatchObject({ is: { outcome: "unknown" } });
});
