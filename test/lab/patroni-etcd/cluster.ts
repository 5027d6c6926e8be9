/**
 * The hosts of the Patroni lab, where Muster also manages the etcd under it: two clusters, one of which needs the other.
 */
import type { LabCluster } from "../clusters.ts";
import type { Hosts } from "../hosts.ts";
import { installMuster } from "../install-muster.ts";
import { DNF_PACKAGES } from "../mirror/managers.ts";
import { LONG, patroni } from "../patroni/database.ts";
import { MEMBERS, SCOPE } from "../patroni/hosts.ts";
import { clusterOf } from "../three-nodes/cluster.ts";
import { ADMIN } from "../three-nodes/database.ts";
import type { Variant } from "../variant.ts";

export const STORE = "pg-store";
const NAME = "patroni-etcd";
const FOR_ANSIBLE = ["ansible-core", "openssh-client", "openssh-server"];

export function patroniWithEtcd(variant: Variant): LabCluster {
  const base = clusterOf(patroni, variant);
  const packages = [...base.image.packages, "etcd-client", ...FOR_ANSIBLE, ...DNF_PACKAGES];
  return {
    ...base,
    says: "Patroni and its etcd as two clusters on the same hosts, for patching",
    definition: "patroni",
    image: { ...base.image, name: NAME, packages },
    tests: `test/lab/${NAME}`,
    tryThis: ["muster status", "muster ok-to-stop pg-1 pg-2"],
    async installMuster(hosts, clone) {
      await installMuster(hosts, clone, {
        admin: ADMIN,
        members: [...MEMBERS, ADMIN],
        cluster: STORE,
        file: await formatStore(hosts),
      });
      await hosts.write(
        ADMIN,
        `/root/${SCOPE}.yaml`,
        `${await patroni(variant).clusterFile(hosts)}needs: [${STORE}]\n`,
      );
      await hosts.run(ADMIN, ["muster", "apply", "-f", `/root/${SCOPE}.yaml`], LONG);
    },
  };
}

export async function formatStore(hosts: Hosts): Promise<string> {
  const endpoints = `--endpoints=${MEMBERS.map((host) => `${host}:2379`).join(",")}`;
  const rows = (await hosts.run(ADMIN, ["etcdctl", endpoints, "member", "list"], LONG)).split("\n");
  const nodes = rows
    .map((row) => row.split(", "))
    .map(([id, , name]) => `  ${name}: { roles: [member], member: "${id}" }\n`);
  return `cluster: ${STORE}\nproduct: etcd\nnodes:\n${nodes.sort().join("")}`;
}
