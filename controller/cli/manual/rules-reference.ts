/** Writes the reference of the rules, pauses and problems that all products share. Pure. */
import { formatDuration } from "../../../shared/duration-text.ts";
import type { PAUSE_REASONS } from "../../cluster/run/model/pause-reasons.ts";
import { PROBLEM_CODES, PROBLEMS, type ProblemCode } from "../../health/problems.ts";
import { formatCode, formatSection, formatTable, joinParagraphs } from "./markdown.ts";
import { ROLE_RULES, SHARED_RULES } from "./shared-rules.ts";

const RUN_PAUSES: Readonly<Record<keyof typeof PAUSE_REASONS, string>> = {
  asked: "A person has paused it.",
  blocked: "Something on the host keeps a node from its target state.",
  changed: "A node is no longer in the state in which the run saw it.",
  "cluster-down": "The cluster, or a left-out node that a start needs, has stopped during a change that relies on it.",
  "command-failed": "A command or task has failed.",
  "command-refused": "The agent did not run a command.",
  "command-unknown": "The result of a command is unknown, and it may still run.",
  crashed: "A node has crashed after its turn.",
  deadline: "A command or a node has taken longer than its timeout.",
  "definition-changed": "The controller lacks the definition with which the run was planned.",
  "go-ahead": "A stepwise run waits for your confirmation.",
  held: "Something, such as an open session, keeps a node from stopping.",
  "internal-error": "Muster itself has failed in this run. Please report it, and abort the run.",
  hopeless: "A node has failed, or keeps restarting, so waiting would not help.",
  "host-dead": "A host was declared dead, and the plan still has a step for it.",
  "host-rebooted": "A host has rebooted during the work.",
  "journal-behind": "The journal has lost commands that undid an earlier step. Abort, and plan again.",
  "lead-moved": "The lead has moved, and the rest of the plan no longer fits.",
  "lead-unstable": "The lead keeps moving between nodes.",
  "left-behind": "The tool of `--by-task` has not restarted or upgraded every node.",
  "neighbour-down":
    "Another cluster on these hosts, or one that needs them, has lost a node or stopped serving during the job.",
  "nodes-skipped": "A last task is for the whole cluster, but some nodes were skipped.",
  "not-held": "The unit of a stopped node could not be kept from starting during a task, or at a boot.",
  "out-of-turn": "In a manual run, a node has changed its state before its turn.",
  "proxy-unusable": "A proxy cannot be checked, or has not carried out its command.",
  "resume-gap": "Muster was away for too long to continue by itself.",
  "roles-changed": "The leader is another node than in the plan.",
  "site-check": "A site check does not pass.",
  "soak-failed": "A node has failed during its soak.",
  stalled: "A node's start or stop shows no more progress.",
  "stopped-meanwhile": "A node has stopped since the plan, so autostart leaves it stopped.",
  "task-started-node": "A node runs, although its task needs it stopped.",
  "trial-failed": "A node has failed its trial, and has not passed a new one.",
  unseen: "The state of a node cannot be checked.",
  unsettled: "An agent does not tell what has become of an open command.",
  "two-leaders": "Two nodes take writes apart from each other. The pause says which to stop, and what to save.",
  "version-changed":
    "A node has come back in another version than the run allows, or a patch would install such a version.",
};

const JOB_PAUSES: Readonly<Record<string, string>> = {
  "cluster-changed": "A cluster or its file has changed since the job was planned.",
  "command-overdue": "A patch or another command of a host has taken longer than its timeout.",
  "host-down": "A host has not come back after its reboot or power-on.",
  "predecessor-failed": "A step of the job has failed, so those after it wait.",
  "rights-lost": "The person who asked for the job, or who approved it, has lost that right.",
  "still-on": "A host has accepted its power-off, and stays on.",
};

const tabulate = (head: string, meanings: Readonly<Record<string, string>>): string =>
  formatTable(
    [head, "meaning"],
    Object.keys(meanings)
      .sort()
      .map((name) => [formatCode(name), meanings[name] ?? ""]),
  );

function describeProblem(code: ProblemCode): string[] {
  const { severity, afterMs, meaning } = PROBLEMS[code];
  return [formatCode(code), severity, afterMs === 0 ? "none" : formatDuration(afterMs), meaning];
}

export function writeRulesReference(): string {
  return joinParagraphs(
    "# Rules, pauses and problems: reference",
    "These apply to every product. `muster docs reference/PRODUCT` has a product's own rules and checks.",
    formatSection(
      "Rules",
      "A rule refuses a plan, blocks a step of a job, or forbids a power-off. Its message says when it passes, and which flag overrides it, if any.",
      tabulate("rule", SHARED_RULES),
    ),
    formatSection(
      "Rules about the leader",
      "ROLE is the product's word for it, such as `leader` or `primary`.",
      tabulate("rule", ROLE_RULES),
    ),
    formatSection(
      "Pauses",
      "A job also pauses under the name of a rule that no longer passes. `muster why` lists your choices.",
      tabulate("reason", { ...RUN_PAUSES, ...JOB_PAUSES }),
    ),
    formatSection(
      "Problems",
      "`muster status` lists them, the worst first, each with its next step. The codes are the `reason` in its JSON and in metrics. Notifications and alerts follow once a problem has lasted for its delay.",
      formatTable(["code", "severity", "delay", "meaning"], PROBLEM_CODES.toSorted().map(describeProblem)),
    ),
  );
}
