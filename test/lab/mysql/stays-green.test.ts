import { runBackup, SLOW_TARGET, testStaysGreen } from "../three-nodes/stays-green.ts";
import { readVariant } from "../variant.ts";
import { NODES } from "./configuration.ts";
import { findPrimary, mysql } from "./database.ts";

// The lock keeps the secondary from applying, so its queue grows meanwhile.
testStaysGreen(mysql(readVariant()), {
  async backUp(hosts) {
    const primary = await findPrimary(hosts);
    const dump = "/opt/conda/bin/mysqldump --defaults-file=/etc/my.cnf --all-databases --lock-all-tables";
    await runBackup(hosts, NODES.find((node) => node !== primary) ?? "", `${dump} | ${SLOW_TARGET}`);
  },
});
