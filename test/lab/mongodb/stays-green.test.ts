import { runBackup, SLOW_TARGET, testStaysGreen } from "../three-nodes/stays-green.ts";
import { findPrimary, send } from "./database.ts";
import { database } from "./scene.ts";

/** The server still touches its folder under the lock, which tar takes for a failure. */
const COPY = "rm -rf /var/tmp/copy; cp -a /var/lib/mongodb /var/tmp/copy";

// Both ways that MongoDB's manual has. The lock keeps the secondary from applying, so it lags meanwhile.
testStaysGreen(database, {
  async backUp(hosts) {
    const [locked = "", dumped = ""] = (await findPrimary(hosts)).others;
    await send(hosts, locked, { fsync: 1, lock: true });
    await Promise.all([
      runBackup(hosts, locked, `${COPY}; tar -cC /var/tmp copy | ${SLOW_TARGET}`),
      runBackup(hosts, dumped, `/opt/conda/bin/mongodump --quiet --oplog --archive | ${SLOW_TARGET}`),
    ]).finally(() => send(hosts, locked, { fsyncUnlock: 1 }));
  },
});
