/**
 * The schema parts that agent.yaml and controller.yaml share.
 */
import { fileURLToPath } from "node:url";
import { z } from "zod";
import { readPercent } from "../document/spellings.ts";
import { ENDPOINT } from "./endpoint.ts";

export const endpointSchema = z.string().regex(ENDPOINT, "write address:port, or unix:/path");

const PERCENT_FIX = "write a percentage from 0% to 100%";
export const percentSchema = z
  .unknown()
  .transform(readPercent)
  .refine((value) => typeof value === "number" && value >= 0 && value <= 100, PERCENT_FIX)
  .pipe(z.number());

export const tlsSchema = z.strictObject({
  /** PEM files. Both sides verify each other against this authority, and by the identity in the certificate. */
  ca: z.string(),
  cert: z.string(),
  key: z.string(),
});

export const natsSchema = z
  .strictObject({
    /** Default: those that this host was told when it joined the fleet; else the one on this host. */
    servers: z.array(z.string()).min(1).optional(),
    /** Default: the daemon's own certificate. False: plain text, for a server that only this host can reach. */
    tls: z.union([tlsSchema, z.literal(false)]).optional(),
    /** Replicas of the journal: 1 on one server, 3 on three. */
    replicas: z.union([z.literal(1), z.literal(3)]).default(1),
  })
  .prefault({});

/** Definitions that come with Muster. */
export const BUNDLED_PRODUCTS = fileURLToPath(new URL("../products", import.meta.url));

/** Folders with one subfolder per product; later folders add to earlier ones. */
export const productsSchema = z.array(z.string()).default([BUNDLED_PRODUCTS, "/etc/muster/products.d"]);

export const rehearsalSchema = z.strictObject({
  /** The speed divides heartbeat intervals, steady times and deadlines. */
  speed: z.number().min(1).max(1000).default(1),
  /** A file by which the rehearsal slows time down on a busy machine. */
  pace: z.string().startsWith("/").optional(),
  /** Prefix for every option of type path, so that the definition runs unchanged against a simulated host. */
  sysroot: z.string().startsWith("/").optional(),
  /** By cluster: its own `sysroot`, on a host that several simulators share. */
  sysroots: z.record(z.string(), z.string().startsWith("/")).optional(),
  /** By cluster: the directory of the simulator that the controller tells of its runs. */
  worlds: z.record(z.string(), z.string().startsWith("/")).optional(),
  /** Address of the simulated host's ports, instead of 127.0.0.1. */
  address: z.string().optional(),
});

export type TlsConfig = z.infer<typeof tlsSchema>;
export type ConfiguredNats = z.infer<typeof natsSchema>;
export type NatsConfig = ConfiguredNats & { readonly servers: string[] };
export type Rehearsal = Partial<z.infer<typeof rehearsalSchema>>;

/** The same settings, with the file tree of this cluster's simulator. */
export function selectSysroot<T extends { readonly rehearsal?: Rehearsal | undefined }>(host: T, cluster: string): T {
  const { sysroots = {} } = host.rehearsal ?? {};
  return Object.hasOwn(sysroots, cluster)
    ? { ...host, rehearsal: { ...host.rehearsal, sysroot: sysroots[cluster] } }
    : host;
}
