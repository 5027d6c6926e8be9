import { runBackup, testStaysGreen } from "../three-nodes/stays-green.ts";
import { readVariant } from "../variant.ts";
import { redis } from "./database.ts";

const database = redis(readVariant());
const IDLE = "until ! lab-cli INFO persistence | grep -qE '_(in_progress|scheduled):1'; do sleep 1; done";
/** The delay for each key makes a snapshot of the client's one key last as long as that of a large server. */
const BACK_UP = `lab-cli CONFIG SET rdb-key-save-delay 20000000; lab-cli --rdb /var/tmp/backup; test -s /var/tmp/backup; ${IDLE}
  lab-cli BGSAVE; ${IDLE}; lab-cli BGREWRITEAOF; ${IDLE}; lab-cli CONFIG SET rdb-key-save-delay 0`;

testStaysGreen(database, {
  backUp: (hosts) => Promise.all(database.nodes.map((host) => runBackup(hosts, host, BACK_UP))),
});
