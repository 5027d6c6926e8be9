/** All calls over gRPC, by service and method, answered by the real handlers. A refusal of the catalogue is a right answer. */

import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import type protobuf from "protobufjs";
import { FleetIdentity } from "../../../controller/access/fleet-identity.ts";
import { joiningService } from "../../../controller/api/api-server.ts";
import { fleetHandlers } from "../../../controller/api/fleet-service.ts";
import { consoleCalls, memberCalls } from "../../../controller/api/handlers/member-handler.ts";
import { createReplicationCalls } from "../../../controller/api/handlers/replication-handler.ts";
import { Doctor } from "../../../controller/doctor/doctor.ts";
import { systemClock } from "../../../shared/clock.ts";
import { controllerConfigSchema } from "../../../shared/config/controller.ts";
import { MusterError } from "../../../shared/errors.ts";
import { unary as answerUnary } from "../../../shared/grpc/handlers.ts";
import { Health } from "../../../shared/grpc/server.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { silentLogger } from "../../../shared/log.ts";
import { AGENT_SERVICE } from "../../../shared/wire/agent-client.ts";
import { FLEET_SERVICE } from "../../../shared/wire/fleet-client.ts";
import { JOINING_SERVICE } from "../../../shared/wire/joining-client.ts";
import { codec, loadProto } from "../../../shared/wire/load-proto.ts";
import { FakeOffice } from "../../controller/api/fake-orchestrator.ts";
import { agentHandlers } from "../agent-handlers.ts";
import { hostileMessages } from "../hostile-message.ts";
import type { Target, Targets } from "../target.ts";

type Handlers = (method: string) => unknown;

const log = silentLogger();
const stopping = new AbortController().signal;

const unknown = (): never => {
  throw new MusterError("not-found", "there is none of this name");
};

const newFleet = async () => {
  const identity = new FleetIdentity(mkdtempSync(join(tmpdir(), "muster-fuzz-")));
  await identity.create("ctl-1", 1);
  return identity;
};

const fleet = async (): Promise<Handlers> => {
  const office = new FakeOffice();
  office.jobs = {
    ...office.jobs,
    read: unknown,
    find: () => undefined,
    plan: unknown,
    start: unknown,
    request: unknown,
  };
  office.approvals = { ...office.approvals, get: unknown, ask: unknown, approve: unknown, decline: unknown };
  const config = controllerConfigSchema.parse({ state: tmpdir(), rehearsal: {} });
  const doctor = new Doctor({ ...config, nats: { servers: [], replicas: 1 } });
  const agents = { describe: unknown, hostFacts: unknown };
  const orchestrator = Object.assign(office, { probe: unknown });
  doctor.begin({ orchestrator, agents, presence: { collect: async () => {} }, certificates: undefined }, () => []);
  const handlers = {
    Diagnose: answerUnary(doctor.diagnose.bind(doctor), () => {}),
    ...fleetHandlers(office, log, stopping),
    ...createReplicationCalls(null, () => office),
    ...memberCalls(await newFleet(), () => "ctl-1:7410", systemClock),
    ...consoleCalls((_, who) => ({ link: `https://ctl-1:7411/#link=${who}`, untilMs: 1 })),
  };
  return (method) => (handlers as Readonly<Record<string, unknown>>)[method];
};
const joining = async (): Promise<Handlers> => {
  const { handlers } = joiningService(await newFleet(), { natsServers: [], log });
  return typeof handlers === "function" ? handlers : (method) => handlers[method];
};

const health = async (): Promise<Handlers> => {
  const { handlers } = new Health().service;
  return (method) => handlers[method];
};

export const calls: Targets = {
  ...ofService("grpc/health/v1/health.proto", "grpc.health.v1.Health", health),
  ...ofService("muster/agent/v1/agent.proto", AGENT_SERVICE, agentHandlers),
  ...ofService("muster/controller/v1/fleet.proto", FLEET_SERVICE, fleet),
  ...ofService("muster/controller/v1/joining.proto", JOINING_SERVICE, joining),
};

/** One target for each method that the proto file has. */
function ofService(file: string, service: string, begin: () => Promise<Handlers>): Targets {
  const root = loadProto(file);
  let begun: Promise<Handlers> | null = null;
  const handlers = () => {
    begun ??= begin();
    return begun;
  };
  return Object.fromEntries(
    root.lookupService(service).methodsArray.map((method) => [`${service}/${method.name}`, ofMethod(method, handlers)]),
  );
}

function ofMethod(method: protobuf.Method, handlers: () => Promise<Handlers>): Target {
  const type = method.resolvedRequestType as protobuf.Type;
  const request = codec<object, object>(type);
  const response = codec<object, object>(method.resolvedResponseType as protobuf.Type);
  return async (seed) => {
    const handler = (await handlers())(method.name);
    if (typeof handler !== "function") throw new Error(`nothing answers ${method.name}`);
    for (const message of hostileMessages(type, seed, 5)) {
      const bytes = request.encode(message);
      // The server refuses it before any handler.
      if (bytes.length > LIMITS.requestBytes) continue;
      const call = method.responseStream ? stream : unary;
      const answers = await call(handler as Handler, request.decode(bytes));
      for (const answer of answers) response.encode(answer);
    }
  };
}

type Handler = (call: object, callback?: (error: Refusal | null, answer?: object) => void) => void;
interface Refusal {
  readonly code: number;
  readonly details: string;
}

function unary(handler: Handler, request: object): Promise<object[]> {
  return new Promise((resolve, reject) => {
    handler({ request }, (error, answer) => {
      if (error?.code === status.INTERNAL) reject(new Error(error.details));
      else resolve(answer ? [answer] : []);
    });
  });
}

/** Takes the first answer and goes away. */
function stream(handler: Handler, request: object): Promise<object[]> {
  return new Promise((resolve, reject) => {
    let gone: () => void = () => {};
    handler({
      request,
      on: (event: string, heard: () => void) => {
        if (event === "cancelled") gone = heard;
      },
      write: (answer: object) => {
        resolve([answer]);
        gone();
        return true;
      },
      end: () => resolve([]),
      emit: (_: string, error: Refusal) =>
        error.code === status.INTERNAL ? reject(new Error(error.details)) : resolve([]),
    });
  });
}
