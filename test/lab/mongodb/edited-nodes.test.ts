import { testEditedNodes } from "../three-nodes/edited-nodes.ts";
import { readVariant } from "../variant.ts";
import { findPrimary, mongodb } from "./database.ts";

const database = mongodb(readVariant());

// The set's members and its primary are in the data, so the file cannot name a stale leader.
testEditedNodes({ ...database, leader: async (hosts) => (await findPrimary(hosts)).primary }, "/etc/mongod.conf", [
  {
    kind: "another data folder",
    script: "install -do mongodb /srv/other; sed -i 's,dbPath: .*,dbPath: /srv/other,' $FILE",
  },
  { kind: "another name", script: "sed -i 's/^net:/net:\\n  port: 27018/' $FILE" },
  { kind: "another cluster's name", script: "sed -i 's/replSetName: .*/replSetName: other/' $FILE" },
  { kind: "no replication", script: "sed -i -e /^replication:/d -e /replSetName:/d -e /oplogSizeMB:/d $FILE" },
]);
