/** The `ups` section of controller.yaml. */
import { z } from "zod";
import { durationSchema } from "../definition/duration.ts";
import { isLoopback } from "./endpoint.ts";
import { percentSchema } from "./parts.ts";

const NUT_PORT = 3493;
const SERVER = /^(?:\[([0-9a-fA-F:]+)\]|([\w.-]+))(?::(\d{1,5}))?$/;
const DAY_MS = 86_400_000;

export function parseUpsServer(server: string): { readonly host: string; readonly port: number } {
  const [, address, name = "", port = NUT_PORT] = SERVER.exec(server) ?? [];
  return { host: address ?? name, port: Number(port) };
}

function isServer(server: string): boolean {
  const { host, port } = parseUpsServer(server);
  return host !== "" && port > 0 && port < 65_536;
}

const file = z.string().startsWith("/", "write the whole path of a file");
const duration = durationSchema.refine((ms) => ms <= DAY_MS, "write at most 24h");

export const upsSchema = z
  .strictObject({
    /** The section in NUT's ups.conf. */
    name: z.string().regex(/^[\w.-]{1,100}$/, "write the name from ups.conf; its host belongs under `server`"),
    server: z.string().refine(isServer, "write host or host:port").default(`127.0.0.1:${NUT_PORT}`),
    /** A section in upsd.users with `upsmon secondary`. */
    user: z
      .string()
      .regex(/^[!-~]{1,100}$/, "write the name from upsd.users")
      .default("muster"),
    passwordFile: file,
    /** STARTTLS. Without `ca`, the system's authorities count. */
    tls: z.union([z.boolean(), z.strictObject({ ca: file })]).optional(),
    /** The clusters that this UPS feeds. Default: all. */
    clusters: z.array(z.string()).min(1).optional(),
    /** Runtime that should be left when the stop has ended. */
    reserve: duration.prefault("2m"),
    /** Time on battery before the stop, if the runtime or the stop's duration is unknown. */
    onBatteryFor: duration.prefault("1m"),
    /** How long mains power must last to count as back. */
    onlineFor: duration.prefault("1m"),
    /** In percent. */
    startAtCharge: percentSchema.default(80),
    /** Also powers hosts off and on. */
    powerOff: z.boolean().default(false),
  })
  .refine(({ server, tls }) => tls !== undefined || !isServer(server) || isLoopback(parseUpsServer(server).host), {
    path: ["server"],
    error:
      "whoever can answer in place of upsd can stop the site: add `tls: {ca: FILE}`, or `tls: false` to accept that",
  });

export type UpsConfig = z.infer<typeof upsSchema>;
