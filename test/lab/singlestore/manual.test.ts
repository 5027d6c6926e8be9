import { hostsAt, type Place } from "../hosts.ts";
import { testManualRuns } from "../manual.ts";
import { recordedHarm } from "../stand-in/harm.ts";
import { readVariant } from "../variant.ts";
import { CLUSTER, HOSTS } from "./model.ts";

const place: Place = JSON.parse(process.env.MUSTER_LAB ?? "");

testManualRuns(hostsAt(place), {
  ...{ admin: "db-admin", cluster: CLUSTER, members: HOSTS },
  // Only with `--layout` does the simulator judge a roll.
  verbs: readVariant().layout ? ["roll"] : ["stop", "start"],
  harm: () => recordedHarm(place),
  early: {
    findHost: async () => "ss-master",
    stop: "sudo -u memsql memsqlctl stop-node --all --yes",
    start: "sudo -u memsql memsqlctl start-node --all --yes",
  },
  unknownForm: {
    during: "start",
    findHosts: async () => ["ss-leaf1"],
    tool: "/usr/bin/memsqlctl",
    filter: "sed -E 's/pending/quiescing/g'",
    reason: /unknown state/,
  },
});
