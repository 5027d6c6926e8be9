/**
 * The tree of all commands, in groups, by subject in `commands/`. `act` runs the chosen command.
 * A command must never call an agent: only the controller does.
 */

import type { Command } from "commander";
import { BUILD } from "../../shared/version.ts";
import { addApprovals, addApprove, addDecline } from "./commands/approvals.ts";
import { addAudit } from "./commands/audit.ts";
import { addBackup } from "./commands/backup.ts";
import { addCapture } from "./commands/capture.ts";
import { addChange, addQuiesce } from "./commands/change.ts";
import { addCheck } from "./commands/check.ts";
import { addApply, addCluster, addClusters } from "./commands/cluster.ts";
import { addCompletion } from "./commands/completion.ts";
import { addConsole } from "./commands/console.ts";
import { addDiscover } from "./commands/discover.ts";
import { addDocs } from "./commands/docs.ts";
import { addDoctor } from "./commands/doctor.ts";
import { addEvents } from "./commands/events.ts";
import { addExplain, addWatch } from "./commands/explain.ts";
import { addHost } from "./commands/host.ts";
import { addHosts } from "./commands/hosts.ts";
import { addLog } from "./commands/log.ts";
import { addLogin } from "./commands/login.ts";
import { addController, addMembers } from "./commands/members.ts";
import { addMute } from "./commands/mute.ts";
import { addNodes, addWait } from "./commands/nodes.ts";
import { addOkToStop } from "./commands/ok-to-stop.ts";
import { addParse } from "./commands/parse.ts";
import { addPlan } from "./commands/plan.ts";
import { addProduct, addProducts } from "./commands/product.ts";
import { addRehearse } from "./commands/rehearse.ts";
import { addRuns } from "./commands/runs.ts";
import { addStatus } from "./commands/status.ts";
import { addAbort, addPause, addResume, addRetry, addSkip } from "./commands/steer-run.ts";
import { addTaskList } from "./commands/tasks.ts";
import { addToken } from "./commands/token.ts";
import { addTrace } from "./commands/trace.ts";
import { addUps } from "./commands/ups.ts";
import { addUser } from "./commands/user.ts";
import { addVersion } from "./commands/version.ts";
import { addWindows } from "./commands/windows.ts";
import { MusterCommand, type RunCommand, type RunCommandLine } from "./context/cli-context.ts";
import { groupFlags, helpStyle } from "./context/help.ts";
import { addGlobalOptions } from "./context/settings.ts";

type Add = (program: MusterCommand, runCommandLine: RunCommandLine) => void;

const changes: readonly Add[] = (["stop", "start", "restart", "roll", "patch"] as const).map(
  (verb) => (program) => addChange(program, verb),
);

/** In the order in which a new user needs them. */
const GROUPS: readonly (readonly [heading: string, commands: readonly Add[]])[] = [
  ["Daily work:", [addStatus, addPlan, ...changes, addExplain, addResume, addAbort, addLog, addDocs]],
  [
    "More about the state:",
    [addEvents, addMute, addNodes, addHosts, addRuns, addTaskList, addWait, addWindows, addUps, addDoctor],
  ],
  ["Follow and control a job:", [addWatch, addConsole, addTrace, addPause, addRetry, addSkip]],
  ["Practise, and single nodes or hosts:", [addRehearse, addOkToStop, addQuiesce, addHost]],
  ["Approvals:", [addApprovals, addApprove, addDecline]],
  ["Clusters and their files:", [addCheck, addApply, addDiscover, addClusters, addCluster, addProducts, addProduct]],
  ["Users and access:", [addUser, addLogin, addController, addMembers, addToken]],
  ["Maintenance and tools:", [addBackup, addAudit, addCapture, addParse, addCompletion, addVersion]],
];

export function createProgram(act: RunCommand, runCommandLine: RunCommandLine): Command {
  const program = new MusterCommand("muster", act);
  addGlobalOptions(program)
    .description("Brings clustered databases down and up in the right order. Checks the nodes before every step.")
    .version(`muster ${BUILD}`, "-V, --version", "print the version")
    .exitOverride()
    // command-line.ts prints errors, with what to type instead.
    .configureOutput({ outputError: () => {} })
    .showSuggestionAfterError(false)
    .configureHelp(helpStyle);
  program.examples([
    ["muster status", "the fleet"],
    ["muster plan stop bi-prod", "what a stop would do; nothing is executed"],
    ["muster stop bi-prod", "shows the plan, asks, runs it"],
    ["muster why bi-prod", "what the run waits for"],
  ]);
  for (const [heading, commands] of GROUPS) {
    program.commandsGroup(heading);
    for (const add of commands) add(program, runCommandLine);
  }
  program.commands.forEach(groupFlags);
  program.helpCommand(true);
  return program;
}
