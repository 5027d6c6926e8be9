/**
 * An Ocient system on six hosts: real units of systemd, whose programs do what a simulator on a seventh says.
 */
import type { LabCluster } from "../clusters.ts";
import { installMuster } from "../install-muster.ts";
import { BMC_PACKAGES, RACK } from "../power/bmcs.ts";
import { SIMULATOR } from "../stand-in/begin.ts";
import { standIn } from "../stand-in/image.ts";
import { makeWhole } from "../stand-in/make-whole.ts";
import { startFirstTime } from "./first-start.ts";
import { CLUSTER, HOSTS, ROLES } from "./hosts.ts";

const ADMIN = "db-admin";
const FILE = `cluster: ${CLUSTER}
product: ocient
nodes:
${HOSTS.map((host) => `  ${host}: { roles: [${ROLES[host].join(", ")}] }\n`).join("")}`;

export const ocient: LabCluster = {
  says: "Ocient, simulated: rolehostd and lat are real units, which quiesce and time out",
  nodes: [...HOSTS, ADMIN, SIMULATOR, RACK],
  domain: "corp.example",
  image: { ...standIn, packages: [...standIn.packages, ...BMC_PACKAGES] },
  start: startFirstTime,
  installMuster: (hosts, clone) =>
    installMuster(hosts, clone, { admin: ADMIN, members: HOSTS, cluster: CLUSTER, file: FILE }),
  makeWhole: (hosts) => makeWhole(hosts, CLUSTER, HOSTS),
  tests: "test/lab/ocient",
  tryThis: [`muster status ${CLUSTER}`, `muster plan stop ${CLUSTER}`],
  admin: ADMIN,
};
