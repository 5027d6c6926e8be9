/**
 * gRPC reflection: `grpcurl list` and `describe` work without proto files. Covers only the Fleet service; agents serve
 * their own.
 */
import { fileURLToPath } from "node:url";
import type { UntypedServiceImplementation } from "@grpc/grpc-js";
import { loadSync, type PackageDefinition } from "@grpc/proto-loader";
import { ReflectionService } from "@grpc/reflection";
import type { Service } from "../../shared/grpc/service.ts";
import { FLEET_SERVICE } from "../../shared/wire/fleet-client.ts";
import { PROTO_FOLDER } from "../../shared/wire/load-proto.ts";

/** Both published versions of the protocol. The messages are described at the first call: that took a fifth of the controller's start. */
export function reflectionServices(): Service[] {
  let complete: Reflection[] | undefined;
  return reflect({}).map((service, index) => ({
    ...service,
    handlers: (method) => {
      complete ??= reflect(
        loadSync("muster/controller/v1/fleet.proto", { includeDirs: [fileURLToPath(PROTO_FOLDER)] }),
      );
      return complete[index]?.handlers[method];
    },
  }));
}

type Reflection = Omit<Service, "handlers"> & { readonly handlers: UntypedServiceImplementation };

function reflect(described: PackageDefinition): Reflection[] {
  const services: Reflection[] = [];
  new ReflectionService(described, { services: [FLEET_SERVICE] }).addToServer({
    addService: (definition, handlers) => services.push({ name: nameOf(definition), definition, handlers }),
  });
  return services;
}

/** From a method's path, `/package.Service/Method`. */
const nameOf = (definition: Service["definition"]) => Object.values(definition)[0]?.path.split("/")[1] ?? "";
