/** The files that MySQL's next start would use, and the settings that decide whether it can join its group again. */

import type { Inspection, Variables } from "../../../inspection/inspection.ts";
import { spellAsKnown } from "../../../inspection/spell-as-known.ts";
import { listValues, listWrittenPaths } from "../ask-server.ts";
import { findServer, readSettings } from "../configuration.ts";
import type { Results } from "../results.ts";
import { isOn } from "../server-options.ts";

/** A member is not admitted if one of these differs from the group's. */
const GROUP_WIDE = {
  texts: [
    "group_replication_group_name",
    "group_replication_communication_stack",
    "group_replication_gtid_assignment_block_size",
    "group_replication_view_change_uuid",
    "lower_case_table_names",
  ],
  switches: ["group_replication_single_primary_mode", "group_replication_enforce_update_everywhere_checks"],
};

export const inspect: Inspection<Results["mysql/next-start"]> = async (host, inputs) => {
  const server = await findServer(host, inputs);
  const settings = await readSettings(host, server);
  const secured = [
    ...(settings.ssl === "FALSE" || settings.tls_version === "" ? [] : ["ssl"]),
    ...(isOn(settings.group_replication_recovery_use_ssl) ? ["group_replication_recovery_ssl"] : []),
  ];
  const listTlsFiles = (kind: string): string[] => listValues(settings, ...secured.map((side) => `${side}_${kind}`));
  return {
    datadir: settings.datadir,
    writes: await listWrittenPaths(host, settings, listValues(settings, "innodb_temp_tablespaces_dir")),
    reads: [
      ...listValues(settings, "init_file"),
      ...listTlsFiles("ca"),
      ...listTlsFiles("key"),
      ...server.keyring.files,
    ],
    certificates: listTlsFiles("cert"),
    group_replication_bootstrap_group: settings.group_replication_bootstrap_group ?? "",
    groupWide: listGroupWide(settings),
    member: `${settings.report_host || "its host name"} with server_id ${settings.server_id}`,
    data: await spellAsKnown(host, settings.datadir ?? "", inputs.data),
    hasSeeds: settings.group_replication_group_seeds !== "",
    obstacles: listObstacles(settings),
  };
};

/** In lower case. A setting that this version lacks is left out. */
function listGroupWide(settings: Variables): Variables {
  const entries = Object.entries(settings).flatMap(([name, value]) => {
    if (GROUP_WIDE.switches.includes(name)) return [[name, isOn(value) ? "on" : "off"]];
    return GROUP_WIDE.texts.includes(name) ? [[name, value.toLowerCase()]] : [];
  });
  return Object.fromEntries(entries);
}

/** Settings that pass the validator, and with which the server cannot be a member. */
function listObstacles(settings: Variables): string[] {
  const { gtid_mode, innodb_force_recovery } = settings;
  const needed = ["group_replication_group_name", "group_replication_local_address"];
  return [
    gtid_mode !== undefined && !/^(on|3)$/i.test(gtid_mode) && `gtid_mode = ${gtid_mode}`,
    settings.log_bin === "" && "no binary log",
    (settings.log_replica_updates ?? settings.log_slave_updates) === "FALSE" && "log_replica_updates = OFF",
    Number(innodb_force_recovery) > 0 && `innodb_force_recovery = ${innodb_force_recovery}`,
    isOn(settings.innodb_read_only) && "innodb_read_only = ON",
    Boolean(settings.group_replication_force_members) && "a value in group_replication_force_members",
    ...needed.map((name) => settings[name] === "" && `no ${name}`),
  ].filter((obstacle) => obstacle !== false);
}
