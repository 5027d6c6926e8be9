/** How curl reaches and verifies the server of an http probe, for runbooks and capture scripts. Pure. */
import type { HttpRequest } from "../../../shared/definition/schema/probe-schema.ts";

/** `request`: with its templates filled in. The URL comes last. */
export function buildCurlArguments({ url, authority, certificate, key, serverName }: HttpRequest): string[] {
  const [, host, rest] = /^https:\/\/(\[[^\]]*\]|[^/:]*)(.*)$/.exec(url) ?? [];
  if (host === undefined) return [url];
  const files = Object.entries({ "--cacert": authority, "--cert": certificate, "--key": key });
  const target = serverName === undefined ? [url] : ["--connect-to", `::${host}:`, `https://${serverName}${rest}`];
  return [...files.flatMap(([flag, file]) => (file === undefined ? [] : [flag, file])), ...target];
}
