/** The largest requests of every RPC and route, from the proto files and the table of routes. */
import type { MethodDefinition } from "@grpc/grpc-js";
import type protobuf from "protobufjs";
import type { Route } from "../../../controller/api/http/routes/route.ts";
import { sessionRoutes } from "../../../controller/api/http/routes/session-routes.ts";
import { signOnRoutes } from "../../../controller/api/http/routes/sign-on-routes.ts";
import { ROUTES } from "../../../controller/api/http/routes/table.ts";
import { watchRoutes } from "../../../controller/api/http/routes/watch-routes.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { loadProto, serviceDefinition } from "../../../shared/wire/load-proto.ts";
import type { HttpRequest } from "./clients.ts";
import {
  type Fields,
  type LargeRequest,
  type LargeValue,
  listLargeRequests,
  listMessageSlots,
  listSchemaSlots,
  type Slot,
  withValue,
} from "./large-requests.ts";
import { listClusterFiles, NEEDS_TOGETHER, OPTIONS_JSON } from "./large-values.ts";
import { HOSTS, SPARE_FILE } from "./site.ts";

/** The ids and rules that the requests name. */
export interface Names {
  readonly run: string;
  readonly order: string;
  readonly overrides: readonly string[];
}

export type Case = Omit<LargeRequest, "build"> & {
  /** The RPC, or the method and path. */
  readonly call: string;
  /** The RPC that answers it, if any. */
  readonly rpc: string;
  build(): { readonly method: MethodDefinition<unknown, unknown>; readonly bytes: Buffer } | HttpRequest;
};

export const SPARE_USER = "spare";
export const SPARE_CLUSTER = "spare";

/** A valid value for each field that needs one. */
function listSamples(rpc: string, { run, order, overrides }: Names): Fields {
  const ofJob = rpc.endsWith("Order");
  return {
    ...{ run, order, cluster: "bi-3", node: "bi-0-5", host: "bi-3-5", who: "bench", reason: "bench", job: run },
    ...{ verb: "restart", options: { overrides }, what: "pause", approval: "bi-5", plan: "0000", id: "0000" },
    ...{ kind: "user", forMs: 1000, pattern: "db-*", link: "none", file: "spare.yaml" },
    ...{ text: `${SPARE_FILE}needs: [first]\n`, name: rpc.includes("Apply") ? "" : SPARE_USER },
    ...(ofJob && { clusters: ["bi-3", "bi-4"], cluster: "" }),
    ...(/^(Invite|SetRole)$/.test(rpc) && { role: "viewer" }),
    ...(rpc === "OkToStop" && { hosts: ["bi-3-5"] }),
    ...(rpc === "Discover" && { product: "atscale", hosts: ["never-reported"] }),
    ...(rpc === "AskApproval" && { cluster: "bi-5" }),
    // The controller would join a valid group, and call the addresses of a valid report.
    ...(rpc === "ExchangeReports" && { report: { group: { generation: 0 } } }),
  };
}

const NODES = HOSTS.filter((host) => /^bi-3-1\d/.test(host));
/** By the name of a list, entries that its handler accepts. */
const KNOWN = { overrides: ["window"], clusters: ["bi-3", "bi-4"], without: NODES, nodes: NODES, states: ["up"] };

/** By the name of a field, what else a plan must ask for to get as far as that field. */
const COMPANIONS: Readonly<Record<string, Fields>> = {
  hosts: { verb: "patch" },
  outage: { verb: "patch" },
  keepOn: { verb: "stop", options: { powerOff: true } },
  selector: { clusters: [] },
};

function listRequests(rpc: string, valid: Fields, slots: readonly Slot[]): LargeRequest[] {
  const structured: Readonly<Record<string, readonly LargeValue[]>> = {
    ...{
      text: listClusterFiles(HOSTS, rpc === "PreviewApply"),
      together: NEEDS_TOGETHER,
      setJson: OPTIONS_JSON,
      optionsJson: OPTIONS_JSON,
    },
  };
  const special = slots.flatMap(({ path }) =>
    (structured[path.at(-1) ?? ""] ?? []).map(([title, fits, build]) => ({
      ...{ title: `${path.join(".")}: ${title}`, fits },
      build: () => withValue(valid, path, build()),
    })),
  );
  const plain = slots.filter(({ path }) => path[0] !== "together");
  // The played agents answer no probe of discovery.
  const known = { ...KNOWN, ...(rpc !== "Discover" && { hosts: NODES }) };
  const complete = ({ path }: Slot): Fields => ({ ...valid, ...("verb" in valid && COMPANIONS[path.at(-1) ?? ""]) });
  return [
    { title: "as usual", fits: true, build: () => valid },
    ...plain.flatMap((slot) => listLargeRequests(complete(slot), [slot], known)),
    ...special,
  ];
}

