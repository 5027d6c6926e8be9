import { readWrittenHost } from "../three-nodes/client.ts";
import { runBackup, SLOW_TARGET, testStaysGreen } from "../three-nodes/stays-green.ts";
import { database } from "./scene.ts";

// The lock desyncs the member, so the backup takes one that the client does not use.
testStaysGreen(database, {
  async backUp(hosts) {
    const written = await readWrittenHost(hosts);
    const host = database.nodes.find((node) => node !== written) ?? "";
    await runBackup(hosts, host, `mariadb-dump --skip-ssl --all-databases --lock-all-tables | ${SLOW_TARGET}`);
  },
});
