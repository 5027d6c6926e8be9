/** Lists the templates of environments and TLS settings that a cluster file must not fill. Pure. */
import type { CommandEnvironment } from "../command-environment.ts";
import { httpRequestOf } from "../schema/probe-schema.ts";
import type { DefinitionFile, ProbeDefinition } from "../schema.ts";

interface GuardedTemplate {
  readonly path: readonly string[];
  readonly template: string;
  readonly reason: string;
  /** False: only free text is a danger there, not a port, a number or a choice. */
  readonly anyType: boolean;
}

export function listGuardedTemplates({
  actions,
  probes,
}: Pick<DefinitionFile, "actions" | "probes">): GuardedTemplate[] {
  return [
    ...Object.entries(actions).flatMap(([name, action]) => ofCommand(["actions", name], action)),
    ...Object.entries(probes).flatMap(([name, probe]) => ofProbe(["probes", name], probe)),
  ];
}

function ofCommand(
  path: readonly string[],
  { env, secrets, user }: CommandEnvironment & { readonly user?: string | undefined },
): GuardedTemplate[] {
  const asAgent = user === undefined || user === "root" ? env : undefined;
  return [
    ...guard([...path, "secrets"], secrets, "names a secret", true),
    ...guard([...path, "env"], asAgent, "is in the environment of a program that runs as the agent's user", false),
  ];
}

const TLS_SETTING = "names a key, or decides which server is trusted";

function ofProbe(path: readonly string[], probe: ProbeDefinition): GuardedTemplate[] {
  if ("run" in probe) return ofCommand(path, probe);
  if ("inspect" in probe && probe.inspect.user === undefined)
    return guard([...path, "inspect", "with"], probe.inspect.with, "may be used with the agent's rights", false);
  if ("sql" in probe) return guard([...path, "sql", "tls"], probe.sql.tls, TLS_SETTING, true);
  if (!("http" in probe)) return [];
  const { url, authority, certificate, key, serverName, passwordFile, tokenFile } = httpRequestOf(probe);
  // A password or token to a constant https address is checked in earlier-forms.ts.
  if (!(certificate ?? key) && !(url.startsWith("{") && (passwordFile ?? tokenFile))) return [];
  return [
    ...guard([...path, "http"], { authority, certificate, key, serverName }, TLS_SETTING, true),
    ...guard([...path, "http"], { url: url.split("/", 3).join("/") }, "decides who gets a secret", false),
  ];
}

function guard(
  path: readonly string[],
  fields: Readonly<Record<string, string | undefined>> | undefined,
  reason: string,
  anyType: boolean,
): GuardedTemplate[] {
  return Object.entries(fields ?? {}).map(([key, template = ""]) => ({
    path: [...path, key],
    template,
    reason,
    anyType,
  }));
}

/** The host in the template of an address, without its port. */
export const serverIn = (url: string): string => /^[^/:]*:\/\/([^/:]*)/.exec(url)?.[1] ?? "";
