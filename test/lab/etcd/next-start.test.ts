/** Faults that would keep a member from starting again. */
import { beforeEach, test } from "vitest";
import { expectAllChecked, expectRefusedBeforeStop } from "../three-nodes/next-start.ts";
import { restore, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { readVariant } from "../variant.ts";
import { etcd } from "./database.ts";

const limit = { timeout: 15 * 60_000 };
const database = etcd(readVariant());
const hosts = sharedCluster(database);

beforeEach(() => restore(hosts, database), limit.timeout);

const append = (lines: string) => ({
  cause: `cp /etc/default/etcd /root/kept; printf '${lines}\\n' >>/etc/default/etcd`,
  repair: "cat /root/kept >/etc/default/etcd",
});

test("a healthy cluster is not refused, and every check runs", limit, () => expectAllChecked(hosts, database));

test.for([
  { says: "for flag -quota-backend-bytes", ...append("ETCD_UNKNOWN=1\\nETCD_QUOTA_BACKEND_BYTES=8GB") },
  {
    says: "not readable by etcd: /etc/gone.pem",
    ...append("ETCD_LISTEN_PEER_URLS=https://127.0.0.1:2380\\nETCD_PEER_CERT_FILE=/etc/gone.pem"),
  },
  { says: "flag provided but not defined: -snapshots", ...append("DAEMON_ARGS=--snapshots=5") },
])("nothing is stopped: $says", limit, (fault) =>
  expectRefusedBeforeStop(hosts, database, { host: "etcd-2", ...fault }),
);

test.for([
  { says: "has force-new-cluster set", ...append("  ETCD_FORCE_NEW_CLUSTER=true") },
  { says: "/var/lib/etcd/new/member/wal, which has no write-ahead log", ...append("ETCD_DATA_DIR=/var/lib/etcd/new") },
  { says: "but listen-peer-urls is http://127.0.0.1:2380", ...append("ETCD_LISTEN_PEER_URLS=http://127.0.0.1:2380") },
])("a member that would not rejoin is not stopped: $says", limit, (fault) =>
  expectRefusedBeforeStop(hosts, database, { host: "etcd-2", verbs: ["roll"], ...fault }),
);
