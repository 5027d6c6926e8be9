import { testEditedNodes } from "../three-nodes/edited-nodes.ts";
import { readVariant } from "../variant.ts";
import { mysql } from "./database.ts";

const set = (name: string, value: string) => `sed -i "s,^${name} = .*,${name} = ${value}," $FILE`;

testEditedNodes(mysql(readVariant()), "/etc/my.cnf", [
  {
    kind: "another data folder",
    script: `[ -e /srv/old ] || cp -a /var/lib/mysql /srv/old; ${set("datadir", "/srv/old")}`,
  },
  { kind: "another node's name", script: set("report_host", "$OTHER") },
  {
    kind: "another cluster's name",
    script: set("group_replication_group_name", "11111111-6f1b-4c52-9a38-0e7b1d24c6f9"),
  },
  { kind: "no replication", script: "sed -i /group_replication/d $FILE" },
  {
    kind: "the settings of a first member",
    script: "sed -i '/^server_id/a group_replication_bootstrap_group = ON' $FILE",
  },
]);
