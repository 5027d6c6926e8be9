import { expect, test } from "vitest";
import type { Agents, CommandUpdate, WireCommand } from "../../../../controller/runtime/agents/agents.ts";
import { sendCommand } from "../../../../controller/runtime/agents/command-delivery.ts";
import { systemClock } from "../../../../shared/clock.ts";
import { MusterError } from "../../../../shared/errors.ts";

const ID = "c.1/0/n1/stop/1";
const command = (change: Partial<WireCommand>): WireCommand => ({
  ...{ id: ID, outcome: "EXITED", exitCode: 0, signal: "", reason: "", code: "" },
  ...{ startedMs: 1, endedMs: 2, outputBytes: 0, outputCapped: false, boot: "", ...change },
});

async function delivered(answer: WireCommand, updates: readonly CommandUpdate[], breaksWith?: MusterError) {
  const calls: string[] = [];
  const agents = {
    execute: async () => {
      calls.push("execute");
      return answer;
    },
    watch: async function* () {
      calls.push("watch");
      yield* updates;
      if (breaksWith) throw breaksWith;
    },
  } as unknown as Agents;
  const { signal } = new AbortController();
  const delivery = { agents, host: "h1", id: ID, signal, clock: systemClock, onUnavailable: () => undefined };
  const outcome = await sendCommand(delivery, { node: {}, action: "stop", parameters: {} }, () => true);
  return { calls, outcome };
}

test("a command that has ended with the first answer, and printed nothing, needs no second call", async () => {
  const { calls, outcome } = await delivered(command({ exitCode: 3 }), []);
  expect(outcome).toEqual({ ended: { outcome: "exited", code: 3 }, tail: [] });
  expect(calls).toEqual(["execute"]);
});

test("of one that has printed something, the output is read", async () => {
  const output = Buffer.from("no such node\n");
  const ended = command({ exitCode: 1, outputBytes: output.length });
  const { calls, outcome } = await delivered(ended, [{ offset: 0, output, command: ended }]);
  expect(outcome).toEqual({ ended: { outcome: "exited", code: 1 }, tail: ["no such node"] });
  expect(calls).toEqual(["execute", "watch"]);
});

test.each<[Partial<WireCommand>, object]>([
  [
    { outcome: "SIGNALLED", signal: "SIGKILL" },
    { outcome: "signalled", signal: "SIGKILL" },
  ],
  [
    { outcome: "REFUSED", code: "a-new-code", reason: "no" },
    { outcome: "refused", code: "internal", reason: "no" },
  ],
  [
    { outcome: 99 as never, reason: "parked" },
    { outcome: "unknown", reason: "the agent is newer and says 99: parked" },
  ],
])("an ending without an exit code is no success: %o", async (change, ended) => {
  expect((await delivered(command(change), [])).outcome?.ended).toEqual(ended);
});

test("a stream that breaks after the end keeps the result and the output so far", async () => {
  const updates = [{ offset: 0, output: Buffer.from("half a li"), command: null }];
  const away = new MusterError("agent-away", "h1 does not answer");
  const { calls, outcome } = await delivered(command({ exitCode: 1, outputBytes: 12 }), updates, away);
  expect(outcome).toEqual({ ended: { outcome: "exited", code: 1 }, tail: ["half a li"] });
  expect(calls).toEqual(["execute", "watch"]);
});

test.each(["stale-epoch", "other-journal"] as const)("a controller stops following a command at %s", async (code) => {
  const following = delivered(command({ outcome: "RUNNING" }), [], new MusterError(code, "another one leads"));
  await expect(following).rejects.toMatchObject({ code });
});
