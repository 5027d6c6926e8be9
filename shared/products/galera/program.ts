/** Galera's action, which starts a unit once with --wsrep-new-cluster: bootstrap GALERA_NEW_CLUSTER UNIT. */
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import type { ProgramHost } from "../bundled-programs.ts";
import { formatDropIn, passesVariable, VARIABLE } from "./bootstrap-drop-in.ts";

const VENDOR_SCRIPT = "/usr/bin/galera_new_cluster";

export async function run([verb, newCluster = "", unit = ""]: readonly string[], host: ProgramHost): Promise<void> {
  if (verb !== "bootstrap") throw new Error(`there is no action "${verb}"`);
  if (newCluster !== VENDOR_SCRIPT) return host.run(newCluster, unit);
  const service = await host.readService(unit);
  // The script suits only the packaged unit: some versions start mariadb whatever they are told, and mariadb@ ignores their variable.
  const isPackaged = service.file.endsWith("/lib/systemd/system/mariadb.service") && passesVariable(service);
  return isPackaged && existsSync(newCluster) ? host.run(newCluster, unit) : startWithDropIn(host, service.id);
}

async function startWithDropIn(host: ProgramHost, id: string): Promise<void> {
  const folder = `/run/systemd/system/${id}.d`;
  const dropIn = `${folder}/zz-muster-bootstrap.conf`;
  // Outside that folder, whose name may have backslashes: EnvironmentFile takes a pattern.
  const flagFile = `/run/systemd/muster-bootstrap-${id.replaceAll("\\", "_")}.flag`;
  const cleanUp = (): Promise<void> => {
    for (const file of [flagFile, dropIn]) rmSync(file, { force: true });
    return host.run("systemctl", "daemon-reload");
  };
  // An action that was killed may have left its drop-in, which hides the unit's own command.
  await cleanUp();
  process.once("exit", () => rmSync(flagFile, { force: true }));
  for (const signal of ["SIGHUP", "SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(1));
  try {
    mkdirSync(folder, { recursive: true });
    writeFileSync(dropIn, formatDropIn(await host.readService(id), flagFile));
    await host.run("systemctl", "daemon-reload");
    writeFileSync(flagFile, `${VARIABLE}=--wsrep-new-cluster\n`);
    await host.run("systemctl", "start", "--", id);
  } finally {
    await cleanUp();
  }
}
