/** What the next start of a server or Sentinel needs, and how it would talk to the others. */

import { dirname, resolve } from "node:path";
import type { InspectedHost, Inspection } from "../../../inspection/inspection.ts";
import { spellAsKnown } from "../../../inspection/spell-as-known.ts";
import { type Configuration, demandsLogin, readNextConfiguration } from "../configuration.ts";
import { listCopiedLines } from "../conflicts.ts";
import type { Results } from "../results.ts";

const KEY_FILES = ["tls-key-file", "tls-client-key-file", "tls-ca-cert-file", "tls-dh-params-file"];
const SHOWN_LINES = 3;

const toWord = (holds: boolean): "yes" | "no" => (holds ? "yes" : "no");

export const inspect: Inspection<Results["redis/configured"]> = async (host, { config = "", role, known }) => {
  const { configuration } = await readNextConfiguration(host, config);
  const { files, folder, get, isOn, list } = configuration;
  const usesTls = Number(get("tls-port")) > 0 || isOn("tls-replication");
  const listFiles = (names: readonly string[]): string[] => names.map(get).filter((path) => path !== "");
  // The system's loader searches for a module without a folder.
  const modules = list("loadmodule").flatMap(({ values: [path = ""] }) => (path.includes("/") ? [path] : []));
  const creates = isOn("appendonly") ? [resolve(folder, get("appenddirname") || "appendonlydir")] : [];
  const data = [folder, ...creates];
  return {
    dir: folder,
    data: await spellAsKnown(host, folder, known),
    announced: `${get("replica-announce-ip") || "its own address"}, port ${get("replica-announce-port") || get("port") || 6379}`,
    reads: [...files, folder, ...modules, ...listFiles(["aclfile", ...(usesTls ? KEY_FILES : [])])],
    writes: [...(role === "sentinel" || folder === "/" ? [] : data), ...(await listOutputs(host, configuration))],
    creates,
    certificates: usesTls ? listFiles(["tls-cert-file", "tls-client-cert-file"]) : [],
    demandsLogin: toWord(await demandsLogin(host, configuration)),
    logsIn: toWord(get("masterauth") !== ""),
    onlyTls: toWord(get("port") === "0"),
    followsWithTls: toWord(isOn("tls-replication")),
    copiedByRewrite: listCopiedLines(configuration).slice(0, SHOWN_LINES),
  };
};

/** The log and the socket. The server also starts if it cannot write its pid file. */
async function listOutputs(host: InspectedHost, { folder, get }: Configuration): Promise<string[]> {
  const paths: string[] = [];
  for (const name of ["logfile", "unixsocket"].filter((one) => get(one) !== "")) {
    const path = resolve(folder, get(name));
    // systemd removes a RuntimeDirectory while the unit is stopped.
    const isRemoved = /^(\/var)?\/run\//.test(path) && !(await host.stat(dirname(path)).catch(() => "out of reach"));
    if (!isRemoved && !/^\/(dev|proc)\//.test(path)) paths.push(name === "unixsocket" ? dirname(path) : path);
  }
  return paths;
}
