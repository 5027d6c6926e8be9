/** Suggests what to type instead of an unknown command or flag: the equivalent of another tool's word, or the nearest spelling. */
import { nearest } from "../../shared/document/nearest.ts";

const DRAIN = "muster host drain HOST, which stops its nodes";
const RETURN = "muster host return HOST, which starts its nodes again";
const REBOOT = "muster patch CLUSTER --reboot always, which also installs updates";
const POWER_OFF = "muster stop CLUSTER --power-off";

/** What to type, and the words that people guess for it. A word with a space is a subcommand. */
const GUESSES: readonly (readonly [meant: string, ...words: string[]])[] = [
  [DRAIN, "drain", "cordon", "evacuate", "host cordon", "host evacuate", "host stop"],
  [RETURN, "undrain", "uncordon", "return", "rejoin", "host undrain", "host uncordon", "host start", "host resume"],
  ["muster host drain HOST before the work, and muster host return HOST after it", "maintenance", "host maintenance"],
  [REBOOT, "reboot", "host reboot", "host restart"],
  [
    "muster docs guides/upgrade for a new version of the database, or muster docs guides/patch-night for the operating system",
    "upgrade",
    "update",
  ],
  [
    "muster patch CLUSTER --hosts HOST, which updates the operating system",
    "host patch",
    "host upgrade",
    "host update",
  ],
  [
    "muster host drain HOST, which moves the leader away and stops that host's nodes, or muster roll CLUSTER, which restarts every node",
    "failover",
    "switchover",
    "stepdown",
    "step-down",
  ],
  ["muster roll CLUSTER", "rolling-restart", "rollout", "rolling", "--rolling", "--roll", "--serial", "--one-by-one"],
  ["muster restart CLUSTER for all nodes at once, or muster roll CLUSTER for one at a time", "reload", "bounce"],
  ["muster start CLUSTER", "up", "startup", "unquiesce"],
  ["muster stop CLUSTER", "down", "shutdown", "halt"],
  [POWER_OFF, "power-off", "poweroff", "host power-off", "host poweroff", "host shutdown"],
  ["muster start CLUSTER --power-on", "power-on", "poweron", "boot", "host power-on", "host poweron"],
  ["muster-controller restore FILE, which restores Muster's own state and no database", "restore", "recover"],
  [
    "muster discover --to site/, then muster apply -f site/",
    "init",
    "setup",
    "import",
    "create",
    "cluster add",
    "cluster create",
  ],
  ["muster host add HOST", "join", "enroll"],
  ["muster abort RUN", "cancel", "kill"],
  [
    "muster abort RUN --undo to take back its tasks, or muster why RUN for the command that reverses a stop or start",
    "undo",
    "rollback",
    "revert",
  ],
  ["muster resume RUN", "continue", "unpause"],
  ["muster decline APPROVAL", "reject", "deny", "disapprove", "unapprove"],
  ["muster events", "history"],
  ["muster mute", "silence", "acknowledge"],
  ["muster log RUN", "logs"],
  ["muster watch RUN", "follow", "tail", "attach", "--follow"],
  ["muster status, or muster clusters", "list", "ls", "get", "cluster list"],
  ["muster status CLUSTER", "node", "describe", "show", "info", "cluster status"],
  ["muster status", "ps", "top", "stat", "state", "health"],
  ["muster hosts", "host list", "host ls", "host status"],
  ["muster members", "users", "user list", "controller list"],
  ["muster login HOST:PORT", "logon", "signin"],
  ["muster logout", "logoff", "signout"],
  ["muster ups disarm", "ups unarm", "ups disable"],
  ["muster rehearse VERB -f FILE", "simulate"],
  ["muster check FILE", "validate", "lint"],
  ["muster plan VERB CLUSTER, which executes nothing", "dry-run", "--dry-run"],
  ["muster apply -f FILE --dry-run for a cluster file, or muster plan VERB CLUSTER for a run", "diff", "--diff"],
  ["--override RULE, for the rule that refuses", "--force"],
  [REBOOT, "--reboot"],
  ["-o json", "--json", "--quiet"],
];

export const HINTS: ReadonlyMap<string, string> = new Map(
  GUESSES.flatMap(([meant, ...words]) => words.map((word) => [word, meant] as const)),
);

/** The hints for these flags are true only of commands that make a plan. */
const ABOUT_PLANS: readonly string[] = ["--dry-run", "--force"];

/** With one letter changed, a shorter word is just another word. */
const SHORTEST_MISSPELLED = 6;

/** Null if nothing is close. `known`: the names that are valid there. `group`: the command whose subcommand was typed. */
export function suggestCommand(typed: string, known: readonly string[], group = ""): string | null {
  const prefix = group === "" ? "" : `${group} `;
  const guesses = [...HINTS.keys()]
    .flatMap((word) => (word.startsWith(prefix) ? word.slice(prefix.length) : []))
    .filter((word) => !word.includes(" ") && word.startsWith("-") === typed.startsWith("-"))
    .filter((word) => known.includes("--override") || !ABOUT_PLANS.includes(word));
  const near = nearest(typed, [...known, ...guesses]);
  // A word is spelled much like its opposite, so a near miss of both may mean either.
  const isUnclear = (name: string) => [typed, ...near].some((other) => areOpposites(name, other));
  const meant = near
    .filter((name) => !isUnclear(name))
    .filter((name) => known.includes(name) || name.length >= SHORTEST_MISSPELLED || name === typed.toLowerCase())
    .map((name) => (known.includes(name) ? name : HINTS.get(prefix + name)));
  return meant.length > 0 ? `did you mean ${[...new Set(meant)].join(", or ")}?` : null;
}

const stemOf = (word: string): string => word.replace(/^(--)?(un|dis|de|no)-?/, "$1").replace(/-?(on|off|in|out)$/, "");

/** `unskip` and `skip`, `--no-wait` and `--wait`, `--power-on` and `--power-off`. */
function areOpposites(one: string, other: string): boolean {
  const [a, b] = [one.toLowerCase(), other.toLowerCase()];
  return a.replaceAll("-", "") !== b.replaceAll("-", "") && stemOf(a) === stemOf(b);
}
