import { testEditedNodes } from "../three-nodes/edited-nodes.ts";
import { readVariant } from "../variant.ts";
import { rabbitmq } from "./database.ts";

const CONF = "/etc/rabbitmq/rabbitmq.conf";
const withConf = (edit: string) =>
  `${edit} ${CONF} >/etc/rabbitmq/other.conf; echo CONFIG_FILE=/etc/rabbitmq/other.conf >>$FILE`;

// A node that has data ignores the settings for forming a cluster, and none of them leads.
testEditedNodes(rabbitmq(readVariant()), "/etc/rabbitmq/rabbitmq-env.conf", [
  { kind: "another data folder", script: "install -do rabbitmq /srv/other; echo MNESIA_BASE=/srv/other >>$FILE" },
  { kind: "another node's name", script: 'sed -i "s/@.*/@$OTHER/" $FILE' },
  { kind: "another cluster's name", script: withConf("sed '$a cluster_name = other'"), isHarmless: true },
  { kind: "no peers", script: withConf("sed /^cluster_formation/d"), isHarmless: true },
]);
