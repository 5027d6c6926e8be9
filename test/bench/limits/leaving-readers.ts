/** Readers that close their streams after the first bytes, and what they leave behind. */
import { get } from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import type { MethodDefinition } from "@grpc/grpc-js";
import { LIMITS } from "../../../shared/limits.ts";
import { FleetClient } from "../../../shared/wire/fleet-client.ts";
import { cpuSecondsOf } from "../controller-memory.ts";
import type { Names } from "./cases.ts";
import { openGrpc, openHttp, readTlsOptions } from "./clients.ts";
import type { Site } from "./site.ts";

export const READERS = 1000;
/** Streams send a view every second. */
const REST_S = 2;

export interface LeftBehind {
  /** Readers that got no stream. */
  readonly refused: number;
  /** Of the streams that one person may have open over HTTP. */
  readonly freeSlots: number;
  /** Share of a core, before the readers and after them. A stream that lived on would still compute its views. */
  readonly restCpu: readonly [number, number];
}

/** As many over gRPC as over HTTP, where every tenth uses HTTP/1.1 and a connection of its own. */
export async function leaveStreams(
  { controller, logins }: Site,
  url: string,
  { run, order }: Names,
): Promise<LeftBehind> {
  using grpc = openGrpc(controller.address, logins.viewer);
  using http = openHttp(url, logins.viewer);
  const measureRest = async (): Promise<number> => {
    const before = cpuSecondsOf(controller.pid);
    await sleep(REST_S * 1000);
    return (cpuSecondsOf(controller.pid) - before) / REST_S;
  };
  const paths = ["/v1/events", "/v1/nodes/events", `/v1/runs/${run}/events?status=true`, `/v1/orders/${order}/events`];
  const calls = ["WatchStatus", "WatchNodes", "WatchRun", "WatchLog", "WatchOrder"];
  const read = (path: string, stays?: Promise<void>) => http.send({ method: "GET", path, type: "", body: "" }, stays);
  const readAlone = (path: string): Promise<{ status: string }> =>
    new Promise((resolve, reject) => {
      const request = get(url + path, { ...readTlsOptions(logins.viewer), agent: false }, (response) => {
        resolve({ status: String(response.statusCode) });
        request.destroy();
      }).on("error", reject);
    });
  const before = await measureRest();
  let refused = 0;
  for (let i = 0; i < READERS; i += 1) {
    const method = FleetClient.service[calls[i % calls.length] ?? ""] as MethodDefinition<unknown, unknown>;
    const answers = await Promise.all([
      grpc.send(method, method.requestSerialize({ run, order })),
      (Math.floor(i / paths.length) % 10 === 0 ? readAlone : read)(paths[i % paths.length] ?? ""),
    ]);
    refused += answers.filter(({ status }) => status !== "OK" && status !== "200").length;
  }
  await sleep(1000);
  const after = await measureRest();
  const all = Promise.withResolvers<void>();
  const held = await Promise.all(Array.from({ length: LIMITS.eventStreams }, () => read("/v1/events", all.promise)));
  all.resolve();
  return { refused, freeSlots: held.filter(({ status }) => status === "200").length, restCpu: [before, after] };
}
