import { join } from "node:path";
import { expect, test } from "vitest";
import type { ProbeRequest } from "../../../agent/api/api-types.ts";
import type { ProbeAnswer } from "../../../agent/probes/probe-answer.ts";
import { KnownNodes } from "../../../agent/report/known-nodes.ts";
import { Observer, type ObserverDependencies } from "../../../agent/report/observer.ts";
import { LIMITS } from "../../../shared/limits.ts";
import type { Observation } from "../../../shared/state/observation.ts";
import { SimClock } from "../../simulation/kernel/clock.ts";
import { folder, node } from "../probes/support.ts";
import { settled } from "./support.ts";

const answered: ProbeAnswer = {
  yields: { result: "seen", value: { n: 1 } },
  raw: { exit: 0, stdout: "out", stderr: "" },
};
const request = (token: number, over: Partial<ProbeRequest> = {}): ProbeRequest => ({
  token,
  asker: { journal: "j-1", controller: "m1" },
  looks: [{ node: node(), probes: ["services"] }],
  beatMs: 0,
  raw: false,
  once: false,
  ...over,
});

/** An observer whose probes end when the test says so. */
function bench(start = "start-1", state = folder(), more: Partial<ObserverDependencies> = {}) {
  const sent: Observation[] = [];
  const pending: { probe: string; signal: AbortSignal; end: (answer?: ProbeAnswer) => Promise<void> }[] = [];
  const observer = new Observer({
    host: "host-1",
    instance: { boot: "boot-1", start },
    wall: () => 1_700_000_000_000,
    probe: (_, probe, signal) =>
      new Promise((resolve) => {
        const end = async (answer = answered) => {
          resolve(answer);
          await settled();
        };
        pending.push({ probe, signal, end });
        signal.addEventListener("abort", () => resolve(answered));
      }),
    probesOf: () => ["services", "roll-call"],
    paceOf: () => "by-cost",
    runsCommand: () => false,
    digestOf: () => "0123456789ab",
    send: (observation) => void sent.push(observation),
    nodes: new KnownNodes(join(state, "nodes.json")),
    heartbeat: { requestInterval: () => {} },
    ...more,
  });
  return { observer, sent, pending, state };
}

test("a probe that started before a token arrived never carries it, and the probe that follows does", async () => {
  const { observer, sent, pending } = bench();
  expect(observer.request(request(7))).toEqual({ boot: "boot-1", start: "start-1", token: 7 });
  observer.request(request(8));
  observer.request(request(9));
  expect(pending).toHaveLength(1);
  await pending[0]?.end();
  await pending[1]?.end();
  expect(sent.map((o) => o.token)).toEqual([7, 9]);
  expect(sent.map((o) => o.sequence)).toEqual([1, 2]);
  expect(pending).toHaveLength(2);
});

test("an observation names the issuer of its token, and tokens of another journal start over", async () => {
  const { observer, sent, pending } = bench();
  const of = (journal: string, controller: string) => ({ asker: { journal, controller } });
  observer.request(request(7));
  await pending[0]?.end();
  observer.request(request(9, of("j-1", "m2")));
  await pending[1]?.end();
  observer.request(request(8, of("j-1", "m1")));
  await pending[2]?.end();
  expect(observer.request(request(2, of("j-2", "m1"))).token).toBe(2);
  await pending[3]?.end();
  expect(sent.map(({ token, asker }) => `${token} ${asker}`)).toEqual(["7 j-1/m1", "9 j-1/m2", "9 j-1/m2", "2 j-2/m1"]);
});

test("a periodic probe also carries the token of its start", async () => {
  const { observer, sent, pending } = bench();
  observer.request(request(5, { looks: [{ node: node(), probes: ["roll-call"] }] }));
  await pending[0]?.end();
  observer.beat();
  observer.request(request(6, { looks: [] }));
  await pending[1]?.end();
  expect(sent.map((o) => o.token)).toEqual([5, 5]);
});

test("a lower token does not replace a higher one", async () => {
  const { observer, sent, pending } = bench();
  observer.request(request(9));
  expect(observer.request(request(3)).token).toBe(9);
  await pending[0]?.end();
  await pending[1]?.end();
  expect(sent.map((o) => o.token)).toEqual([9, 9]);
});

test("a restarted agent begins at token 0 with another start id, and knows its nodes", async () => {
  const first = bench("start-1");
  first.observer.request(request(41));
  await first.pending[0]?.end();
  await first.observer.stop();
  const second = bench("start-2", first.state);
  second.observer.beat();
  expect(second.pending.map((p) => p.probe)).toEqual(["services", "roll-call"]);
  await second.pending[0]?.end();
  expect(second.sent[0]).toMatchObject({ token: 0, start: "start-2", sequence: 1, node: "toy-1", probe: "services" });
});

