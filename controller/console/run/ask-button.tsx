/** A button that asks something of a run. */
import { mayActOn } from "../live/session.ts";
import { type ButtonLook, ConfirmButton } from "../parts/confirm-button.tsx";
import { type Ask, type AskTarget, askRun, isOrderId, needsReason, takesReason } from "./ask.ts";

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
  retry: "Run it again",
  skip: "Continue without it",
  "host-dead": "It is dead",
  "hard-off": "Cut the power",
};

export function Controls({ target }: { readonly target: AskTarget }) {
  const follows = isOrderId(target.run) ? FOR_ORDER : FOR_RUN;
  return (
    <div class="actions">
      <AskButton
        ask={{ ...target, does: "pause" }}
        command={`muster pause ${target.run}`}
        follows={follows.pause}
        keyName="p"
      >
        Pause
      </AskButton>
      <AskButton ask={{ ...target, does: "abort" }} command={`muster abort ${target.run}`} follows={follows.abort}>
        Abort
      </AskButton>
    </div>
  );
}

const FOR_RUN = {
  pause: "Running commands finish, and Muster starts nothing new until somebody resumes the run.",
  abort: "Running commands finish, the lock is released, and nothing is undone.",
};
const FOR_ORDER = {
  pause: "Open steps continue, and no further step begins until somebody resumes the order.",
  abort: "Open steps continue, and no further step begins. What is stopped or drained stays so.",
};
