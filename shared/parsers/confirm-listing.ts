/**
 * Whether a server's own answer confirms the last listing of its command-line tool. Whatever is unfamiliar counts as a difference.
 * Sources: Supervisor's XML-RPC API; Patroni's REST API, whose /cluster has the data that `patronictl list` prints.
 */
import { z } from "zod";
import { parseJson } from "../document/parse-json.ts";
import { tryOr } from "../errors.ts";
import { sameValue } from "../state/same-value.ts";
import type { PatroniList } from "./patronictl.ts";
import { readSupervisorctl, type SupervisorStatus } from "./supervisorctl.ts";

const TEXT_MEMBER = /<name>(name|group|statename|description)<\/name>\s?<value><string>([^<]*)</g;

/** `xml`: the answer to getAllProcessInfo. Returns the present states of the listed services, or null if it has other services. */
export function confirmServices(listed: SupervisorStatus, xml: string): SupervisorStatus | null {
  if (xml.includes("<fault>") || !xml.trimEnd().endsWith("</methodResponse>")) return null;
  const rows = xml.split("<struct>").slice(1).map(formatService);
  if (rows.length === 0 || rows.length !== listed.services.length) return null;
  const read = readSupervisorctl({ exit: 0, stdout: rows.join("\n"), stderr: "" });
  if (!read.ok || !sameValue(listNames(read.value), listNames(listed))) return null;
  // A process that both list proves that this is the supervisor which the command asks.
  return read.value.services.some(({ pid }, index) => pid !== null && pid === listed.services[index]?.pid)
    ? read.value
    : null;
}

function formatService(struct: string): string {
  const members = [...struct.matchAll(TEXT_MEMBER)].map(([, key = "", text = ""]) => [key, text] as const);
  const { name = "", group = "", statename = "", description = "" } = Object.fromEntries(members);
  const row = `${group === name ? name : `${group}:${name}`}   ${statename}   ${description}`;
  return row.replaceAll("&lt;", "<").replaceAll("&gt;", ">").replaceAll("&amp;", "&");
}

const listNames = ({ services }: SupervisorStatus): string[] => services.map(({ name }) => name);

const lagSchema = z.union([z.number(), z.literal("unknown")]).optional();
const clusterSchema = z.object({
  pause: z.boolean().default(false),
  members: z.array(
    z.object({
      name: z.string(),
      host: z.string(),
      port: z.number(),
      role: z.string(),
      state: z.string(),
      timeline: z.number().nullable().default(null),
      lag: lagSchema,
      /** Since Patroni 4.1. */
      receive_lag: lagSchema,
      replay_lag: lagSchema,
    }),
  ),
});

/** `json`: the answer to GET /cluster. Returns the listing, or null if anything in it differs. */
export function confirmMembers(listed: PatroniList, json: string): PatroniList | null {
  const { data } = clusterSchema.safeParse(tryOr(() => parseJson(json), null));
  if (!data || data.pause !== listed.paused || data.members.length === 0) return null;
  const members = data.members.map(({ name, host, port, role, state, timeline, ...lags }, index) => ({
    member: name,
    host: port === 5432 && listed.members[index]?.host === host ? host : `${host}:${port}`,
    role,
    state,
    timeline,
    lagMb: computeLagMb(Object.values(lags)),
  }));
  return sameValue(members, listed.members) ? listed : null;
}

function computeLagMb(lags: readonly z.infer<typeof lagSchema>[]): number | null | "unknown" {
  if (lags.includes("unknown")) return "unknown";
  return lags.length === 0 ? null : Math.round(Math.max(...lags.map(Number)) / 1024 / 1024);
}
