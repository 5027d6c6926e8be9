/** A button that asks something of a run. */
import { mayAct } from "../live/session.ts";
import { type ButtonLook, ConfirmButton } from "../parts/confirm-button.tsx";
import { type Ask, askRun, needsReason, takesReason } from "./ask.ts";

export function AskButton({ ask, ...look }: ButtonLook & { readonly ask: Ask }) {
  const { does } = ask;
  return (
    <ConfirmButton
      {...look}
      act={(reason) => askRun(ask, reason)}
      reason={needsReason(does) ? "needed" : takesReason(does) ? "optional" : "none"}
      does={DOES[does]}
      allowed={mayAct.value}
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
};
