import { runBackup, testStaysGreen } from "../three-nodes/stays-green.ts";
import { readVariant } from "../variant.ts";
import { rabbitmq } from "./database.ts";

// Messages cannot be backed up while a node runs.
testStaysGreen(rabbitmq(readVariant()), {
  backUp: (hosts) =>
    runBackup(hosts, "mq-2", "rabbitmqctl -q export_definitions - | grep x-queue-type >/var/tmp/backup"),
});
