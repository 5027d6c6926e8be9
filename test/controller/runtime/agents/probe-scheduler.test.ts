/**
 * When probes are requested again, and what the run executor learns of it. Judged by the requests that the agents received.
 */
import { expect, test } from "vitest";
import { emptyObservations, recordObservation } from "../../../../controller/cluster/observations/observation-store.ts";
import type { Agents } from "../../../../controller/runtime/agents/agents.ts";
import {
  PROBE_AGAIN_MS,
  PROBE_LOST_MS,
  ProbeScheduler,
} from "../../../../controller/runtime/agents/probe-scheduler.ts";
import { MusterError } from "../../../../shared/errors.ts";
import { silentLogger } from "../../../../shared/log.ts";
import { atscaleScene } from "../../../simulation/cases/scenes.ts";
import { SimClock } from "../../../simulation/kernel/clock.ts";

function asking(refusal: Error | null = null) {
  const clock = new SimClock();
  const observations = emptyObservations();
  const asked: string[] = [];
  const look: Agents["probe"] = async (host, { looks: named }) => {
    asked.push(`${clock.now()} ${host} ${named.flatMap(({ probes }) => probes).join(",")}`);
    if (refusal) throw refusal;
  };
  const lost: unknown[] = [];
  const onLost = (reason: unknown) => lost.push(reason);
  const looks = new ProbeScheduler({
    agents: { probe: look } as Agents,
    observations,
    clock,
    log: silentLogger(),
    speed: 1,
    onLost,
  });
  const { cluster, definition } = atscaleScene().fleet;
  const ask = (probes: readonly string[], floor = 1) =>
    looks.request(cluster, definition, [{ node: "q1", probes, watermark: floor }], 5_000);
  let sequence = 0;
  const answer = (probe: string) => {
    sequence += 1;
    const observer = { cluster: cluster.name, node: "q1", host: "q1", boot: "b", start: "s", sequence };
    const about = {
      probe,
      token: 1,
      asker: "",
      atMs: 0,
      tookMs: 1,
      digest: "",
      yields: { result: "seen", value: {} },
    } as const;
    recordObservation(observations, {
      observation: { ...observer, ...about },
      receivedAt: clock.now(),
      retained: false,
    });
  };
  return { clock, asked, ask, answer, looks, lost };
}

test("a probe with a response is due again a second after its request, and the caller gets the remaining time", async () => {
  const { clock, asked, ask, answer } = asking();
  expect(ask(["services"])).toBe(Number.POSITIVE_INFINITY);
  await clock.run(300);
  answer("services");
  expect(ask(["services"])).toBe(PROBE_AGAIN_MS - 300);
  await clock.run(PROBE_AGAIN_MS);
  ask(["services"]);
  expect(asked).toEqual(["0 q1 services", "1000 q1 services"]);
});

test("a request without a response is not repeated until it counts as lost, except with a higher token", async () => {
  const { clock, asked, ask } = asking();
  ask(["services"]);
  await clock.run(PROBE_AGAIN_MS);
  expect(ask(["services"])).toBe(PROBE_LOST_MS - PROBE_AGAIN_MS);
  ask(["services"], 2);
  expect(asked).toEqual(["0 q1 services", "1000 q1 services"]);
});

test("of several probes the earliest sets the time, and only due ones are sent", async () => {
  const { clock, asked, ask, answer } = asking();
  ask(["services"]);
  await clock.run(400);
  answer("services");
  expect(ask(["services", "ping"])).toBe(600);
  expect(asked).toEqual(["0 q1 services", "400 q1 ping"]);
});

test("an agent that follows another controller ends the lease of this one, whatever the journal says", async () => {
  const refusal = new MusterError("stale-epoch", "epoch 3 is m1's here, not m2's");
  const { clock, ask, looks, lost } = asking(refusal);
  ask(["services"]);
  await clock.run(1);
  expect(lost).toEqual([refusal]);
  expect([...looks.silent.keys()]).toEqual(["q1"]);
});

test("an agent that is unreachable or follows another journal does not: this controller still leads the other hosts", async () => {
  for (const code of ["agent-away", "other-journal"] as const) {
    const { clock, ask, looks, lost } = asking(new MusterError(code, "no"));
    ask(["services"]);
    await clock.run(1);
    expect(lost).toEqual([]);
    expect([...looks.silent.keys()]).toEqual(["q1"]);
  }
});
