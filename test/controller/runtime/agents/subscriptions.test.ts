import { expect, test, vi } from "vitest";
import { agentPresence } from "../../../../controller/cluster/observations/agent-presence.ts";
import { emptyObservations, recordHeartbeat } from "../../../../controller/cluster/observations/observation-store.ts";
import { hearPulses, type PulseHearing } from "../../../../controller/runtime/agents/subscriptions.ts";
import type { BusMessage } from "../../../../shared/bus/bus.ts";
import { systemClock } from "../../../../shared/clock.ts";
import { MusterError } from "../../../../shared/errors.ts";
import { silentLogger } from "../../../../shared/log.ts";
import { pulseSubject } from "../../../../shared/subjects.ts";
import { HandClock } from "../../../agent/report/support.ts";
import { idleCluster, reportOf } from "../../../bench/idle-fleet.ts";
import { freePorts, natsScene } from "../../../support/nats.ts";

const NOTHING = new Uint8Array();
const PATIENTLY = { timeout: 60_000, interval: 50 };
const { cluster } = idleCluster("bi");
const HOSTS = cluster.nodes.slice(0, 3).map(({ host }) => host);
const [FIRST = "", SECOND = "", DEAD = ""] = HOSTS;

/** All have sent a heartbeat at this time. */
function fleet(receivedAt: number) {
  const observations = emptyObservations();
  for (const node of cluster.nodes.slice(0, HOSTS.length))
    recordHeartbeat(observations, {
      heartbeat: reportOf(cluster.name, node, 1).heartbeat,
      receivedAt,
      retained: false,
    });
  const pulsed = () => HOSTS.filter((host) => observations.agents.get(host)?.pulsedAt !== undefined);
  const presence = (host: string, now: number) => agentPresence(observations, host, now).is;
  return { observations, pulsed, presence };
}

test("a controller learns from NATS who was heard, also after a restart of the only server", async () => {
  await using scene = await natsScene();
  const [port = 0] = await freePorts(1);
  const server = await scene.start("nats", port);
  const [bus, agents] = [await scene.connect(server), await scene.connect(server)];
  const subscribe = vi.fn();
  const hearing = (observations: PulseHearing["observations"]) => {
    const only = {
      get connected() {
        return bus.connected;
      },
      subjects: bus.subjects.bind(bus),
      ensureStream: bus.ensureStream.bind(bus),
      subscribe,
    };
    void hearPulses({ bus: only, observations, clock: systemClock, log: scene.log }, scene.signal);
  };
  const pulseOf = (...hosts: string[]) => hosts.map((host) => agents.publish(pulseSubject(host), NOTHING));

  const before = fleet(systemClock.now());
  hearing(before.observations);
  await vi.waitFor(() => {
    pulseOf(FIRST, SECOND);
    expect(before.pulsed()).toEqual([FIRST, SECOND]);
  }, PATIENTLY);

  await server.stop();
  await scene.start("nats", port);
  const after = fleet(systemClock.now());
  hearing(after.observations);
  await vi.waitFor(() => {
    pulseOf(SECOND);
    expect(after.pulsed()).toEqual([SECOND]);
  }, PATIENTLY);
  expect(subscribe).not.toHaveBeenCalled();
});

/** NATS as this controller sees it; `held` is what the stream tells. */
function scriptedNats() {
  const clock = new HandClock();
  const ending = new AbortController();
  const nats = {
    connected: true,
    held: new Map<string, number>(),
    answers: true,
    listener: null as ((message: BusMessage) => void) | null,
    pulse: (host: string) => {
      nats.held.set(pulseSubject(host), clock.now());
      nats.listener?.({ subject: pulseSubject(host), bytes: NOTHING });
    },
    subjects: async () => {
      if (!nats.answers) throw new MusterError("bus-away", "no answer");
      return [...nats.held].filter(([, at]) => clock.now() - at < 3_000).map(([subject]) => subject);
    },
    subscribe: (_: string, handler: (message: BusMessage) => void, signal: AbortSignal) => {
      nats.listener = handler;
      signal.addEventListener("abort", () => {
        nats.listener = null;
      });
    },
    ensureStream: async () => {},
  };
  const hear = (observations: PulseHearing["observations"]) =>
    hearPulses({ bus: nats, observations, clock, log: silentLogger() }, ending.signal);
  const pass = async (seconds: number, ...pulsing: string[]) => {
    for (let second = 0; second < seconds; second += 1) {
      if (second % 3 === 0) for (const host of pulsing) nats.pulse(host);
      await clock.advance(1_000);
    }
  };
  return { clock, nats, hear, pass, end: () => ending.abort() };
}

test("a host is silent within ten seconds of its last pulse, and not while only two are missing", async () => {
  const { clock, hear, pass, end } = scriptedNats();
  const { observations, presence } = fleet(clock.now());
  const ended = hear(observations);
  for (const seconds of [30, 34]) {
    await pass(seconds, ...HOSTS);
    const since = clock.now() - (seconds % 3 || 3) * 1_000;
    const states: string[] = [];
    while (clock.now() < since + 10_000) {
      await pass(1);
      states.push(`${(clock.now() - since) / 1_000} s: ${presence(DEAD, clock.now())}`);
    }
    expect(states).toContain("8 s: present");
    expect(states.at(-1)).toBe("10 s: silent");
  }
  end();
  await ended;
});

test("while the stream does not answer, each pulse is received, and nobody is taken for silent", async () => {
  const { clock, nats, hear, pass, end } = scriptedNats();
  const { observations, presence } = fleet(clock.now());
  const ended = hear(observations);
  await pass(9, ...HOSTS);
  expect(nats.listener).toBeNull();
  nats.answers = false;
  for (let round = 0; round < 10; round += 1) {
    await pass(3, FIRST, SECOND);
    expect([FIRST, SECOND].map((host) => presence(host, clock.now()))).toEqual(["present", "present"]);
  }
  expect(presence(DEAD, clock.now())).toBe("silent");
  nats.answers = true;
  await pass(12, FIRST, SECOND);
  expect(nats.listener).toBeNull();
  expect([FIRST, SECOND].map((host) => presence(host, clock.now()))).toEqual(["present", "present"]);
  end();
  await ended;
});
