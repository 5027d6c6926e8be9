/** What each verb acts on, and what it does with each option. A new verb or option does not compile until every cell is answered. */
import type { Procedure } from "./definition/procedures.ts";
import { dropUnset, nameFlag, type OptionName, PLAN_OPTIONS } from "./plan-options.ts";
import { TASK_OPTIONS } from "./tasks.ts";

export type KnownVerb = Procedure | "patch" | "drain" | "return";

/** Stands for the name of any procedure that only a definition has. With `string` in its place, every misspelling would compile. */
type OwnVerb = "<of a definition>";

/** `ok-to-stop` has no procedure: it only names the probes and rules of that question. */
export type Verb = KnownVerb | OwnVerb | "ok-to-stop";

/** For a name from a message, a command line or a definition. The planner refuses one that the definition lacks. */
export const readVerb = (name: string): Verb => name as Verb;

/** Unlike `includes` on a list of strings, it checks the spelling of the names. */
export const isVerbAmong = <Name extends string>(verb: Name, names: readonly NoInfer<Name>[]): boolean =>
  names.includes(verb);

interface VerbTraits {
  /** What it acts on at a time: whole clusters, single nodes of a cluster, or all nodes of some hosts. */
  readonly takes: "clusters" | "nodes" | "hosts";
  /** How it leaves those nodes. `restarted`: it takes them down and brings them back. */
  readonly leaves: "down" | "up" | "restarted" | "unknown";
  /** It takes nodes down so that something can change, so a failed trial blocks it. */
  readonly isChange: boolean;
  /** Its cell in each row of the options. */
  readonly column: Exclude<keyof Row, keyof unknown[]>;
}

export const VERBS: Readonly<Record<KnownVerb, VerbTraits>> = {
  stop: { takes: "clusters", leaves: "down", isChange: false, column: "0" },
  start: { takes: "clusters", leaves: "up", isChange: false, column: "1" },
  restart: { takes: "clusters", leaves: "restarted", isChange: true, column: "2" },
  roll: { takes: "nodes", leaves: "restarted", isChange: true, column: "3" },
  quiesce: { takes: "nodes", leaves: "unknown", isChange: true, column: "4" },
  patch: { takes: "hosts", leaves: "restarted", isChange: true, column: "5" },
  drain: { takes: "hosts", leaves: "down", isChange: true, column: "6" },
  return: { takes: "hosts", leaves: "up", isChange: false, column: "7" },
};

const YES = "honoured";
/** Accepted with a warning. */
const NONE = "no-effect";
/** Ignoring it would do more than was asked for, so it is bad input or a refusal. */
const ERROR = "refused";
/** A safeguard or limit that this verb lacks. It is bad input too, but not for a start, which nothing of the kind may delay. */
const LACKS = "lacking";
type Cell = typeof YES | typeof NONE | typeof ERROR | typeof LACKS;
type Row = readonly [Cell, Cell, Cell, Cell, Cell, Cell, Cell, Cell];

