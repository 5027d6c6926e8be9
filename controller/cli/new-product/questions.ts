/**
 * What `muster product new` asks. Each question is also a flag, so that scripts need no terminal. Loaded with the command line: imports nothing.
 */

export const TYPES = ["quorum", "primary", "peers"] as const;
export type ClusterType = (typeof TYPES)[number];

/** As typed, by the key of the question. */
export type Typed = Readonly<Record<string, string | undefined>>;

export interface Question {
  /** Of the flag, as commander stores it. */
  readonly key: string;
  readonly flag: string;
  /** What the flag's help says. */
  readonly does: string;
  readonly asks: string;
  /** Left out: it must be answered. */
  readonly otherwise?: (product: string) => string;
  /** Whether it is asked after these answers. */
  readonly applies?: (typed: Typed) => boolean;
}

const leads = ({ type }: Typed) => type !== "peers";
const copies = ({ type }: Typed) => type === "primary";
export const hasNoUnit = ({ unit }: Typed) => unit === "none";
const isGiven = (text: string | undefined) => text !== undefined && text !== "";

/** A command that leaves the port out asks the usual one, whatever the cluster file says. */
const PORT = "Write {port} for the port that its clients use: redis-cli -p {port} ping";

export const QUESTIONS: readonly Question[] = [
  {
    key: "type",
    flag: "--type <type>",
    does: `the cluster's topology: ${TYPES.join(", ")}`,
    asks: `What is the cluster's topology?
  quorum   a majority elects a leader, and nothing works without one (etcd, ZooKeeper, Consul)
  primary  one node takes the writes, the others copy them (PostgreSQL, MySQL, Redis)
  peers    nobody leads`,
  },
  {
    key: "nodes",
    flag: "--nodes <names>",
    does: "the hosts of its nodes: a-1,a-2,a-3; of several nodes on one host: a:7001,a:7002",
    asks: "On which hosts are its nodes? Of several on one host, with their ports: a:7001,a:7002",
    otherwise: (product) => [1, 2, 3].map((n) => `${product}-${n}`).join(","),
  },
  {
    key: "unit",
    flag: "--unit <unit>",
    does: "the systemd unit of a node; none: commands start and stop it",
    asks: `Which systemd unit is a node? Its own name, no alias (systemctl show -p Id NAME prints it).
{id} and {port} stand for the node's. (none: it has no unit)`,
    otherwise: (product) => product,
  },
  {
    key: "program",
    flag: "--program <name>",
    does: "where it has a unit: its server's name in ps, to find one that runs outside the unit",
    asks: "What is its server called in ps? While one runs outside the unit, the node is not stopped.",
    otherwise: (product) => product,
    applies: (typed) => !hasNoUnit(typed),
  },
  {
    key: "start",
    flag: "--start <command>",
    does: "where it has no unit: starts a node",
    asks: "Which command starts a node?",
    applies: hasNoUnit,
  },
  {
    key: "stop",
    flag: "--stop <command>",
    does: "where it has no unit: stops a node",
    asks: "Which command stops a node?",
    applies: hasNoUnit,
  },
  {
    key: "processes",
    flag: "--processes <which>",
    does: "where it has no unit: the folder of its programs, or a text of its command line that nothing else has",
    asks: `Which processes are a node? Once none is left, it is stopped. The folder of its programs (/opt/db), or, with several
nodes on a host, a text of their command lines that no other has (db-server.*:{port})`,
    applies: hasNoUnit,
  },
  {
    key: "clients",
    flag: "--clients <names>",
    does: "where it has no unit: its clients and tools, which do not count as the node's processes",
    asks: "Which of its programs are clients or tools (db-cli,db-dump)? A stop does not wait for them.",
    otherwise: () => "",
    applies: hasNoUnit,
  },
  {
    key: "port",
    flag: "--port <port>",
    does: "the port that its clients use",
    asks: "Which port do its clients use?",
  },
  {
    key: "well",
    flag: "--well <probe>",
    does: "the health check: a command, or an http address",
    asks: `What shows that a node is well? A command or an http address; empty: an open port is enough.
${PORT}`,
    otherwise: () => "",
  },
  {
    key: "wellSays",
    flag: "--well-says <text>",
    does: "its output on a healthy node",
    asks: "Which text is in its answer then? (empty: any answer will do)",
    otherwise: () => "",
    applies: ({ well }) => isGiven(well),
  },
  {
    key: "role",
    flag: "--role <probe>",
    does: "shows on a node whether it leads: a command, or an http address",
    asks: `What shows on a node whether it leads? A command or an http address.
${PORT}`,
    applies: leads,
  },
  {
    key: "leaderSays",
    flag: "--leader-says <text>",
    does: "its output on the leader; {node} is that node's name",
    asks: "Which text is in its answer on the node that leads, and on no other? {node} stands for its name.",
    applies: leads,
  },
  {
    key: "copySays",
    flag: "--copy-says <text>",
    does: "its output on a replica that is in sync",
    asks: "Which text is in its answer on a replica that is in sync? (empty: it does not report that)",
    otherwise: () => "",
    applies: copies,
  },
  {
    key: "keeper",
    flag: "--keeper <command>",
    does: "prints who leads, where something remembers it while all nodes are stopped, such as Redis Sentinel",
    asks: `Does anything beside the nodes remember who leads, also while all of them are stopped (Redis Sentinel does)?
Which command prints the leader's name or address, as its first line? (empty: nothing does)`,
    otherwise: () => "",
    applies: copies,
  },
  {
    key: "user",
    flag: "--user <user>",
    does: "who runs these commands",
    asks: "Which user runs these commands?",
    otherwise: () => "root",
    applies: (typed) =>
      hasNoUnit(typed) ||
      [typed.well, typed.role, typed.keeper].some((probe) => isGiven(probe) && !isAddress(probe ?? "")),
  },
];

export const isAddress = (text: string): boolean => /^https?:\/\//.test(text);
