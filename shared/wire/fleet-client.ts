/** The client of the controller's gRPC service, with the service's definition. */

import { makeClientConstructor } from "@grpc/grpc-js";
import type { Type } from "protobufjs";
import type { ProtoGrpcType } from "./generated/fleet.ts";
import type { FleetDefinition } from "./generated/muster/controller/v1/Fleet.ts";
import { loadProto, serviceDefinition } from "./load-proto.ts";

export const FLEET_SERVICE = "muster.controller.v1.Fleet";

const root = loadProto("muster/controller/v1/fleet.proto");
const definition = serviceDefinition(root, FLEET_SERVICE);
export const FleetClient = makeClientConstructor(
  definition,
  FLEET_SERVICE,
) as unknown as ProtoGrpcType["muster"]["controller"]["v1"]["Fleet"];

/** The names of its calls. `keyof FleetDefinition` would be any string, because the generated type has an index signature. */
export type FleetMethod = keyof {
  [Name in keyof FleetDefinition as string extends Name ? never : number extends Name ? never : Name]: true;
};

/** The message types of each call. `loadProto` has resolved them. */
export const FLEET_TYPES = root.lookupService(FLEET_SERVICE).methods as unknown as Readonly<
  Record<FleetMethod, { readonly resolvedRequestType: Type; readonly resolvedResponseType: Type }>
>;
