/**
 * Serves the controller's API for each test on its own port, with an in-memory orchestrator, and provides a client for it.
 */

import { type ClientReadableStream, credentials, type ServiceError } from "@grpc/grpc-js";
import { type Logger, pino } from "pino";
import { afterEach, beforeEach } from "vitest";
import { type Api, openApi } from "../../../controller/api/api-server.ts";
import { FleetClient } from "../../../shared/wire/fleet-client.ts";
import type { ListHostsResponse } from "../../../shared/wire/generated/muster/controller/v1/ListHostsResponse.ts";
import type { Run } from "../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { Status } from "../../../shared/wire/generated/muster/controller/v1/Status.ts";
import { upWorld } from "../../support/atscale-sight.ts";
import { temporarySocket } from "../../support/temporary-socket.ts";
import { FakeOffice, fleetOf, planned, record, runOf } from "./fake-orchestrator.ts";

export interface AtServer {
  office: FakeOffice;
  stop: AbortController;
  served: Api;
  client: InstanceType<typeof FleetClient>;
  calls: Unary;
  log: Logger;
  /** Log lines of the server. */
  logged: string[];
}

/** The returned object is filled before each test and cleaned up after it. */
export function servedEach(): AtServer {
  const at = {} as AtServer;
  beforeEach(async () => {
    const orchestrator = new FakeOffice();
    orchestrator.observations = fleetOf(upWorld());
    const stop = new AbortController();
    const logged: string[] = [];
    const log = pino({ level: "info" }, { write: (line: string) => void logged.push(line) });
    const listen = temporarySocket();
    const served = await openApi({ listen, fleet: null, natsServers: [], log, signal: stop.signal });
    served.begin(orchestrator);
    const client = new FleetClient(served.address, credentials.createInsecure());
    Object.assign(at, { office: orchestrator, stop, served, client, calls: callsOf(client), log, logged });
  });
  afterEach(async () => {
    at.client.close();
    at.stop.abort();
    await at.served.closed;
  });
  return at;
}

type Unary = {
  [M in keyof FakeMethods]: (request: object) => Promise<FakeMethods[M]>;
};
interface FakeMethods {
  ListClusters: { clusters: { name: string; nodes: number; hosts: number; version: number }[] };
  ListHosts: ListHostsResponse;
  ListProducts: { products: { name: string; verbs: string[]; roles: string[] }[] };
  Apply: { cluster: { version: number } | null; changed: boolean };
  GetStatus: Status;
  MakePlan: {
    id: string;
    refused: { rule: string; override: string }[];
    phases: {
      name: string;
      does: { node: string }[];
      byHand: { nodes: string[]; lines: { kind: string; text: string }[] }[];
    }[];
  };
  StartRun: { run: Run | null; plan: { refused: { rule: string }[] } | null };
  ListRuns: { runs: { id: string }[] };
  GetRun: Run;
  Pause: Run;
  Resume: Run;
  Abort: Run;
  Retry: Run;
  Skip: Run;
  HostDead: { runs: Run[] };
}

/** One call as a promise; rejects with the ServiceError that arrived. */
const callsOf = (client: AtServer["client"]) =>
  new Proxy({} as Unary, {
    get: (_, method: keyof FakeMethods) => (request: object) =>
      new Promise((resolve, reject) => {
        const call = client[method].bind(client) as (
          r: object,
          done: (e: ServiceError | null, v: unknown) => void,
        ) => void;
        call(request, (error, value) => (error ? reject(error) : resolve(value)));
      }),
  });

export const refusal = async (call: Promise<unknown>): Promise<ServiceError> => {
  const outcome = await call.then(
    () => null,
    (error: ServiceError) => error,
  );
  if (!outcome) throw new Error("it was not refused");
  return outcome;
};
export const meta = (error: ServiceError, key: string) => error.metadata.get(key)[0]?.toString();
export const openRun = (id = "bi-prod.42") => record(runOf(planned("stop"), [], id));

/** The messages of a stream so far, and a promise for the first one that matches. */
export function reader<T>(stream: ClientReadableStream<T>) {
  const got: T[] = [];
  let check: () => void = () => {};
  stream.on("data", (message: T) => {
    got.push(message);
    check();
  });
  const ended = new Promise<ServiceError | null>((resolve) => {
    stream.once("end", () => resolve(null));
    stream.once("error", (error: ServiceError) => resolve(error));
  });
  const until = (fits: (message: T) => boolean) =>
    new Promise<T>((resolve) => {
      check = () => {
        const found = got.find(fits);
        if (found) resolve(found);
      };
      check();
    });
  return { got, ended, until };
}
