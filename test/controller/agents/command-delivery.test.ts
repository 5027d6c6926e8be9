import { expect, test } from "vitest";
import type { Agents, CommandUpdate, WireCommand } from "../../../controller/agents/agents.ts";
import { sendCommand } from "../../../controller/agents/command-delivery.ts";
import { systemClock } from "../../../shared/clock.ts";

const ID = "c.1/0/n1/stop/1";
const command = (change: Partial<WireCommand>): WireCommand => ({
  ...{ id: ID, outcome: "EXITED", exitCode: 0, signal: "", reason: "", code: "" },
  ...{ startedMs: 1, endedMs: 2, outputBytes: 0, outputCapped: false, ...change },
});

async function delivered(answer: WireCommand, updates: readonly CommandUpdate[]) {
  const calls: string[] = [];
  const agents = {
    execute: async () => {
      calls.push("execute");
      return answer;
    },
    watch: async function* () {
      calls.push("watch");
      yield* updates;
    },
  } as unknown as Agents;
  const { signal } = new AbortController();
  const delivery = { agents, host: "h1", id: ID, signal, clock: systemClock, onAway: () => undefined };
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
