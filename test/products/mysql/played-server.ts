/** A host whose mysqld or mariadbd lists its flags as its settings. The unit is read by the agent's own reader. */
import type { UnitProperties } from "../../../agent/systemd/read-units.ts";
import type { InspectedHost, Inspection, Variables } from "../../../shared/inspection/inspection.ts";
import { onHost } from "../../support/inspected-host.ts";

export interface PlayedServer {
  /** The flags of its option files. */
  readonly defaults: readonly string[];
  readonly files?: Variables;
  /** The errors with which it ends, by its arguments. */
  readonly fails?: (args: readonly string[]) => string | false;
}

export function inspectPlayed(
  inspect: Inspection,
  unit: UnitProperties,
  { defaults, files = {}, fails }: PlayedServer,
  inputs: Variables = {},
): Promise<object> {
  const print = ([program, ...args]: readonly string[]): string => {
    if (program === "/bin/sh") return "wsrep_sst_rsync\nrsync\nwsrep_sst_mariabackup\nsocat\n";
    if (args.includes("--print-defaults")) return `it would have been started with:\n${defaults.join(" ")} \n`;
    const rows = [...defaults, ...args].map((flag) =>
      (flag.includes("=") ? flag.replace("=", " ") : `${flag} TRUE`).slice(2),
    );
    return `Variables (--variable-name=value)\nand boolean options\n----\n${rows.join("\n")}\n\n`;
  };
  const played: Partial<InspectedHost> = {
    run: async (argv) => {
      const stderr = fails?.(argv) || "";
      return { exit: stderr ? 1 : 0, stdout: print(argv), stderr };
    },
    readFile: async (path) => files[path] ?? null,
    stat: async (name) => (name in files ? { name, type: "file", size: 1, mode: 0, owner: "", modifiedMs: 0 } : null),
    makeTemporaryFolder: async () => "/tmp/empty",
  };
  return onHost(unit, (host) => inspect({ ...host, ...played }, inputs));
}