test("no probe named means all that apply, and raw output is sent only on request", async () => {
  const { observer, sent, pending } = bench();
  observer.request(request(1, { looks: [{ node: node(), probes: [] }], raw: true }));
  for (const look of pending) await look.end();
  expect(sent.map((o) => [o.probe, o.raw?.stdout])).toEqual([
    ["services", "out"],
    ["roll-call", "out"],
  ]);
  observer.request(request(2));
  await pending.at(-1)?.end();
  expect(sent.at(-1)).not.toHaveProperty("raw");
});

test("an observation names its node, its agent's instance and the definition", async () => {
  const { observer, sent, pending } = bench();
  observer.request(request(1));
  await pending[0]?.end();
  expect(sent[0]).toEqual({
    asker: "j-1/m1",
    cluster: "toys",
    node: "toy-1",
    host: "host-1",
    probe: "services",
    token: 1,
    boot: "boot-1",
    start: "start-1",
    sequence: 1,
    atMs: 1_700_000_000_000,
    tookMs: expect.any(Number),
    digest: "0123456789ab",
    yields: { result: "seen", value: { n: 1 } },
  });
});

test("a stopping observer aborts its probes and sends no results", async () => {
  const { observer, sent, pending } = bench();
  observer.request(request(1));
  await observer.stop();
  expect(pending[0]?.signal.aborted).toBe(true);
  expect(sent).toEqual([]);
});

test("a probe that runs no command has its value as raw output, and one that yields nothing has none", async () => {
  const { observer, sent, pending } = bench();
  observer.request(request(1, { raw: true }));
  await pending[0]?.end({ yields: { result: "seen", value: { ports: [] } } });
  observer.request(request(2, { raw: true }));
  await pending[1]?.end({ yields: { result: "unknown", reason: "no answer" } });
  expect(sent.map((o) => o.raw)).toEqual([{ exit: 0, stdout: '{"ports":[]}', stderr: "" }, undefined]);
});

test("provisional nodes are probed once: not periodically, and nothing of them is on disk", async () => {
  const { observer, sent, pending, state } = bench();
  observer.request(request(1, { once: true }));
  await pending[0]?.end();
  expect(sent).toHaveLength(1);
  observer.beat();
  expect(pending).toHaveLength(1);
  expect(new KnownNodes(join(state, "nodes.json")).all()).toEqual([]);
});

test("a probe that is not periodic runs only on request", async () => {
  const { observer, pending } = bench("start-1", folder(), { onBeat: (_, probe) => probe !== "services" });
  observer.request(request(1));
  await pending[0]?.end();
  observer.beat();
  expect(pending.map(({ probe }) => probe)).toEqual(["services", "roll-call"]);
});

test.each<[string, number, (observer: Observer) => unknown]>([
  ["at the agent's limit", LIMITS.watchMs, () => {}],
  ["when the agent stops", 5_000, (observer) => observer.stop()],
  [
    "when another controller asks",
    5_000,
    (observer) => observer.request(request(8, { looks: [], asker: { journal: "j-1", controller: "m2" } })),
  ],
])("a watch without an end ends %s", async (_, endMs, act) => {
  const clock = new SimClock();
  let lastMs = 0;
  const probe = async () => {
    lastMs = clock.now();
    return answered;
  };
  const { observer } = bench("start-1", folder(), { clock, probe });
  const watch = { cluster: node().cluster, looks: request(7).looks, forMs: 2 ** 32 - 1, atLeastMs: 0 };
  observer.request(request(7, { watch }));
  await clock.run(5_000);
  await act(observer);
  await clock.run(120_000);
  expect(lastMs).toBeLessThanOrEqual(endMs);
  expect(lastMs).toBeGreaterThan(endMs - 500);
});

test.each([
  ["a change brings forward", (nowMs: number) => nowMs > 20_000, 1],
  ["a counter does not bring forward", (nowMs: number) => nowMs, 0],
])("%s the other watched probes of its node", async (_, valueAt, early) => {
  const clock = new SimClock();
  const times: number[] = [];
  const { observer } = bench("start-1", folder(), {
    clock,
    paceOf: (_, probe) => (probe === "port" ? 10 : "by-cost"),
    probe: async (_, probe) => {
      if (probe !== "port" && clock.now() > 19_000) times.push(clock.now());
      return { yields: { result: "seen", value: probe === "port" && valueAt(clock.now()) } };
    },
  });
  const looks = [{ node: node(), probes: ["port", "services"] }];
  observer.request(request(7, { watch: { cluster: node().cluster, looks, forMs: 30_000, atLeastMs: 0 } }));
  await clock.run(21_000);
  // By then the usual interval is 1% of 19 s.
  expect(times.filter((atMs, i) => atMs - (times[i - 1] ?? 0) < 190)).toHaveLength(early);
});
