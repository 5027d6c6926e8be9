/** Writes the reference of the rules, pauses and alarms that all products share. Pure. */
import type { AttentionReason } from "../../api/messages/attention-reasons.ts";
import type { RedundancyAlarm } from "../../replication/judge-redundancy.ts";
import type { PAUSE_REASONS } from "../../run/model/pause-reasons.ts";
import type { UpsAlarm } from "../../ups/describe-ups.ts";
import { formatCode, formatSection, formatTable, joinParagraphs } from "./markdown.ts";
import { ROLE_RULES, SHARED_RULES } from "./shared-rules.ts";

const RUN_PAUSES: Readonly<Record<keyof typeof PAUSE_REASONS, string>> = {
  asked: "A person has paused it.",
  blocked: "Something on the host keeps a node from its target state.",
  changed: "A node is no longer in the state in which the run saw it.",
  "cluster-down": "The cluster has stopped during a change that is for one that runs.",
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
  "version-changed": "A node has come back in another version than the run allows.",
};

const ORDER_PAUSES: Readonly<Record<string, string>> = {
  "cluster-changed": "A cluster or its file has changed since the job was planned.",
  "command-overdue": "A patch or another command of a host has taken longer than its timeout.",
  "host-down": "A host has not come back after its reboot or power-on.",
  "predecessor-failed": "A step of the job has failed, so those after it wait.",
  "rights-lost": "The person who asked for the job, or who approved it, has lost that right.",
  "still-on": "A host has accepted its power-off, and stays on.",
};

const ALARMS: Readonly<Record<AttentionReason | RedundancyAlarm | UpsAlarm | "journal-unwritable", string>> = {
  "agent-duplicate": "Two agents report under the name of one host.",
  "agent-hindered": "An agent reports a problem of its own, such as a wrong setting.",
  "agent-silent": "An agent has stopped reporting. That says nothing about its database.",
  "agent-unreachable": "An agent reports, but the controller cannot call it.",
  "approval-waiting": "A change waits for a second person.",
  "autostart-blocked":
    "Autostart cannot bring the cluster back without a person, or repeats a start that failed after a long wait.",
  "binding-disputed": "The nodes disagree about who leads.",
  "change-incomplete": "A task has reached only some of its nodes.",
  "change-unfinished": "A task or patch has left a node half changed, so Muster does not start it.",
  "two-leaders": "Two nodes take writes apart from each other. The alarm says which to stop, and what to save.",
  "unit-held": "A task still holds the unit of a node that no cluster file has.",
  "cluster-missing": "Agents probe a cluster of which the journal has no file.",
  "cluster-stopped": "Every node is stopped, and nobody asked for that.",
  "dead-host-answers": "A host that was declared dead reports again.",
  debt: "Something that a run has switched off is not restored yet.",
  "definition-differs": "Hosts and controller have different definitions of the product.",
  "definition-invalid": "The product's definition has errors on a host, so plans are refused.",
  "file-differs": "The cluster file in the controller's folder is not the one in use.",
  "host-busy": "A command of ended work still runs on a host. Do not power it off.",
  "host-drained": "A drained host has not returned in time, or its drain is incomplete.",
  "host-removed": "A host was removed from the fleet, but is still in a cluster file.",
  "journal-gap": "Events are missing in the journal.",
  "journal-unwritable": "The controller's disk is full or failing, so no new command starts.",
  "layout-differs": "Roles, members or options differ between the cluster file and the product.",
  "login-refused": "Muster cannot log in to the database.",
  "member-undeclared": "The product lists a member that the cluster file lacks.",
  "nats-unreachable": "NATS listens on loopback only, so other hosts cannot report.",
  "node-differs": "A node is down, failed or unknown, and no run explains it.",
  "order-paused": "A job of several runs waits for a person.",
  "proxy-failed": "A proxy has failed its last check.",
  "redundancy-lost": "A controller of the group is missing or hindered.",
  "run-paused": "A run waits for a person.",
  "site-differs": "A server runs with other settings than the cluster file or a pin says.",
  "store-filling": "The store of NATS is nearly full.",
  "trial-failed": "A node has failed as a canary or in its soak. No change reaches another node.",
  "ups-battery-short": "The battery's runtime does not cover the stop and the reserve.",
  "ups-degraded": "The UPS is on mains with `BYPASS`, `RB`, `OB`, or `DISCHRG` below 100%.",
  "ups-hindered": "Muster cannot log in or reach NATS, a cluster is invalid, or a restore has disarmed the UPS.",
  "ups-not-started": "A cluster is still down after a power cut.",
  "ups-not-stopped": "A node was not seen stopped in a power cut.",
  "ups-on-battery": "The UPS is on battery, or in forced shutdown.",
  "ups-start-blocked": "The UPS is on mains, but a start would wait for the charge, `OFF` or `LB`.",
  "ups-unreachable": "The UPS has given no reading for 15 s.",
  "version-differs": "An agent's version of Muster is too far from the controller's.",
  "versions-mixed": "A change has left the nodes in different versions of the product.",
};

const tabulate = (head: string, meanings: Readonly<Record<string, string>>): string =>
  formatTable(
    [head, "meaning"],
    Object.keys(meanings)
      .sort()
      .map((name) => [formatCode(name), meanings[name] ?? ""]),
  );

export function writeRulesReference(): string {
  return joinParagraphs(
    "# Rules, pauses and alarms: reference",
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
      tabulate("reason", { ...RUN_PAUSES, ...ORDER_PAUSES }),
    ),
    formatSection(
      "Alarms",
      "`muster status` lists them, each with its next command. The names are the `reason` in its JSON, in metrics and in notifications.",
      tabulate("alarm", ALARMS),
    ),
  );
}
