import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createReporting } from "../../../../agent/report/reporting.ts";
import { emptyObservations } from "../../../../controller/cluster/observations/observation-store.ts";
import { PresenceCollector } from "../../../../controller/runtime/agents/presence-collector.ts";
import { subscribe } from "../../../../controller/runtime/agents/subscriptions.ts";
import { systemClock } from "../../../../shared/clock.ts";
import { agentConfigSchema } from "../../../../shared/config/agent.ts";
import { PRESENCE_REQUEST } from "../../../../shared/subjects.ts";
import { HandClock } from "../../../agent/report/support.ts";
import { natsScene } from "../../../support/nats.ts";

const HOSTS = ["h1", "h2", "h3", "h4", "h5"];

test("a new controller knows every agent at once, although no heartbeat is due for half a minute", async () => {
  await using scene = await natsScene();
  const { log, signal } = scene;
  const server = await scene.start();
  for (const host of HOSTS) {
    const state = mkdtempSync(join(scene.directory, host));
    createReporting({
      config: agentConfigSchema.parse({ host, state, products: [] }),
      definitions: { definitions: new Map(), problems: [] },
      ...{ bus: await scene.connect(server), clock: systemClock, log, signal },
      ledgerRoom: () => true,
      random: () => 0.99,
    });
  }
  const bus = await scene.connect(server);
  const observations = emptyObservations();
  const census = new PresenceCollector({ bus, observations, clock: systemClock, signal });
  expect(census.collecting).toBe(true);
  await subscribe(
    bus,
    observations,
    systemClock,
    { hostOf: () => null, onObservation: () => {}, onAgent: () => {} },
    log,
    signal,
  );
  expect(observations.agents.size).toBe(0);
  await census.collect([]);
  expect([...observations.agents.keys()].toSorted()).toEqual(HOSTS);
  expect(census.collecting).toBe(false);
});

test("an agent that no longer answers is waited for, but not forever", async () => {
  const clock = new HandClock();
  const asked: string[] = [];
  const bus = { connected: true, publish: (subject: string) => void asked.push(subject), onReconnect: () => {} };
  const census = new PresenceCollector({
    bus,
    observations: emptyObservations(),
    clock,
    signal: new AbortController().signal,
  });
  const taken: string[] = [];
  const everybody = census.collect([]).then(() => taken.push("those who answer"));
  const gone = census.collect(["gone"]).then(() => taken.push("gone"));
  await clock.advance(60_000);
  await Promise.all([everybody, gone]);
  expect(taken).toEqual(["those who answer", "gone"]);
  expect(asked).toEqual([PRESENCE_REQUEST, PRESENCE_REQUEST]);
});
