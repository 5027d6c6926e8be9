/**
 * The options of a plan, each declared once. Its flag, its types, its JSON schema, the console's address and the commands
 * that Muster suggests follow from its row. A new option needs a row here and in verbs.ts, and a field of the same name in fleet.proto.
 * `set` is not here: the definitions declare what it contains.
 */
import { formatDuration } from "./duration-text.ts";
import { LIMITS } from "./limits.ts";
import { quoteForShell } from "./text.ts";

export const REBOOT_POLICIES = ["always", "if-needed", "never"] as const;
export type RebootPolicy = (typeof REBOOT_POLICIES)[number];

/** Each kind of option, with its value when it is not set. */
const UNSET = { switch: false as boolean, list: [] as readonly string[], text: "" as string, count: 0 as number };

export interface PlanOption {
  readonly kind: keyof typeof UNSET;
  /** For the description of the HTTP API. */
  readonly says: string;
  /** As help shows it. A list is separated by commas if this ends in `,...>`; otherwise the flag is repeated. */
  readonly flag?: string;
  /** Left out: the commands that take the flag declare it. */
  readonly help?: string;
  /** Commands that do not honour it reject the flag. Otherwise they accept it, and hide it in their help. */
  readonly isExclusive?: true;
  /** A run of one cluster takes it, so the commands that Muster suggests repeat it. */
  readonly isOfRun?: true;
  /** Its name in the console's address, if not that of the flag. */
  readonly query?: string;
  /** Of a switch: the console offers it as a checkbox with this label. */
  readonly label?: string;
  readonly choices?: readonly [string, ...string[]];
  /** The highest count, or the longest list. */
  readonly most?: number;
}

