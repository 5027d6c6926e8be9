/** A call costs nothing once its caller has left, or while the caller reads no answer. */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { credentials, type ServerDuplexStream } from "@grpc/grpc-js";
import { expect, onTestFinished, test, vi } from "vitest";
import { reflectionServices } from "../../../controller/api/api-server.ts";
import { fleetHandlers } from "../../../controller/api/fleet-service.ts";
import { localCalls } from "../../../controller/api/local-calls.ts";
import { systemClock } from "../../../shared/clock.ts";
import { MusterError } from "../../../shared/errors.ts";
import { serve } from "../../../shared/grpc/server.ts";
import { LOCAL } from "../../../shared/identity/caller.ts";
import { silentLogger } from "../../../shared/log.ts";
import { FleetClient } from "../../../shared/wire/fleet-client.ts";
import { temporarySocket } from "../../support/temporary-socket.ts";
import { FakeOffice } from "./fake-orchestrator.ts";

test("a plan that waits for its turn is not made again for a caller who has left", async () => {
  const caller = new AbortController();
  const office = new FakeOffice();
  const plan = vi.fn(() => Promise.reject(new MusterError("run-open", "another job has the cluster")));
  office.jobs = { ...office.jobs, plan };
  let nowMs = 0;
  const pass = async (ms: number): Promise<void> => {
    nowMs += ms;
    if (plan.mock.calls.length === 2) caller.abort();
  };
  const clock = { ...systemClock, now: () => nowMs, sleep: pass };
  const handlers = fleetHandlers(office, silentLogger(), new AbortController().signal, clock);
  const request = { verb: "stop", clusters: ["bi-prod"], waitSeconds: 300 };
  const { call } = localCalls(vi.fn(), (method) => handlers[method]);
  await expect(call("PlanOrder", request, LOCAL, caller.signal)).rejects.toThrow("the caller is gone");
  expect(plan).toHaveBeenCalledTimes(2);
});

test("reflection takes no further request while its answers are not read", async () => {
  const REQUESTS = 300;
  const service = reflectionServices()[0] ?? expect.unreachable();
  let answered = 0;
  const answerAll = (call: ServerDuplexStream<object, object>): void => {
    call.on("data", () => {
      answered += 1;
      call.write({ validHost: "x".repeat(100_000) });
    });
    call.on("end", () => call.end());
  };
  const stop = new AbortController();
  const services = [{ ...service, handlers: { ServerReflectionInfo: answerAll } }];
  const served = await serve({ address: temporarySocket(), services, admit: vi.fn(), signal: stop.signal });
  const client = new FleetClient(served.address, credentials.createInsecure());
  onTestFinished(() => {
    client.close();
    stop.abort();
    return served.closed;
  });
  const method = service.definition.ServerReflectionInfo ?? expect.unreachable();
  const call = client.makeBidiStreamRequest(method.path, method.requestSerialize, method.responseDeserialize);
  for (let i = 0; i < REQUESTS; i += 1) call.write({ listServices: "*" });
  call.end();
  await once(call, "readable");
  // A slow machine only makes the count lower.
  await sleep(500);
  expect(answered).toBeLessThan(REQUESTS / 3);
  expect(await call.toArray()).toHaveLength(REQUESTS);
});
