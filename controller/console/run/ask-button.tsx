/** A button that asks something of a run. */

import { formatSteering } from "../../../shared/advice/format-request.ts";
import { go } from "../app/router.ts";
import { encoded, lookUp, send } from "../live/api.ts";
import { mayActOn } from "../live/session.ts";
import type { FollowUp } from "../messages.ts";
import { type ButtonLook, ConfirmButton } from "../parts/confirm-button.tsx";
import { linkPlan } from "../plan/plan-options.ts";

export interface AskTarget {
  /** The id of a run or job. */
  readonly run: string;
  readonly clusters: readonly string[];
}

/** Asks something of an open run, as the command line does. */
export const isJobId = (id: string): boolean => /^order\.\d+$/.test(id);

interface Ask extends AskTarget {
  readonly does: "pause" | "resume" | "abort" | "undo" | "retry" | "skip" | "host-dead" | "hard-off";
  readonly accept?: readonly string[];
  readonly node?: string;
  readonly host?: string;
}

function askRun({ does, run, accept, node, host }: Ask, reason: string): Promise<unknown> {
  if (does === "host-dead") return send("change", `/v1/hosts/${encoded(host ?? "")}/dead`, { reason });
  if (does === "undo") return planUndo(run);
  if (isJobId(run)) return send("change", `/v1/orders/${run}/${does}`, { reason, cluster: node });
  const path = `/v1/runs/${encoded(run)}/${does}`;
  if (does === "resume") return send("change", path, { accept: accept ?? [] });
  if (does === "retry") return send("change", path, { node });
  if (does === "skip") return send("change", path, { node, reason });
  return send("change", path, { reason });
}

/** Shows the plan of its undo. The run is aborted only when that plan is started. */
async function planUndo(id: string): Promise<void> {
  const { verb, clusters, options } = await lookUp<FollowUp>(`/v1/runs/${encoded(id)}/undo`);
  go(linkPlan(verb, clusters, options ?? {}));
}

/** Without a reason the controller refuses these. */
const needsReason = (does: Ask["does"]): boolean => ["skip", "host-dead", "hard-off"].includes(does);
const takesReason = (does: Ask["does"]): boolean => needsReason(does) || does === "pause" || does === "abort";

export function AskButton({ ask, ...look }: ButtonLook & { readonly ask: Ask }) {
  const { does } = ask;
  return (
    <ConfirmButton
      {...look}
      act={(reason) => askRun(ask, reason)}
      reason={needsReason(does) ? "needed" : takesReason(does) ? "optional" : "none"}
      does={DOES[does]}
      allowed={mayActOn(ask.clusters)}
    />
  );
}

const DOES: Readonly<Record<Ask["does"], string>> = {
  pause: "Pause",
  resume: "Resume",
  abort: "Abort",
  undo: "Show the plan of the undo",
  retry: "Run it again",
  skip: "Continue without it",
  "host-dead": "Declare the host dead",
  "hard-off": "Cut the power",
};

export function Controls({ target }: { readonly target: AskTarget }) {
  const follows = isJobId(target.run) ? FOR_JOB : FOR_RUN;
  return (
    <div class="actions">
      <AskButton
        ask={{ ...target, does: "pause" }}
        command={formatSteering({ do: "pause", target: target.run })}
        follows={follows.pause}
        keyName="p"
      >
        Pause
      </AskButton>
      <AskButton
        ask={{ ...target, does: "abort" }}
        command={formatSteering({ do: "abort", target: target.run })}
        follows={follows.abort}
      >
        Abort
      </AskButton>
    </div>
  );
}

const FOR_RUN = {
  pause: "Running commands finish, and Muster starts nothing new until somebody resumes the run.",
  abort: "Running commands finish, and the run ends. Nothing is undone, so stopped nodes stay stopped.",
};
const FOR_JOB = {
  pause: "Running steps continue, and no further step begins until somebody resumes the job.",
  abort:
    "Running steps continue, and no further step begins. Stopped nodes stay stopped, and drained hosts stay drained.",
};