const pick = (samples: Fields, keys: readonly string[]): Fields =>
  Object.fromEntries(Object.entries(samples).filter(([key]) => keys.includes(key)));

const SERVICES = [
  ["grpc/health/v1/health.proto", "grpc.health.v1.Health"],
  ["muster/controller/v1/joining.proto", "muster.controller.v1.Joining"],
  ["muster/controller/v1/fleet.proto", "muster.controller.v1.Fleet"],
] as const;

export function listGrpcCases(names: Names): Case[] {
  return SERVICES.flatMap(([file, service]) => {
    const root = loadProto(file);
    const methods = serviceDefinition(root, service);
    return root.lookupService(service).methodsArray.flatMap(({ name: rpc, resolvedRequestType }) => {
      const type = resolvedRequestType as protobuf.Type;
      const method = methods[rpc] as MethodDefinition<unknown, unknown>;
      const valid = pick(listSamples(rpc, names), Object.keys(type.fields));
      const cases = listRequests(rpc, valid, listMessageSlots(type)).map(
        ({ build, ...about }): Case => ({
          ...{ ...about, call: rpc, rpc },
          build: () => ({ method, bytes: method.requestSerialize(build()) }),
        }),
      );
      const withUnknownField = (size: number): Case["build"] => {
        // Field 15,000, with a length in four bytes.
        const head = [
          0xc2,
          0xa9,
          0x07,
          ...[0, 7, 14, 21].map((bits) => ((size >> bits) & 0x7f) | (bits < 21 ? 0x80 : 0)),
        ];
        return () => ({
          method,
          bytes: Buffer.concat([method.requestSerialize(valid), Buffer.from(head), Buffer.alloc(size)]),
        });
      };
      const most = LIMITS.requestBytes - 4096;
      return [
        ...cases,
        { call: rpc, rpc, title: "most bytes", fits: true, build: withUnknownField(most) },
        { call: rpc, rpc, title: "ten times the bytes", fits: false, build: withUnknownField(10 * most) },
      ];
    });
  });
}

/** What is left of the limit on headers. */
const QUERY_CHARACTERS = LIMITS.httpHeaderBytes - 1024;

export function listHttpCases(names: Names): Case[] {
  // Only their answers need the options.
  const routes = [
    ...ROUTES,
    ...sessionRoutes({} as never),
    ...signOnRoutes({} as never, undefined),
    ...watchRoutes({} as never),
  ];
  return routes.flatMap((route) => {
    const rpc = route.rpc ?? "";
    const call = `${route.method} ${route.path}`;
    const inPath = [...route.path.matchAll(/\{(\w+)\}/g)].map(([, key = ""]) => key);
    const slots: Slot[] = [
      ...inPath.map((key) => ({ path: [key], kind: "text" as const, entries: 1, characters: LIMITS.nameCharacters })),
      ...listSchemaSlots(route.query, QUERY_CHARACTERS),
      ...(route.body ? listSchemaSlots(route.body, LIMITS.clusterFile.bytes) : []),
    ];
    const samples = {
      ...listSamples(rpc, names),
      ...(route.takesFile && { cluster: "large", text: SPARE_FILE.replace(SPARE_CLUSTER, "large") }),
      ...(rpc === "RemoveCluster" && { cluster: SPARE_CLUSTER }),
      ...(rpc === "Invite" && { count: 1 }),
    };
    const valid = pick(samples, [...inPath, ...Object.keys({ ...route.query.shape, ...route.body?.shape })]);
    const cases = listRequests(rpc, valid, slots).map(
      ({ build, ...about }): Case => ({ ...about, call, rpc, build: () => writeRequest(route, build()) }),
    );
    const pad = (size: number) => (): HttpRequest => {
      const request = writeRequest(route, valid);
      return { ...request, body: request.body.padEnd(size) };
    };
    const most = route.open
      ? LIMITS.strangersBodyBytes
      : route.takesFile
        ? LIMITS.clusterFile.bytes
        : LIMITS.httpBodyBytes;
    const whole: Case[] = [
      { call, rpc, title: "most bytes", fits: true, build: pad(most) },
      { call, rpc, title: "ten times the bytes", fits: false, build: pad(10 * most) },
    ];
    return route.body ? [...cases, ...whole] : cases;
  });
}

function writeRequest({ method, path, query, body, takesFile }: Route, fields: Fields): HttpRequest {
  const search = new URLSearchParams(pick(fields, Object.keys(query.shape)) as Record<string, string>);
  return {
    method,
    path: `${path.replaceAll(/\{(\w+)\}/g, (_, key: string) => String(fields[key]))}?${search}`,
    type: takesFile ? "application/yaml" : "application/json",
    body: takesFile ? String(fields.text) : body ? JSON.stringify(pick(fields, Object.keys(body.shape))) : "",
  };
}
