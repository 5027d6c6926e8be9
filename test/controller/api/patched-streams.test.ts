/** The streams of a run and of a job, each read in its whole and its small form at the same time. In virtual time. */

import { applyPatch, type Operation } from "fast-json-patch";
import { expect, test } from "vitest";
import { fleetHandlers } from "../../../controller/api/fleet-service.ts";
import type { RequestContext } from "../../../controller/api/http/routes/route.ts";
import type { EventStream, StreamedEvent } from "../../../controller/api/http/streams/event-stream.ts";
import { STREAM_ROUTES } from "../../../controller/api/http/streams/stream-routes.ts";
import { localCalls } from "../../../controller/api/local-calls.ts";
import { LOCAL } from "../../../shared/identity/caller.ts";
import { silentLogger } from "../../../shared/log.ts";
import { FleetClient } from "../../../shared/wire/fleet-client.ts";
import { receivePatches } from "../../../shared/wire/patched-streams.ts";
import { modelFleet, openCli } from "../../scenarios/drain/virtual-cli.ts";
import { loadBundled, writeCluster } from "../../simulation/products/model.ts";

const NODES = 4;
const { signal } = new AbortController();

test.each([
  ["restart db", "WatchRun", "/v1/runs/{run}/events", { run: "db.1" }],
  ["patch db --reboot never", "WatchOrder", "/v1/orders/{order}/events", { order: "order.1" }],
] as const)("%s: patches give the same states in far fewer bytes", async (command, method, path, named) => {
  const nodes = Object.fromEntries(Array.from({ length: NODES }, (_, i) => [`n${i + 1}`, ["member"]]));
  const fleet = modelFleet(loadBundled("etcd"), writeCluster("db", "etcd", nodes));
  fleet.hosts.runOnHost = async () => 0;
  const cli = await openCli(fleet);
  const handlers = fleetHandlers(cli.office(), silentLogger(), signal, fleet.controller.process.clock);
  const calls = localCalls(
    () => {},
    (name) => handlers[name],
  );

  const readGrpc = async (patches: boolean) => {
    const sent = await Array.fromAsync(calls.watch(method, { ...named, patches }, LOCAL, signal));
    const encoded = sent.map((message) => FleetClient.service[method]?.responseSerialize(message) as Buffer);
    async function* decode() {
      for (const bytes of encoded) yield FleetClient.service[method]?.responseDeserialize(bytes);
    }
    return { bytes: Buffer.concat(encoded).length, states: await Array.fromAsync(receivePatches(decode())) };
  };
  const readHttp = async (patches: boolean) => {
    const route = STREAM_ROUTES.find((one) => one.path === path);
    if (route?.answer.is !== "stream") throw new TypeError(`no stream at ${path}`);
    const events: StreamedEvent[] = [];
    const to = { send: async (event: StreamedEvent) => void events.push(event) } as EventStream;
    const context = { calls, caller: LOCAL, signal, header: () => "" } as unknown as RequestContext;
    await route.answer.stream({ ...route.query.parse(patches ? { patches: "true" } : {}), ...named }, context, to);
    const states: object[] = [];
    for (const { event, data } of events.filter((one) => one.event !== "entry"))
      states.push(
        event.endsWith("-patch")
          ? applyPatch(structuredClone(states.at(-1) ?? {}), data as Operation[], true).newDocument
          : (data as object),
      );
    return { bytes: JSON.stringify(events).length, states, kinds: new Set(events.map(({ event }) => event)) };
  };

  await cli.muster(`${command} --yes --detach`);
  const [grpc, smallGrpc, http, smallHttp] = await cli.wait(
    Promise.all([readGrpc(false), readGrpc(true), readHttp(false), readHttp(true)]),
  );
  expect(grpc.states.at(-1)).toMatchObject({ state: "done" });
  expect(http.kinds).toEqual(new Set([...Object.keys(named), "entry", "end"]));
  expect(smallGrpc.states).toEqual(grpc.states);
  expect(smallHttp.states).toEqual(http.states);
  expect(smallGrpc.bytes).toBeLessThan(grpc.bytes);
  expect(smallHttp.bytes).toBeLessThan(http.bytes / 3);
});