/** The ids of some plans hash the options that are set, in this order: do not reorder the rows. */
export const PLAN_OPTIONS = {
  overrides: {
    kind: "list",
    says: "Rules to override: RULE or RULE:NODE.",
    flag: "--override <rule[:node]>",
    help: "continue although this rule refuses; repeatable, recorded with your name",
    isOfRun: true,
  },
  without: {
    kind: "list",
    says: "Nodes to leave out.",
    flag: "--without <node,...>",
    help: "plan as if these nodes were down",
    isOfRun: true,
  },
  leader: {
    kind: "text",
    says: "The leader, if none is recorded.",
    flag: "--leader <node>",
    help: "the leader, if it cannot be detected",
    isOfRun: true,
  },
  powerOff: {
    kind: "switch",
    says: "For a stop under /v1/orders: shut hosts down once their nodes are seen stopped.",
    flag: "--power-off",
    help: "stop: then shut down each host whose nodes are all seen stopped",
    isExclusive: true,
  },
  powerOn: {
    kind: "switch",
    says: "For a start under /v1/orders: first power the hosts on.",
    flag: "--power-on",
    help: "start: first power the hosts on, in order",
    isExclusive: true,
    label: "First power the hosts on",
  },
  keepOn: {
    kind: "list",
    says: "With powerOff: hosts that stay on.",
    flag: "--keep-on <host,...>",
    help: "stop: with --power-off, leave these hosts on",
    isExclusive: true,
  },
  wholeSite: { kind: "switch", says: "With every cluster named: switch controllers' own hosts too.", query: "site" },
  job: {
    kind: "text",
    says: "Of drain and return: names the work. A drained host is refused to other jobs.",
    flag: "--job <name>",
  },
  hosts: {
    kind: "list",
    says: "drain, return: the host. patch: only these.",
    flag: "--hosts <host,...>",
    help: "patch: only these",
    isExclusive: true,
    query: "host",
    most: LIMITS.hostsPerJob,
  },
  reboot: {
    kind: "text",
    says: "patch: when to reboot. Default: if-needed.",
    flag: "--reboot <when>",
    help: "patch: when to reboot; default: if-needed",
    isExclusive: true,
    choices: REBOOT_POLICIES,
  },
  outage: {
    kind: "list",
    says: "patch: clusters that are stopped, patched and started instead of rolled.",
    flag: "--outage <cluster,...>",
    help: "patch: stop, patch and start these instead of rolling them",
    isExclusive: true,
  },
  parallel: {
    kind: "count",
    says: "patch, and the tasks of a restart or of its resume: hosts at once; 0: the default.",
    flag: "--parallel <n>",
    help: "so many hosts at once: in an outage (default: one, then the rest), for the tasks of a restart (1), or unrelated ones in a patch (10)",
    isExclusive: true,
    most: LIMITS.hostsPerJob,
  },
  withinSeconds: {
    kind: "count",
    says: "For a stop under /v1/orders: the deadline; 0: none.",
    flag: "--within <duration>",
    help: "stop: by this deadline, with the product's shortcuts if needed",
    query: "minutes",
    most: LIMITS.withinSeconds,
  },
  inWindow: {
    kind: "switch",
    says: "Only under /v1/orders: wait for maintenance windows.",
    flag: "--in-window",
    help: "wait for maintenance windows, and rest between them",
    label: "Wait for maintenance windows",
  },
  nodes: {
    kind: "list",
    says: "Only these nodes, if the procedure handles nodes one by one.",
    flag: "--nodes <node,...>",
    help: "roll, quiesce: only these",
    isOfRun: true,
    query: "node",
  },
  ifNeeded: {
    kind: "switch",
    says: "roll: only nodes that need a restart, or of which that is unknown.",
    flag: "--if-needed",
    help: "roll: only nodes with a pending setting or a replaced program",
    isExclusive: true,
    isOfRun: true,
    label: "Only nodes that need a restart",
  },
  manual: {
    kind: "switch",
    says: "Only for runs: show each command for a person to run, and send none.",
    flag: "--manual",
    help: "send no command: show each one for you to run, and check the result",
    isExclusive: true,
    isOfRun: true,
    label: "Manual: I run the commands, and Muster checks",
  },
  step: {
    kind: "switch",
    says: "Only for runs: pause for a go-ahead before each phase that runs a command.",
    flag: "--step",
    help: "wait for your go-ahead before each phase that runs a command",
    isExclusive: true,
    isOfRun: true,
    label: "Step by step: ask me before each phase",
  },
  byGroup: {
    kind: "switch",
    says: "roll, patch: take a whole group of nodes at once, such as an availability group.",
    flag: "--by-group",
    help: "roll, patch: one availability group at a time, instead of one leaf",
    isExclusive: true,
    isOfRun: true,
    label: "One availability group at a time, if the product has them",
  },
  canary: {
    kind: "switch",
    says: "restart: first restart one node that the cluster can spare. patch: pause at another release series.",
    flag: "--canary",
    help: "try the change on one node first, and remember a failure",
    isOfRun: true,
    label: "Canary: try it on one node first",
  },
  noCanary: {
    kind: "switch",
    says: "No canary, although the cluster file asks for one.",
    flag: "--no-canary",
    help: "no canary, whatever the cluster file says",
    isOfRun: true,
    label: "No canary, whatever the cluster file says",
  },
  soak: {
    kind: "text",
    says: "How long the first node of each role must stay healthy, such as 2m. 0s: no soak. Default: as in the cluster file.",
    flag: "--soak <time>",
    help: "roll, patch, canary: watch the first node of each role this long; 0s: not at all",
    isOfRun: true,
  },
  siteChecks: {
    kind: "list",
    says: "The checks of controller.yaml that must pass, instead of the cluster file's. The name none stands for no check.",
    flag: "--site-checks <name,...>",
    help: "these checks instead of the cluster file's, or none",
    isOfRun: true,
    most: 20,
  },
  before: {
    kind: "text",
    says: "A task of agent.yaml that runs for each node before its stop.",
    flag: "--before <task>",
    help: "run this task of agent.yaml for each node before its stop",
    isExclusive: true,
    isOfRun: true,
  },
  whileDown: {
    kind: "text",
    says: "A task that runs for each node while it is stopped.",
    flag: "--while-down <task>",
    help: "run this task for each node while it is stopped",
    isExclusive: true,
    isOfRun: true,
  },
  after: {
    kind: "text",
    says: "A task that runs for each node once it is back.",
    flag: "--after <task>",
    help: "run this task for each node once it is back",
    isExclusive: true,
    isOfRun: true,
  },
  byTask: {
    kind: "text",
    says: "restart: a task that restarts the nodes itself.",
    flag: "--by-task <task>",
    help: "restart: let this task restart the nodes, such as a vendor's upgrade",
    isExclusive: true,
    isOfRun: true,
  },
  undo: {
    kind: "text",
    says: "A job whose tasks are undone on the nodes that got them.",
    flag: "--undo <run>",
    help: "undo the tasks of this ended job",
    isExclusive: true,
    isOfRun: true,
  },
  taskClusters: {
    kind: "list",
    says: "patch: the clusters whose nodes get its tasks. Default: those that the request names.",
    query: "task-cluster",
  },
  resumes: {
    kind: "text",
    says: "The job that this continues, as GET /v1/runs/{run}/resume gives it. Its finished tasks and patches are not repeated.",
    query: "resumes",
    isOfRun: true,
  },
  taskNodes: {
    kind: "list",
    says: "A start that resumes: the nodes that get its tasks. Default: all.",
    query: "task-node",
  },
  at: {
    kind: "text",
    says: "Only under /v1/orders: take nothing down before this time, such as 2027-01-09T22:00:00Z. It implies inWindow.",
    flag: "--at <time>",
    help: 'wait in the controller until then: 22:00, "2027-01-09 22:00", or with a zone',
  },
} as const satisfies Record<string, PlanOption>;

