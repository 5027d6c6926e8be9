import { once } from "node:events";
import { expect, test, vi } from "vitest";
import { localCalls } from "../../../controller/api/local-calls.ts";
import { streaming } from "../../../shared/grpc/handlers.ts";
import { FleetClient } from "../../../shared/wire/fleet-client.ts";

const HALF_PAIR = `${"x".repeat(50)}\ud800`;

test.each([
  ["StartRun", {}, {}],
  [
    "StartRun",
    { cluster: 7, reason: HALF_PAIR, role: "admin", options: { without: [1, HALF_PAIR] } },
    { run: { elapsedMs: 1.75, leftMs: -1, phases: [{ counts: { seen: 2 } }], pause: null, internal: 1 } },
  ],
  ["ListRuns", { limit: -1.5 }, { runs: [{ startedMs: Number.NaN }] }],
  ["ListHosts", { facts: "yes" }, { hosts: [{ state: "SILENT", ageMs: -1.5 }, { state: "NO_SUCH" }] }],
] as const)("%s: admission and caller get exactly what they would get over gRPC", async (method, request, response) => {
  const wire = FleetClient.service[method];
  let admitted: unknown;
  const calls = localCalls(
    (_method, _caller, message) => {
      admitted = message;
    },
    () => (_: unknown, answer: (error: null, value: object) => void) => answer(null, response),
  );
  expect(await calls.call(method, request as never, { is: "local" })).toStrictEqual(
    wire.responseDeserialize(wire.responseSerialize(response as never)),
  );
  expect(admitted).toStrictEqual(wire.requestDeserialize(wire.requestSerialize(request as never)));
});

test.each<[string, (signal: AbortSignal) => AsyncIterable<object>]>([
  [
    "has one more message",
    async function* (signal) {
      await once(signal, "abort");
      yield {};
    },
  ],
  [
    "fails",
    async function* (signal) {
      await once(signal, "abort");
      yield await Promise.reject(new Error("cancelled"));
    },
  ],
])(
  "a stream ends when its reader leaves, also if the handler then %s",
  async (_, answer) => {
    for (const leaves of ["before it begins", "while it waits"]) {
      const ended = vi.fn();
      const handler = streaming(async function* (_request, signal) {
        using _ = { [Symbol.dispose]: ended };
        yield* answer(signal);
      }, vi.fn());
      const calls = localCalls(vi.fn(), () => handler);
      const reader = new AbortController();
      if (leaves === "before it begins") reader.abort();
      const first = calls.watch("WatchLog", {}, { is: "local" }, reader.signal)[Symbol.asyncIterator]().next();
      reader.abort();
      expect(await first).toEqual({ done: true, value: undefined });
      await vi.waitFor(() => expect(ended).toHaveBeenCalledOnce());
    }
  },
  5_000,
);
