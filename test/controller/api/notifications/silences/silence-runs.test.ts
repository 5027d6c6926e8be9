/** A real Alertmanager says which alerts would reach somebody. */

import { once } from "node:events";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { RunSilences } from "../../../../../controller/api/notifications/silences/silence-runs.ts";
import { readPauseRule } from "../../../../../controller/cluster/run/model/pause-reasons.ts";
import type { RunEventBody } from "../../../../../controller/cluster/run/model/run-events.ts";
import { alertmanagerSchema } from "../../../../../shared/config/notifications.ts";
import { silentLogger } from "../../../../../shared/log.ts";
import { type Alertmanager, startAlertmanager } from "../../../../support/alertmanager.ts";
import { findTool } from "../../../../support/monitoring-tools.ts";
import { FakeOffice, planned, record, runOf } from "../../fake-orchestrator.ts";

const program = findTool("prometheus-alertmanager", "MUSTER_ALERTMANAGER", "silences, tried at a real Alertmanager");
const MINUTE_MS = 60_000;

describe.skipIf(program === null)("Alertmanager", () => {
  let alertmanager: Alertmanager | undefined;
  let url: string;
  beforeAll(async () => {
    alertmanager = await startAlertmanager(program ?? "");
    url = alertmanager.url;
  });
  afterAll(() => alertmanager?.[Symbol.asyncDispose]());

  let orchestrator: FakeOffice;
  /** How far the controller's clock is ahead. */
  let laterMs: number;
  const clock = { now: () => 0, wall: () => Date.now() + laterMs, sleep: async () => {} };
  const controller = (labels = {}) =>
    new RunSilences(
      { orchestrator, clock, log: silentLogger(), config: alertmanagerSchema.parse({ url, ...labels }) },
      new AbortController().signal,
    );
  let number = 0;
  beforeEach(() => {
    laterMs = 0;
    number += 1;
    orchestrator = new FakeOffice();
    orchestrator.records = [record(runOf(planned("stop"), [], `bi-prod.${number}`))];
  });
  const happen = (event: RunEventBody) => orchestrator.happen(`bi-prod.${number}`, event);
  const pause = () => happen({ type: "paused", rule: readPauseRule("late"), reason: "", node: null, seen: null });

  /** The alerts of these labels that would reach nobody. */
  async function suppressed(...alerts: readonly Readonly<Record<string, string>>[]): Promise<boolean[]> {
    const body = JSON.stringify(alerts.map((labels) => ({ labels })));
    const headers = { "content-type": "application/json" };
    expect((await fetch(`${url}/api/v2/alerts`, { method: "POST", headers, body })).status).toBe(200);
    const known = (await (await fetch(`${url}/api/v2/alerts`)).json()) as {
      labels: Record<string, string>;
      status: { state: string };
    }[];
    return alerts.map((labels) => {
      const found = known.find((one) => JSON.stringify(sorted(one.labels)) === JSON.stringify(sorted(labels)));
      return found?.status.state === "suppressed";
    });
  }
  const sorted = (labels: Readonly<Record<string, string>>) => Object.entries(labels).toSorted();
  const active = async () => {
    const all = (await (await fetch(`${url}/api/v2/silences`)).json()) as {
      id: string;
      endsAt: string;
      status: { state: string };
    }[];
    return all.filter(({ status }) => status.state !== "expired");
  };

  const DOWN = { alertname: "DatabaseDown", cluster: "bi-prod" };

  test("wakes nobody for the cluster while a run moves, and for others and for Muster itself as ever", async () => {
    const silences = controller();
    await silences.turn();
    expect(
      await suppressed(DOWN, { ...DOWN, cluster: "other" }, { ...DOWN, alertname: "MusterRunNeedsPerson" }),
    ).toEqual([true, false, false]);
    pause();
    await silences.turn();
    expect(await suppressed(DOWN)).toEqual([false]);
    happen({ type: "resumed", who: "ann", accept: [], token: 2 });
    await silences.turn();
    expect(await suppressed(DOWN)).toEqual([true]);
    happen({ type: "run-ended", how: "done", verdict: "" });
    await silences.turn();
    expect(await suppressed(DOWN)).toEqual([false]);
  });

  test("has one silence of 20 minutes, which is prolonged when half of it is over", async () => {
    const silences = controller();
    const leftMinutes = async () => {
      await silences.turn();
      const [silence, ...others] = await active();
      expect(others).toEqual([]);
      return { id: silence?.id, minutes: Math.round((Date.parse(silence?.endsAt ?? "") - Date.now()) / MINUTE_MS) };
    };
    const { id, minutes } = await leftMinutes();
    expect(minutes).toBe(20);
    laterMs = 9 * MINUTE_MS;
    expect(await leftMinutes()).toEqual({ id, minutes: 20 });
    laterMs = 11 * MINUTE_MS;
    expect(await leftMinutes()).toEqual({ id, minutes: 31 });
    pause();
    await silences.turn();
  });

  test("is left to the next leader, who ends what the one before it has begun", async () => {
    await controller().turn();
    expect(await active()).toHaveLength(1);
    const next = controller();
    await next.turn();
    expect(await active()).toHaveLength(1);
    pause();
    await controller().turn();
    expect(await active()).toEqual([]);
  });

  test("keeps a silence ended that a person has ended by hand", async () => {
    const silences = controller();
    await silences.turn();
    for (const { id } of await active()) await fetch(`${url}/api/v2/silence/${id}`, { method: "DELETE" });
    laterMs = 11 * MINUTE_MS;
    await silences.turn();
    await silences.turn();
    expect(await active()).toEqual([]);
  });

  test("silences a run although the silence of another is refused", async () => {
    const own = orchestrator.records;
    orchestrator.records = [record(runOf(planned("stop"), [], "bi-prod.999")), ...own];
    const send = globalThis.fetch;
    using _ = vi
      .spyOn(globalThis, "fetch")
      .mockImplementation(async (to, init) =>
        String(init?.body).includes("bi-prod.999") ? new Response("too large", { status: 400 }) : send(to, init),
      );
    await expect(controller().turn()).rejects.toThrow("answers 400: too large");
    expect(await suppressed(DOWN)).toEqual([true]);
    orchestrator.records = own;
    pause();
    await controller().turn();
  });

  test("finds alerts by hosts, with or without a port", async () => {
    const silences = controller({ labels: ["instance={hosts}"] });
    await silences.turn();
    const of = (instance: string) => ({ alertname: "HostDown", instance });
    expect(await suppressed(of("bi-01:9100"), of("bi-02"), of("bi-011:9100"), of("xbi-01"))).toEqual([
      true,
      true,
      false,
      false,
    ]);
    pause();
    await silences.turn();
  });

  test("silences a drained host, and no other of its cluster, until it returns", async () => {
    pause();
    const [host = "", other = ""] = orchestrator.cluster("bi-prod").cluster.nodes.map((node) => node.host);
    const clusters = { "bi-prod": { run: `bi-prod.${number}`, down: true, stopped: false } };
    const about = { host, clusters, who: "ann", reason: "", job: "", by: "order.1", atMs: Date.now() };
    const drained = new Map([[host, { ...about, verb: "drain", state: "drained" } as const]]);
    orchestrator.drainedHosts = () => drained;
    const alerts = [host, other].map((instance) => ({ ...DOWN, instance }));
    await controller().turn();
    expect(await suppressed(...alerts)).toEqual([false, false]);
    await controller({ labels: ["instance={hosts}"] }).turn();
    expect(await suppressed(...alerts)).toEqual([true, false]);
    drained.clear();
    await controller({ labels: ["instance={hosts}"] }).turn();
    expect(await suppressed(...alerts)).toEqual([false, false]);
  });

  test("sets and ends its own among 2,300 silences of others and a megabyte of its own", async () => {
    const times = { startsAt: new Date(), endsAt: new Date(Date.now() + 60 * MINUTE_MS) };
    // Cheaper than fetch.
    const create = async (createdBy: string, comment: string, ...more: readonly object[]) => {
      const matchers = [{ name: "team", value: "web", isRegex: false }, ...more];
      const call = request(`${url}/api/v2/silences`, {
        method: "POST",
        headers: { "content-type": "application/json" },
      });
      const [answer] = await once(call.end(JSON.stringify({ ...times, createdBy, comment, matchers })), "response");
      expect(answer.resume().statusCode).toBe(200);
    };
    for (let batch = 0; batch < 46; batch++)
      await Promise.all(Array.from({ length: 50 }, () => create("web-team", "x".repeat(250))));
    await create("muster earlier.1", "x".repeat(1_100_000), {
      name: "alertname",
      value: "Muster.*",
      isRegex: true,
      isEqual: false,
    });
    using fetched = vi.spyOn(globalThis, "fetch");
    await controller().turn();
    expect((await (await fetch(String(fetched.mock.calls[0]?.[0]))).text()).includes("web-team")).toBe(false);
    expect(await suppressed(DOWN)).toEqual([true]);
    pause();
    await controller().turn();
    expect(await suppressed(DOWN)).toEqual([false]);
    expect(await active()).toHaveLength(2301);
  }, 60_000);
});

test("an Alertmanager that is away is said so, without more than its address", async () => {
  const orchestrator = new FakeOffice();
  orchestrator.records = [record(runOf(planned("stop"), []))];
  const closed = createServer().listen(0, "127.0.0.1");
  await once(closed, "listening");
  const { port } = closed.address() as AddressInfo;
  await new Promise((done) => closed.close(done));
  const config = alertmanagerSchema.parse({ url: `http://127.0.0.1:${port}/secret` });
  const clock = { now: () => 0, wall: () => 0, sleep: async () => {} };
  const silences = new RunSilences({ orchestrator, clock, log: silentLogger(), config }, new AbortController().signal);
  await expect(silences.turn()).rejects.toThrow(`127.0.0.1:${port} cannot be reached: ECONNREFUSED`);
});
