/**
 * The table of the reasons for which runs and jobs pause, with what each means. A new reason needs a row with every column. The names are
 * stored in journals.
 */

/**
 * The kinds of choice at a pause. Each is offered only where it can work. `ways-on` stands for several: check again, end blocking work,
 * waive, retry, skip, overrule, or declare a host dead.
 */
export type ChoiceName =
  | "ways-on"
  | "check-again"
  | "resume"
  | "go-ahead"
  | "accept-roles"
  | "remedies"
  | "new-trial"
  | "leave-out"
  | "support";

interface PauseReason {
  /**
   * What caused the pause. `person`: somebody asked for it, and only a person ends it. `step`: the run awaits its go-ahead. `controller`:
   * Muster was unavailable. `roles`: the lead has moved. `node`: the server of the named node, or its command, has failed. `cluster`:
   * anything else that needs a repair.
   */
  readonly cause: "person" | "step" | "controller" | "roles" | "node" | "cluster";
  /** Whether a silent host can cause the pause, so that declaring that host dead answers it. */
  readonly awaitsHost: boolean;
  /** What begins again at a resume. */
  readonly resets: "nothing" | "soak";
  /** The choices, in the order in which they are offered. The abort follows them. */
  readonly choices: readonly ChoiceName[];
}

// biome-ignore format: a table
export const PAUSE_REASONS = {
  asked:                { cause: "person",     awaitsHost: false, resets: "nothing", choices: ["resume", "remedies"] },
  "go-ahead":           { cause: "step",       awaitsHost: false, resets: "nothing", choices: ["go-ahead"] },
  "resume-gap":         { cause: "controller", awaitsHost: false, resets: "nothing", choices: ["check-again", "remedies"] },
  "journal-behind":     { cause: "controller", awaitsHost: false, resets: "soak",    choices: [] },
  "internal-error":     { cause: "cluster",    awaitsHost: false, resets: "soak",    choices: [] },
  "roles-changed":      { cause: "roles",      awaitsHost: false, resets: "soak",    choices: ["accept-roles"] },
  "lead-moved":         { cause: "roles",      awaitsHost: false, resets: "soak",    choices: [] },
  "lead-unstable":      { cause: "cluster",    awaitsHost: false, resets: "soak",    choices: ["check-again"] },
  "command-failed":     { cause: "node",       awaitsHost: false, resets: "soak",    choices: ["ways-on"] },
  "command-refused":    { cause: "node",       awaitsHost: false, resets: "soak",    choices: ["ways-on"] },
  deadline:             { cause: "node",       awaitsHost: true,  resets: "soak",    choices: ["ways-on"] },
  hopeless:             { cause: "node",       awaitsHost: false, resets: "soak",    choices: ["support", "ways-on"] },
  stalled:              { cause: "node",       awaitsHost: false, resets: "soak",    choices: ["support", "ways-on"] },
  "soak-failed":        { cause: "node",       awaitsHost: false, resets: "soak",    choices: ["new-trial"] },
  crashed:              { cause: "node",       awaitsHost: false, resets: "soak",    choices: ["new-trial"] },
  "trial-failed":       { cause: "node",       awaitsHost: false, resets: "soak",    choices: ["new-trial"] },
  changed:              { cause: "node",       awaitsHost: false, resets: "soak",    choices: ["check-again", "remedies"] },
  held:                 { cause: "cluster",    awaitsHost: false, resets: "soak",    choices: ["check-again", "remedies"] },
  blocked:              { cause: "cluster",    awaitsHost: false, resets: "soak",    choices: ["ways-on"] },
  unseen:               { cause: "cluster",    awaitsHost: true,  resets: "soak",    choices: ["ways-on"] },
  unsettled:            { cause: "cluster",    awaitsHost: true,  resets: "soak",    choices: ["ways-on"] },
  "command-unknown":    { cause: "cluster",    awaitsHost: true,  resets: "soak",    choices: ["ways-on"] },
  "host-dead":          { cause: "cluster",    awaitsHost: true,  resets: "soak",    choices: ["leave-out"] },
  "host-rebooted":      { cause: "cluster",    awaitsHost: false, resets: "soak",    choices: ["ways-on"] },
  "stopped-meanwhile":  { cause: "cluster",    awaitsHost: false, resets: "soak",    choices: ["ways-on"] },
  "cluster-down":       { cause: "cluster",    awaitsHost: false, resets: "soak",    choices: ["ways-on"] },
  "definition-changed": { cause: "cluster",    awaitsHost: false, resets: "soak",    choices: ["ways-on"] },
  "out-of-turn":        { cause: "cluster",    awaitsHost: false, resets: "soak",    choices: ["ways-on"] },
  "proxy-unusable":     { cause: "cluster",    awaitsHost: false, resets: "soak",    choices: ["ways-on"] },
  "site-check":         { cause: "cluster",    awaitsHost: false, resets: "soak",    choices: ["ways-on"] },
  "task-started-node":  { cause: "cluster",    awaitsHost: false, resets: "soak",    choices: ["ways-on"] },
  "neighbour-down":     { cause: "cluster",    awaitsHost: false, resets: "soak",    choices: ["ways-on"] },
  "not-held":           { cause: "cluster",    awaitsHost: false, resets: "soak",    choices: ["ways-on"] },
  "left-behind":        { cause: "cluster",    awaitsHost: false, resets: "soak",    choices: ["ways-on"] },
  "nodes-skipped":      { cause: "cluster",    awaitsHost: false, resets: "soak",    choices: [] },
  "two-leaders":        { cause: "cluster",    awaitsHost: false, resets: "soak",    choices: ["ways-on"] },
  "version-changed":    { cause: "cluster",    awaitsHost: false, resets: "soak",    choices: ["ways-on"] },
} as const satisfies Record<string, PauseReason>;

/**
 * Describes every pause that has no row in the table: the rules, requirements and bindings of definitions, and refusals that block a job.
 */
const OF_DEFINITION: PauseReason = { cause: "cluster", awaitsHost: false, resets: "soak", choices: ["ways-on"] };

/** Stands for each name that `OF_DEFINITION` describes. With `string` in its place, every misspelling would compile. */
type OwnRule = "<of a definition>";

export type PauseRule = keyof typeof PAUSE_REASONS | OwnRule;

/**
 * Types a name that is only known at run time as a pause rule: the name of a definition's rule, requirement or binding, or of a refusal.
 */
export const readPauseRule = (name: string): PauseRule => name as PauseRule;

export const describePause = (rule: string): PauseReason =>
  Object.hasOwn(PAUSE_REASONS, rule) ? PAUSE_REASONS[rule as keyof typeof PAUSE_REASONS] : OF_DEFINITION;

export const isCausedBy = ({ rule }: { readonly rule: string }, ...causes: PauseReason["cause"][]): boolean =>
  causes.includes(describePause(rule).cause);
