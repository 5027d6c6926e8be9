/** Every call of a real agent that only observes. A call without a row fails. */
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { HOST_ACTIONS } from "../../../shared/config/patching.ts";
import { AgentClient } from "../../../shared/wire/agent-client.ts";
import { AgentHome, Caller, FENCE, promised, soon } from "../support/agent-process.ts";

const ID = "c.1/0/n1/mark/1";
const home = new AgentHome("observeOnly: true");
let caller: Caller;

beforeAll(async () => {
  caller = new Caller((await home.start()).address, home.folder);
});
afterAll(async () => {
  caller.close();
  await home.remove();
});

const call = (method: string, request: object = {}) =>
  promised((done) => caller.client[method as "Describe"]({ fence: FENCE, ...request }, { deadline: soon() }, done));
const expectRefused = (answer: Promise<unknown>) => expect(answer).rejects.toThrow("observeOnly");

const ROWS: Record<string, () => Promise<unknown>> = {
  Execute: async () => {
    await expectRefused(caller.execute(ID));
    const parametersJson = JSON.stringify({ boot: readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim() });
    // This agent is a rehearsal's, which has no command for its host.
    for (const action of HOST_ACTIONS)
      await expectRefused(call("Execute", { id: `order.1/0/h1/${action}/1`, action, parametersJson }));
  },
  Cancel: () => expectRefused(call("Cancel", { id: ID })),
  WatchCommand: () => expect(caller.ended(ID)).rejects.toThrow("NOT_FOUND"),
  // A void command is one of which the ledger had no record.
  Settle: () => expect(caller.settle([ID])).resolves.toMatchObject([{ outcome: "VOID" }]),
  CloseRun: () => expect(call("CloseRun", { run: "c.1" })).resolves.toBeDefined(),
  HoldUnits: () => expectRefused(call("HoldUnits", { id: ID, node: caller.request(ID).node })),
  LiftHolds: () => expectRefused(call("LiftHolds", { ids: [ID] })),
  Describe: () =>
    expect(call("Describe")).resolves.toMatchObject({
      open: [],
      hostCommands: HOST_ACTIONS.map(() => ({ problem: expect.stringContaining("observeOnly") })),
    }),
  // test/agent/probes/intrusive/answer-intrusive.test.ts has the probe that would change the host.
  Look: () =>
    expect(
      call("Look", { token: 1, forStart: true, looks: [{ node: caller.request(ID).node }] }),
    ).resolves.toBeDefined(),
  HostFacts: () => expect(call("HostFacts")).resolves.toBeDefined(),
};

test("every call has a row", () => {
  expect(Object.keys(ROWS).sort()).toEqual(Object.keys(AgentClient.service).sort());
});

test.for(Object.entries(ROWS))("%s changes nothing on the host", async ([, check]) => {
  await check();
  expect(home.marks()).toBe(0);
});
