/**
 * The schema of controller.yaml. Every key has a default, so an empty file is valid.
 */
import { hostname } from "node:os";
import { z } from "zod";
import { TCP_ENDPOINT } from "./endpoint.ts";
import { alertmanagerSchema, notificationsSchema } from "./notifications.ts";
import { oidcSchema } from "./oidc.ts";
import { endpointSchema, natsSchema, productsSchema, rehearsalSchema, tlsSchema } from "./parts.ts";
import { powerSchema } from "./power.ts";
import { siteChecksSchema } from "./site-checks.ts";
import { upsSchema } from "./ups.ts";

export const DEFAULT_NATS_USERS = "/var/lib/muster/nats-users.conf";

export const controllerConfigSchema = z.strictObject({
  /** Name of this controller in leases and logs. Its length is limited because agents store it to tell controllers apart. */
  name: z
    .string()
    .max(200)
    .default(() => hostname()),
  /** Address of the gRPC server. Default: port 7410 of every address, with certificates; without them the socket below. */
  listen: endpointSchema.optional(),
  /** The Unix socket on which root of this host is always an admin, certificates or not. */
  socket: z.string().startsWith("/").default("/run/muster/controller/api.sock"),
  /** The HTTP API and the web console. False: off. */
  http: z
    .union([
      z.literal(false),
      z.strictObject({
        /** Default: port 7411 of every address. In a rehearsal a free port of 127.0.0.1. */
        listen: z.string().regex(TCP_ENDPOINT, "write address:port").optional(),
        /** PEM files of a certificate that browsers trust. Default: the controller's own. */
        tls: z.strictObject({ cert: z.string(), key: z.string() }).optional(),
        /** Where people open it, e.g. https://muster.example.com. Default: this host's name and the port. */
        url: z.url({ protocol: /^https$/ }).optional(),
      }),
    ])
    .prefault({}),
  nats: natsSchema,
  /** Folder for the fsynced copy of the journal and the lease's lock file. */
  state: z.string().startsWith("/").default("/var/lib/muster"),
  /** The file with the users of this host's nats-server, which the controller writes, and the file with that server's process id. */
  natsUsers: z
    .strictObject({
      file: z.string().startsWith("/").default(DEFAULT_NATS_USERS),
      pidFile: z.string().startsWith("/").default("/run/muster/nats/nats.pid"),
    })
    .prefault({}),
  /** Cluster files imported at start if their names are new. */
  clusters: z.string().startsWith("/").default("/etc/muster/clusters"),
  products: productsSchema,
  tls: tlsSchema.optional(),
  agents: z
    .strictObject({
      port: z.int().min(1).max(65535).default(7420),
      /** HOST: address:port, if the host's name and the default port do not lead to its agent. */
      addresses: z.record(z.string(), endpointSchema).default({}),
    })
    .prefault({}),
  power: powerSchema.prefault({}),
  notifications: notificationsSchema.prefault({}),
  /** Where alerts of a cluster are silenced while a run moves there. Default: nowhere. */
  alertmanager: alertmanagerSchema.optional(),
  /** By name: the checks that cluster files can require under `rollout` and `ticket`. */
  checks: siteChecksSchema.default({}),
  /** Single sign-on by OpenID Connect. Default: none. */
  oidc: oidcSchema.optional(),
  /** The UPS to watch, through NUT's upsd. Default: none. */
  ups: upsSchema.optional(),
  rehearsal: rehearsalSchema.optional(),
  logLevel: z.enum(["debug", "info", "warn", "error", "silent"]).default("info"),
});

export type ControllerConfig = z.infer<typeof controllerConfigSchema>;