// biome-ignore format: a table
const OPTIONS_BY_VERB: Readonly<Record<OptionName, Row>> = {
  //              stop     start    restart  roll     quiesce  patch    drain    return
  overrides:     [YES,     YES,     YES,     YES,     YES,     YES,     YES,     YES],
  without:       [YES,     YES,     YES,     YES,     YES,     YES,     YES,     YES],
  leader:        [YES,     YES,     YES,     YES,     YES,     YES,     YES,     YES],
  powerOff:      [YES,     ERROR,   ERROR,   ERROR,   ERROR,   ERROR,   ERROR,   ERROR],
  powerOn:       [ERROR,   YES,     ERROR,   ERROR,   ERROR,   ERROR,   ERROR,   ERROR],
  keepOn:        [YES,     ERROR,   ERROR,   ERROR,   ERROR,   ERROR,   ERROR,   ERROR],
  wholeSite:     [YES,     YES,     NONE,    NONE,    NONE,    NONE,    NONE,    NONE],
  job:           [NONE,    NONE,    NONE,    NONE,    NONE,    NONE,    YES,     YES],
  hosts:         [ERROR,   ERROR,   ERROR,   ERROR,   ERROR,   YES,     YES,     YES],
  reboot:        [ERROR,   ERROR,   ERROR,   ERROR,   ERROR,   YES,     ERROR,   ERROR],
  outage:        [ERROR,   ERROR,   ERROR,   ERROR,   ERROR,   YES,     ERROR,   ERROR],
  parallel:      [ERROR,   YES,     YES,     ERROR,   ERROR,   YES,     ERROR,   ERROR],
  withinSeconds: [YES,     ERROR,   ERROR,   ERROR,   ERROR,   ERROR,   ERROR,   ERROR],
  inWindow:      [YES,     NONE,    YES,     YES,     ERROR,   YES,     YES,     NONE],
  nodes:         [ERROR,   ERROR,   ERROR,   YES,     YES,     ERROR,   ERROR,   ERROR],
  ifNeeded:      [ERROR,   ERROR,   ERROR,   YES,     LACKS,   LACKS,   LACKS,   NONE],
  manual:        [YES,     YES,     YES,     YES,     YES,     ERROR,   ERROR,   ERROR],
  step:          [YES,     YES,     YES,     YES,     YES,     ERROR,   ERROR,   ERROR],
  byGroup:       [ERROR,   ERROR,   ERROR,   YES,     ERROR,   YES,     ERROR,   ERROR],
  canary:        [LACKS,   NONE,    YES,     YES,     LACKS,   YES,     LACKS,   NONE],
  noCanary:      [NONE,    NONE,    YES,     YES,     NONE,    YES,     NONE,    NONE],
  soak:          [LACKS,   NONE,    YES,     YES,     LACKS,   YES,     LACKS,   NONE],
  siteChecks:    [LACKS,   NONE,    YES,     YES,     YES,     YES,     YES,     NONE],
  before:        [ERROR,   ERROR,   YES,     YES,     ERROR,   YES,     ERROR,   ERROR],
  whileDown:     [ERROR,   ERROR,   YES,     YES,     ERROR,   YES,     ERROR,   ERROR],
  after:         [ERROR,   ERROR,   YES,     YES,     ERROR,   YES,     ERROR,   ERROR],
  byTask:        [ERROR,   ERROR,   YES,     ERROR,   ERROR,   ERROR,   ERROR,   ERROR],
  undo:          [ERROR,   ERROR,   YES,     YES,     ERROR,   YES,     ERROR,   ERROR],
  taskClusters:  [NONE,    NONE,    NONE,    NONE,    NONE,    YES,     NONE,    NONE],
  resumes:       [YES,     YES,     YES,     YES,     YES,     YES,     YES,     YES],
  taskNodes:     [NONE,    YES,     NONE,    NONE,    NONE,    NONE,    NONE,    NONE],
  at:            [YES,     LACKS,   YES,     YES,     LACKS,   YES,     YES,     LACKS],
};

/** A definition's own procedure counts as a quiesce. */
export const describeVerb = (verb: Verb): VerbTraits =>
  VERBS[Object.hasOwn(VERBS, verb) ? (verb as KnownVerb) : "quiesce"];

export const takesHosts = (verb: Verb): boolean => describeVerb(verb).takes === "hosts";
export const takesClusters = (verb: Verb): boolean => describeVerb(verb).takes === "clusters";
export const leavesDown = (verb: Verb): boolean => describeVerb(verb).leaves === "down";
export const leavesUp = (verb: Verb): boolean => describeVerb(verb).leaves === "up";
export const bringsBack = (verb: Verb): boolean => describeVerb(verb).leaves === "restarted";

/** Whether it takes whole clusters down and brings them back. */
export const restartsClusters = (verb: Verb): boolean => takesClusters(verb) && bringsBack(verb);

/** Whether it runs commands on hosts while their nodes are down. */
export const changesHosts = (verb: Verb): boolean => takesHosts(verb) && bringsBack(verb);

export const findEffect = (option: OptionName, verb: Verb): Cell => OPTIONS_BY_VERB[option][describeVerb(verb).column];

export const isHonoured = (option: OptionName, verb: Verb): boolean => findEffect(option, verb) === YES;

/** The flags of safeguards that were asked for, and that this verb cannot give. */
export const listLackingFlags = (verb: Verb, options: Parameters<typeof dropUnset>[0]): string[] =>
  (Object.keys(dropUnset(options)) as OptionName[])
    .filter((name) => findEffect(name, verb) === LACKS)
    .map((name) => `--${nameFlag(PLAN_OPTIONS[name])}`);

export function warnOfIgnoredOptions(verb: Verb, options: Parameters<typeof dropUnset>[0]): string[] {
  const lacksPower = (name: OptionName): boolean => name === "wholeSite" && !options.powerOff && !options.powerOn;
  const lacksTask =
    options.parallel && (verb === "restart" || verb === "start") && !TASK_OPTIONS.some((name) => options[name]);
  return (Object.keys(dropUnset(options)) as OptionName[])
    .filter((name) => [NONE, LACKS].includes(findEffect(name, verb)) || lacksPower(name))
    .map((name) => `--${nameFlag(PLAN_OPTIONS[name]) || name} has no effect on a ${verb}.`)
    .concat(lacksTask ? `--parallel has no effect on a ${verb} without a task.` : []);
}
