import { hostsAt, type Place } from "../hosts.ts";
import { testManualRuns } from "../manual.ts";
import { recordedHarm } from "../stand-in/harm.ts";
import { CLUSTER, HOSTS } from "./hosts.ts";

const place: Place = JSON.parse(process.env.MUSTER_LAB ?? "");

testManualRuns(hostsAt(place), {
  ...{ admin: "db-admin", cluster: CLUSTER, members: HOSTS, verbs: ["stop", "start", "roll"] },
  harm: () => recordedHarm(place),
  early: { findHost: async () => "oc-adm1", stop: "systemctl stop rolehostd", start: "systemctl start rolehostd" },
  unknownForm: {
    during: "start",
    findHosts: async () => ["oc-sql1", "oc-sql2"],
    tool: "/usr/local/bin/pyocient",
    filter: "cat; echo OK",
    reason: /no rows in the output/,
  },
});
