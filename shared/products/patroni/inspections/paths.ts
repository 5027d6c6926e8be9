/** Why a member's next start would fail, or "", and the paths that it would use, one on each line. */

import { dirname, join } from "node:path";
import { type InspectedHost, type Inspection, Unreadable } from "../../../inspection/inspection.ts";
import { findSetting } from "../../../inspection/settings.ts";
import { spellAsKnown } from "../../../inspection/spell-as-known.ts";
import { requireMatchingKey } from "../certificates.ts";
import { type Configuration, loadConfiguration, PROGRAMS, StartFault } from "../configuration.ts";
import { examinePostgres } from "../examine-postgres.ts";
import type { Results } from "../results.ts";
import { addCreatedFolder, type StartPaths } from "../start-paths.ts";
import { nameStore } from "../store.ts";

export const inspect: Inspection<Results["patroni/paths"]> = async (host, { known }) => {
  const paths: StartPaths = { reads: [], writes: [], creates: [], certificates: [], hba: [], hbaAtStart: [] };
  let fault = "";
  let identity: Results["patroni/paths"]["identity"];
  try {
    const config = await loadConfiguration(host, host.findCommand(PROGRAMS));
    identity = {
      name: config.get("name"),
      scope: config.get("scope"),
      data: await spellAsKnown(host, config.getPath("postgresql.data_dir"), known),
      store: nameStore(config),
    };
    await examinePatroni(host, config, paths);
    await examinePostgres(host, config, paths);
  } catch (error) {
    if (!(error instanceof StartFault || error instanceof Unreadable)) throw error;
    fault = error.message;
  }
  const list = (need: keyof StartPaths): string => paths[need].filter(Boolean).join("\n");
  return {
    reads: list("reads"),
    writes: list("writes"),
    creates: list("creates"),
    certificates: list("certificates"),
    hba: list("hba"),
    hbaAtStart: list("hbaAtStart"),
    fault,
    ...(identity && { identity }),
  };
};

async function examinePatroni(host: InspectedHost, config: Configuration, paths: StartPaths): Promise<void> {
  const { get, getPath, settings, stores = [] } = config;
  const [certificate, key] = [getPath("restapi.certfile"), getPath("restapi.keyfile")];
  if (certificate !== "") {
    paths.certificates.push(certificate);
    paths.reads.push(key, getPath("restapi.cafile"));
    await requireMatchingKey(host, certificate, key, get("restapi.keyfile_password"));
  }
  // Of several stores, Patroni takes the first that it has a module for.
  const [store = ""] = stores;
  if (stores.length === 1 && JSON.stringify(findSetting(settings, store) ?? "").includes("https")) {
    paths.reads.push(getPath(`${store}.cacert`), getPath(`${store}.key`));
    paths.certificates.push(getPath(`${store}.cert`));
  }
  if (get("log.dir") !== "") {
    paths.reads.push(getPath("log.dir"));
    paths.writes.push(join(getPath("log.dir"), "patroni.log"));
  }
  if (get("postgresql.pgpass") !== "" && get("postgresql.krbsrvname") === "")
    await addCreatedFolder(host, paths, dirname(getPath("postgresql.pgpass")));
}
