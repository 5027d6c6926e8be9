import { testEditedNodes } from "../three-nodes/edited-nodes.ts";
import { readVariant } from "../variant.ts";
import { galera } from "./database.ts";

testEditedNodes(galera(readVariant()), "/etc/mysql/mariadb.conf.d/60-galera.cnf", [
  {
    kind: "another data folder",
    script: "install -do mysql /srv/other; printf '[mariadbd]\\ndatadir = /srv/other\\n' >>$FILE",
  },
  { kind: "another node's name", script: 'sed -i "/^wsrep_on/a wsrep_node_name = $OTHER" $FILE' },
  { kind: "another cluster's name", script: "sed -i 's/^wsrep_cluster_name.*/wsrep_cluster_name = other/' $FILE" },
  { kind: "no replication", script: "sed -i /^wsrep_on/d $FILE" },
  {
    kind: "the settings of a first member",
    script: "sed -i 's,^wsrep_cluster_address.*,wsrep_cluster_address = gcomm://,' $FILE",
  },
]);
