/** When somebody who looks at a cluster has its nodes probed. Judged by the calls that the agents receive. */
import { expect, test } from "vitest";
import {
  type ReceivedObservation,
  recordObservation,
} from "../../../../controller/cluster/observations/observation-store.ts";
import type { ProbeRequest } from "../../../../controller/runtime/agents/agents.ts";
import { FRESH_MS, NodeRefresher } from "../../../../controller/runtime/node-assignment.ts";
import { MusterError } from "../../../../shared/errors.ts";
import { SimClock } from "../../../simulation/kernel/clock.ts";
import { upWorld } from "../../../support/atscale-sight.ts";
import { FakeOffice, fleetOf, NOW } from "../../api/fake-orchestrator.ts";

/** `answer`: what the agent of a host does with the request. */
function bench(answer: (host: string, again: () => void) => void) {
  const clock = new SimClock();
  const { known } = new FakeOffice();
  const observations = fleetOf(upWorld(), { ageMs: NOW, agentAgeMs: NOW });
  const asked: { host: string; request: ProbeRequest }[] = [];
  const state = { leads: true, run: false };
  const probe = async (host: string, request: ProbeRequest): Promise<undefined> => {
    asked.push({ host, request });
    answer(host, () => {
      for (const { observation } of [...observations.observations.values()].filter(
        (o) => o.observation.host === host,
      )) {
        const again: ReceivedObservation["observation"] = { ...observation, sequence: observation.sequence + 100 };
        recordObservation(observations, { observation: again, receivedAt: clock.now(), retained: false });
      }
    });
  };
  const refresher = new NodeRefresher({
    leadership: { mayIssue: () => state.leads },
    clusters: { known: new Map(known.map((one) => [one.cluster.name, one])) },
    runs: { openOf: () => (state.run ? ({} as never) : null) },
    agents: { probe },
    ...{ observations, clock, realTime: clock, signal: new AbortController().signal },
  });
  const pass = (ms: number) => clock.run(clock.now() + ms);
  const refresh = async () => {
    let done = false;
    const refreshed = refresher.refresh("bi-prod").then(() => {
      done = true;
    });
    const began = clock.now();
    while (!done) await pass(10);
    await refreshed;
    return clock.now() - began;
  };
  return { pass, asked, state, refresh, hosts: () => asked.map(({ host }) => host) };
}
const hosts = ["bi-01", "bi-02", "bi-03", "bi-04", "bi-05"];

test("what is older than some seconds is probed as at a heartbeat, and the answers are awaited", async () => {
  const { pass, asked, refresh, hosts: called } = bench((_, again) => again());
  await pass(FRESH_MS + 1);
  expect(await refresh()).toBeLessThan(100);
  expect(called()).toEqual(hosts);
  expect(asked[0]?.request).toMatchObject({ light: true, beatMs: 0, once: false, token: 0 });
  await pass(1_000);
  await refresh();
  expect(called()).toEqual(hosts);
  await pass(FRESH_MS);
  await refresh();
  expect(called()).toEqual([...hosts, ...hosts]);
});

test("a host that does not answer holds nobody up for long, and one that refuses not at all", async () => {
  const silent = bench((host, again) => host !== "bi-03" && again());
  await silent.pass(FRESH_MS + 1);
  expect(await silent.refresh()).toBeLessThan(2_100);
  const refusing = bench((host, again) => {
    if (host === "bi-03") throw new MusterError("agent-away", "nobody answers");
    again();
  });
  await refusing.pass(FRESH_MS + 1);
  expect(await refusing.refresh()).toBeLessThan(100);
});

test("a run probes for itself, and a controller that does not lead calls nobody", async () => {
  const { pass, asked, state, refresh } = bench((_, again) => again());
  await pass(FRESH_MS + 1);
  state.run = true;
  await refresh();
  Object.assign(state, { run: false, leads: false });
  await refresh();
  expect(asked).toEqual([]);
});
