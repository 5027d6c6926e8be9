/**
 * The limits of everything that comes from outside: output of programs, files, calls, messages. Each is about ten times the largest real
 * value. Beyond a limit a value is unknown, or the file or call is refused; a list is never shortened.
 */
const KIB = 1024;
const MIB = 1024 * KIB;

/** A YAML or JSON file. Memory and time for parsing depend more on the number of tokens than on the size. */
export interface DocumentLimits {
  readonly bytes: number;
  readonly tokens: number;
  /** With its aliases resolved: the entries of any one list or map, and the values and characters of the whole. */
  readonly resolved?: { readonly entries: number; readonly values: number; readonly characters: number };
  /** How much of it is parsed at a time. */
  readonly batch?: DocumentLimits;
}

const CLUSTER_FILE = { bytes: 2 * MIB, tokens: 400_000 } as const;

export const LIMITS = {
  // Output of programs and answers of services

  /** What a probe's command prints, each of stdout and stderr. The longest listing seen has 100 KiB. */
  outputBytes: MIB,
  /** The changes of packages that are recorded for one command on a host. */
  packagesPerHost: 5_000,
  /** What apt, dnf or rpm print for the inventory. An upgrade of 3,000 packages has under 1 MiB. */
  packageListBytes: 16 * MIB,
  /** The output given to `muster parse`, which may be many times as long as an agent would read. */
  parsedBytes: 32 * MIB,
  /** A member list that is printed as YAML. Agents parse it, with little memory. */
  listedYaml: { bytes: 256 * KIB, tokens: 50_000 },
  /** A line from or to NUT's upsd, whose own limit is 512 bytes. */
  upsLineBytes: 4 * KIB,
  /** Why something is unknown, for people. The longest reason of Muster's own has 200 characters. */
  reasonCharacters: 2000,
  /** The body of an HTTP answer that is published as text. A status page has less than 6 KiB. A longer one is left out. */
  bodyBytes: 64 * KIB,
  /** The body of an HTTP answer that is published as JSON. Metrics of a large service have 10 KiB. */
  jsonBytes: 256 * KIB,
  /** What is read of the answer of a service outside of the fleet, such as Alertmanager. Its list of silences has some KiB. */
  answerBytes: MIB,
  /** Rows of one SQL statement. A status view has one row for each partition: some hundreds. */
  sqlRows: 5000,
  /** A set of transactions, such as a GTID set: some 5,000 sources. */
  rangeSetCharacters: 256 * 1024,
  /** All that a database sends for one probe. Views of all partitions have some hundred KiB. */
  sqlBytes: 4 * MIB,
  /** Maps and lists within each other, in JSON and YAML. Definitions have nine levels. */
  nesting: 100,

  // Files on a host that a probe reads

  /** A file whose digest is compared. Configuration files have some KiB; more would load the host. */
  digestedBytes: 16 * MIB,
  /** The memory map of one process: a million mappings. */
  mappingsBytes: 128 * MIB,
  /** For an agent to find its servers' packages. dpkg reads the file list of every package, which may not be cached. */
  serverPackagesMs: 25_000,
  /** A server's own file of settings or variables. A vendor's sample with all its comments has some tens of KiB. */
  serverSettings: { bytes: 512 * KIB, tokens: 50_000 },
  /** Entries of a folder with files of settings. */
  settingsFiles: 256,
  /** The results of validators that an agent keeps; the size of each, and the paths that it depends on. */
  keptPasses: 16,
  passCharacters: 200_000,
  passPaths: 4_000,
  /** How much of the end of a log is searched. An idle log grows by some MiB a month. */
  searchedBytes: 64 * MIB,
  /** Files and folders whose owner is checked. */
  ownedEntries: 50_000,

  // Files of people

  /** A cluster file. One of 5,000 nodes with all their keys has up to 1.5 MiB and 300,000 tokens. */
  clusterFile: CLUSTER_FILE,
  /** One that is applied. The largest real cluster has some hundred nodes, and a node with all its keys has seven values. */
  appliedFile: {
    ...CLUSTER_FILE,
    resolved: { entries: 5000, values: 60_000, characters: 4 * MIB },
    batch: { bytes: 512 * KIB, tokens: 5000 },
  },
  /** Entries of `windows.open` and of `windows.closed`. A site has a few openings, and some twenty holidays a year. */
  openings: 32,
  freezes: 256,
  /** The clusters that one cluster needs. A large site has some hundred. */
  needs: 1000,
  /** A product definition or configuration. The longest definition has 36 KiB and 7,400 tokens. */
  document: { bytes: 512 * KIB, tokens: 100_000 },
  /** Files in agent.d. A site has one for each tool or team that configures its hosts. */
  dropIns: 100,
  /** A capture: raw output of all probes of a cluster, some MiB. Only the command line reads it. */
  capture: { bytes: 64 * MIB, tokens: 2_000_000 },
  /** Entries of a folder that `apply` or `check` reads. A large site has some hundred clusters. */
  folderEntries: 10_000,
  /** Errors listed of one file. Somebody who sees a hundred fixes the first and asks again. */
  problems: 100,
  /** All texts of a definition with its named values filled in. The longest definition has 48,000 characters. */
  filledCharacters: 512 * KIB,
  /** One expression with the names of its `let` filled in. */
  localsCharacters: 16 * KIB,
  /** A script beside a definition. It becomes one argument of a command, and Linux takes none above 128 KiB. */
  scriptBytes: 32 * KIB,
  /** Script files of one definition. */
  scripts: 32,

  /** Members in a product's own list of its cluster. The largest has some dozens. */
  listedRows: 1000,
  /** Rows that one evaluation of an expression visits, repeated visits included. The largest cluster tried needs some thousands. */
  visitedRows: 200_000,

  // Calls

  /** One request. A request about all nodes of a host has some KiB. */
  requestBytes: 4 * MIB,
  /** The values of one request, in all its lists and messages. Options may name every node of a cluster in several lists. */
  requestValues: 50_000,
  /** A path in a request. Linux takes none that is longer. */
  pathCharacters: 4 * KIB,
  /** One answer of the controller. The plan or status of 5,000 nodes has some MiB. */
  responseBytes: 64 * MIB,
  /** Calls that one connection may have open. A controller follows each open command of a host with one. */
  openCalls: 1000,
  /** How long an agent delays the answer about a command because its caller asked to be told of its end. */
  answerWaitsMs: 1000,
  /** How long an agent repeats probes without hearing from the controller. */
  watchMs: 30_000,
  /** Connections of a daemon's callers. Some people and two or three controllers call it. */
  callers: 256,
  /** Connections whose caller has not proved who it is. It takes milliseconds. */
  strangers: 64,
  /** Options of a cluster or parameters of an action, as JSON. Lists of names have some hundred bytes. */
  optionsCharacters: 64 * KIB,
  /** Proxies of one cluster: a balancer and a pooler on each of 32 hosts. */
  proxies: 64,
  /** Nodes of one host. The largest host seen has eight. */
  nodesPerHost: 256,
  /** Entries of any list or map of a request, unless `FIELD_LIMITS` names it. A definition has up to 20 probes. */
  names: 256,
  /** Entries of a list among a plan's options. It may name every node of a cluster. */
  optionEntries: 10_000,
  /** Any text of a request, unless `FIELD_LIMITS` names it. The longest is a rule with a host's name. */
  entryCharacters: 512,
  /** Of one patch: its steps are one event, and are sent to whoever watches it. */
  hostsPerJob: 1000,
  /** How long one call may wait for a plan to pass. */
  planWaitSeconds: 300,
  /** The deadline of a stop, until which a refused cluster is probed again and again. */
  withinSeconds: 86_400,
  /** Command ids in one request. No run has more. */
  commandIds: 10_000,
  /** The highest epoch of a controller: tokens are epoch * 2^32 + counter and must stay safe integers. Each start of a leader takes one. */
  epochs: 2 ** 21 - 1,
  /** Keys of removed controllers that a call names. A fleet has two or three controllers, and rarely loses one. */
  removedControllers: 1000,
  /** How far the number of a closed run may be ahead of all runs that a host knows of its cluster. A cluster has some runs a week. */
  runsAhead: 1000,
  /** The number of a run. Three runs a day take 900 years. */
  runNumber: 1_000_000,

  // Requests over HTTP

  /** The body of a request: at most a cluster file as JSON text. */
  httpBodyBytes: 4 * MIB,
  /** The values in a body of JSON. A patch of a thousand hosts has as many. */
  httpBodyValues: 10_000,
  /** The body of a request that anybody may send: a link to the console. Strangers may have thousands open over HTTP/2. */
  strangersBodyBytes: 16 * KIB,
  /** The headers of a request. A cookie has up to 4 KB. */
  httpHeaderBytes: 16 * KIB,
  /** Connections to the HTTP API. A browser opens one, and up to six without TLS. */
  httpConnections: 512,
  /** Streams of events that one person has open. A browser has one a tab. */
  eventStreams: 32,

  // Messages over NATS

  /** A name of a cluster, node, probe or host. A host's name has up to 253 characters. */
  nameCharacters: 256,
  /** One message: what NATS servers accept by default, less a margin for headers. */
  messageBytes: 1_000_000,
  /** An event of the journal, unpacked. The plan of 5,000 nodes has some MiB. */
  eventBytes: 32 * MIB,
  /** A snapshot of the journal, unpacked. That of 250 clusters has 10 MB. */
  snapshotBytes: 256 * MIB,
  /** All snapshots together, packed. Only the newest is read. Beyond this NATS drops the oldest. */
  snapshotsBytes: 64 * MIB,
  /** All retained observations. A fleet of a thousand nodes has 30 MB. Beyond this NATS drops the oldest, which are only for display. */
  retainedBytes: 256 * MIB,
  /** All pulses that NATS keeps. One has about 100 bytes. Beyond this it drops the oldest. */
  pulsesBytes: 8 * MIB,
  /** Observations that a controller keeps: one for each probe of each node. A thousand nodes have 15,000. */
  observations: 150_000,
  /** All observations together, as they were sent. */
  observedBytes: 128 * MIB,
  /** Agents that a controller keeps in mind: one for each host. The largest fleet tried has a thousand. */
  agents: 10_000,
  /** An agent's heartbeat: mostly the names of its nodes. */
  heartbeatBytes: 32 * KIB,
} as const satisfies Record<string, number | DocumentLimits>;
