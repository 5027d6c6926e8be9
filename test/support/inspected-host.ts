/** Runs an inspection as the agent does, on this machine's files and programs. Only systemd's answer is played. */
import { systemAccounts } from "../../agent/host/accounts.ts";
import { withInspectedHost } from "../../agent/host/inspected-host.ts";
import { ProbeProcessGroups } from "../../agent/host/probe-process-groups.ts";
import { runInspection } from "../../agent/probes/kinds/inspect.ts";
import { UnkillableProcesses } from "../../agent/probes/leftover-probes.ts";
import type { UnitProperties } from "../../agent/systemd/read-units.ts";
import type { InspectedHost } from "../../shared/inspection/inspection.ts";

/** A stopped service with this ExecStart, of the user who runs the tests. */
export function describeUnit(command: readonly string[], more: Partial<UnitProperties> = {}): UnitProperties {
  return {
    ...{ Id: "db.service", Names: [], LoadState: "loaded", LoadError: ["", ""], UnitFileState: "enabled" },
    ...{ Transient: false, FragmentPath: "", DropInPaths: [], NeedDaemonReload: false },
    ...{ MainPID: 0, ExecMainStartTimestamp: 0, ControlGroup: "", Group: "", SupplementaryGroups: [] },
    ...{ WorkingDirectory: "", RootDirectory: "", RootImage: "", RuntimeDirectory: [], StateDirectory: [] },
    ...{ CacheDirectory: [], LogsDirectory: [], ConfigurationDirectory: [], ExecStartPre: [], ExecStartEx: [] },
    ...{ Environment: [], EnvironmentFiles: [], PassEnvironment: [], UnsetEnvironment: [] },
    User: systemAccounts().nameOf(process.getuid?.() ?? 0),
    ExecStart: [[command[0] ?? "", [...command], false]],
    manager: { Version: "252", Environment: ["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"] },
    ...more,
  };
}

export function onHost<T>(
  unit: UnitProperties,
  use: (host: InspectedHost) => Promise<T>,
  withinMs = 60_000,
): Promise<T> {
  const dependencies = {
    ...{ accounts: systemAccounts(), processGroups: new ProbeProcessGroups(), unkillable: new UnkillableProcesses() },
    ...{ proc: "/proc", readUnits: async () => [unit] },
  };
  return withInspectedHost({ unit: unit.Id, key: "test", withinMs }, dependencies, new AbortController().signal, use);
}

/** Rejects where the probe would be unknown. */
export const inspect = (name: string, unit: UnitProperties, inputs: Record<string, string> = {}): Promise<object> =>
  onHost(unit, (host) => runInspection(name, host, inputs));
