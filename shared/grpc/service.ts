/** A gRPC service as a daemon gives it to its server. */
import type { ServiceDefinition, UntypedServiceImplementation } from "@grpc/grpc-js";

export interface Service {
  /** Full name, e.g. `muster.agent.v1.Agent`; the health service uses it too. */
  readonly name: string;
  readonly definition: ServiceDefinition;
  /** All of them, or a function that finds one at each call, and may throw a MusterError. */
  readonly handlers: UntypedServiceImplementation | HandlerLookup;
  /** A stream is admitted again before each message, so that it ends when its caller is removed. */
  readonly readmits?: true;
  /** Where else it is served. Every admitted caller is told, if there are several. */
  readonly listAddresses?: () => readonly string[];
}

export type HandlerLookup = (method: string) => UntypedServiceImplementation[string] | undefined;
