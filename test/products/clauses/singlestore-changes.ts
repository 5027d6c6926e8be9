/** Ways in which a case of SingleStore differs from its healthy cluster. */
import type { Change } from "./judge-case.ts";

export const CLUSTER = `
cluster: wh
product: singlestore
nodes:
  m1: { roles: [master-aggregator] }
  c1: { roles: [child-aggregator] }
  l1: { roles: [leaf] }
  l2: { roles: [leaf] }
`;
export const L1 = {
  host: "127.9.9.3",
  port: 3306,
  nodeid: 3,
  availability_group: 1,
  pair_host: "127.9.9.4",
  pair_port: 3306,
};
export const L2 = {
  host: "127.9.9.4",
  port: 3306,
  nodeid: 4,
  availability_group: 2,
  pair_host: "127.9.9.3",
  pair_port: 3306,
};

export const listedAs = (change: object): Change => ({ nodes: { nodes: change } });
/** It has ended, and memsqld_safe has not. */
export const CRASHED = listedAs({ process: "stopped" });
export const STOPPED = { ...CRASHED, processes: { processes: [] } };
export const databases = (state: string): Change => ({ databases: { databases: [{ name: "sales_0", state }] } });
export const onMaster = (change: Change): Change => ({ peers: { m1: change } });
export const leaves = (first: string, second = "online"): Change => ({
  cluster: {
    leaves: [
      { ...L1, state: first },
      { ...L2, state: second },
    ],
  },
});
export const summary = (word: string): Change => ({ cluster: { databases: { summary: word } } });
/** The databases are offline, and the run leaves these nodes out. */
export const offlineWithout = (without: string[], states = ["offline", "online"], partitions = {}): Change => ({
  node: { without },
  cluster: {
    leaves: [L1, L2].map((leaf, index) => ({ ...leaf, state: states[index] })),
    databases: { summary: "offline", ...partitions },
  },
});
export const ONE_COPY = { needs: { redundancy: { value: "1" } } };
export const VOTING = { needs: { consensus: { value: "ON" } } };
export const UNBALANCED = { needs: { rebalance: [{ each: "sales" }] } };
export const partition = (role: string, { host, port } = L1): object => ({
  host,
  port,
  role,
  database_name: "sales_0",
  state: "online",
});
export const ORPHAN = { placement: { status: [partition("orphan")] } };
export const SHARED_HOST = { l1: { host: "m1", port: 3307 } };
export const WORK = { id: 7, user: "ann", time: 900, node_id: 1, database_name: "sales", kind: "write" };
export const L1_ID = "24F6005827FCB1F1378D2175CD39B77781B27E55";
