import { expect, test } from "vitest";
import { emptyObservations, recordHeartbeat } from "../../../../controller/cluster/observations/observation-store.ts";
import { evaluateRefusal } from "../../../../controller/runtime/agents/evaluate-refusal.ts";
import { MusterError } from "../../../../shared/errors.ts";
import { agentHeartbeatCodec } from "../../../../shared/wire/codecs.ts";

const refusal = new MusterError("stale-epoch", "epoch 7 was followed by epoch 8");

/** What the refusal of a host means that has reported this epoch. */
function meaning(epoch: number, retained = false): string {
  const observations = emptyObservations("ours/c1");
  const heartbeat = agentHeartbeatCodec.decode(agentHeartbeatCodec.encode({ host: "h1", journal: "ours", epoch }));
  recordHeartbeat(observations, { heartbeat, receivedAt: 0, retained });
  return evaluateRefusal(observations, "h1", refusal, { name: "c1", epoch: 7 }).code;
}

test("a host that obeys the next leader stops this one", () => {
  expect(meaning(8)).toBe("stale-epoch");
});

test("a host with an impossible epoch, or one that does not report, counts as away", () => {
  expect(meaning(2 ** 21 - 1)).toBe("agent-away");
  expect(meaning(8, true)).toBe("agent-away");
  expect(evaluateRefusal(emptyObservations(), "h1", refusal, { name: "c1", epoch: 7 }).code).toBe("agent-away");
});