export type OptionName = keyof typeof PLAN_OPTIONS;
/** As a request contains them: every option, set or not. */
export type OptionValues = { readonly [Name in OptionName]: (typeof UNSET)[(typeof PLAN_OPTIONS)[Name]["kind"]] };
type OptionValue = OptionValues[OptionName];
type SomeValues = { readonly [Name in OptionName]?: OptionValues[Name] | null | undefined };

export const OPTION_ROWS = Object.entries(PLAN_OPTIONS) as readonly [OptionName, PlanOption][];

/** Every option, with the value that `read` finds for it, or unset. */
export const collectOptions = (
  read: (name: OptionName, option: PlanOption) => OptionValue | null | undefined,
): OptionValues =>
  Object.fromEntries(
    OPTION_ROWS.map(([name, option]) => [name, read(name, option) ?? UNSET[option.kind]]),
  ) as OptionValues;

/** A count that is not a number is set: it must be refused, not ignored. */
const isSet = (value: OptionValue | null | undefined): value is OptionValue =>
  Array.isArray(value) ? value.length > 0 : Boolean(value) || Number.isNaN(value);

/** Only the options that are set, in the order of the table. */
export const dropUnset = (values: SomeValues): Partial<OptionValues> =>
  Object.fromEntries(OPTION_ROWS.flatMap(([name]) => (isSet(values[name]) ? [[name, values[name]]] : [])));

/** `in-window`; empty if it has no flag. */
export const nameFlag = ({ flag = "" }: PlanOption): string => flag.slice(2).split(" ")[0] ?? "";

export const isCommaList = ({ flag = "" }: PlanOption): boolean => flag.endsWith(",...>");

/** The flags that set these values, as words for a shell; switches last. */
export function typeOptions(values: SomeValues): string[] {
  const rows = OPTION_ROWS.toSorted(([, a], [, b]) => Number(a.kind === "switch") - Number(b.kind === "switch"));
  return rows.flatMap(([name, option]) => {
    const value =
      name === "withinSeconds" && values[name] ? formatDuration(Math.round(values[name] * 1000)) : values[name];
    if (!value || !isSet(value) || !option.flag) return [];
    const flag = `--${nameFlag(option)}`;
    if (value === true) return [flag];
    return (isCommaList(option) ? [value] : [value].flat()).flatMap((one) => [flag, quoteWord(String(one))]);
  });
}

/** Quotes a word if a shell needs it. */
export const quoteWord = (word: string): string => (/^[\w@%+=:,./-]+$/.test(word) ? word : quoteForShell(word));
