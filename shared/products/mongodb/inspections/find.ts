/** The settings of a found server. Its file is read by key, since mongos and a server with --configExpand are found too. A flag wins. */
import { X509Certificate } from "node:crypto";
import { resolve } from "node:path";
import type { InspectedHost, Inspection } from "../../../inspection/inspection.ts";
import { parseConfigFile } from "../parse-texts.ts";

export const inspect: Inspection = async (host, inputs) => {
  const locate = (path = ""): string => path && resolve(inputs.folder || host.folder, path);
  const file = locate(inputs.config);
  const text = file && (await host.readFile(file));
  if (text === null) throw new Error(`its configuration file ${file} is missing`);
  const settings = parseConfigFile(file, text);
  for (const name of ["data", "log", "ca", "certificate"])
    settings[name] = locate(inputs[`${name}Flag`] || settings[name]);
  const serverName = settings.certificate && (await readServerName(host, settings.certificate).catch(() => ""));
  return { ...settings, set: inputs.setFlag || settings.set, serverName };
};

/** The certificate's first DNS name that is no wildcard. */
async function readServerName(host: InspectedHost, file: string): Promise<string> {
  const { subjectAltName = "" } = new X509Certificate((await host.readFile(file)) ?? "");
  return /(?:^|, )DNS:([\w.-]+)(?:,|$)/.exec(subjectAltName)?.[1] ?? "";
}
