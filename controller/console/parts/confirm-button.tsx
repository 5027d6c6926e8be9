/** A button that changes something. It says first what will happen, and which command does the same. */

import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";
import { quoteForShell } from "../../../shared/text.ts";
import { announce } from "../app/announce.ts";
import { RehearsalNote } from "../app/rehearsal.tsx";
import { useChange } from "../live/use-change.ts";
import { Command, ProblemNote } from "./page-parts.tsx";
import { sentence } from "./sentence.ts";

export interface ButtonLook {
  readonly command: string;
  /** What happens then. */
  readonly follows: string;
  readonly kind?: "main" | "plain";
  /** Presses it from the keyboard. */
  readonly keyName?: string;
  readonly children: ComponentChildren;
}

interface ConfirmButtonProps extends ButtonLook {
  readonly act: (reason: string) => Promise<unknown>;
  readonly reason: "none" | "optional" | "needed";
  /** On the button that confirms. */
  readonly does: string;
  readonly allowed: boolean;
}

/** The reasons that were typed and not sent, by command. A run that pauses replaces its buttons, and closes their dialogs. */
const typedReasons = new Map<string, string>();

export function ConfirmButton({ act, reason: takes, does, allowed, ...look }: ConfirmButtonProps) {
  const { command, follows, kind = "plain", keyName, children } = look;
  const dialog = useRef<HTMLDialogElement>(null);
  const bare = omitReason(command);
  const reason = useSignal(typedReasons.get(bare) ?? "");
  const { isBusy, problem, submit } = useChange(bare);
  const confirm = (event: SubmitEvent): Promise<unknown> =>
    submit(event, async () => {
      await act(reason.value);
      typedReasons.delete(bare);
      announce(`The controller has accepted: ${does}`);
      dialog.current?.close();
    });
  // A second click could run a command twice, so the person first has to return to the page.
  const mayHaveActed = problem.value?.mayHaveActed;
  return (
    <>
      <button
        type="button"
        class={kind}
        data-key={keyName}
        disabled={!allowed}
        title={allowed ? command : "Your role does not allow this"}
        onClick={() => {
          problem.value = null;
          dialog.current?.showModal();
        }}
      >
        {children}
        <code>{command}</code>
      </button>
      <dialog ref={dialog} aria-label={command}>
        <form onSubmit={confirm}>
          <h2>{children}?</h2>
          {follows !== "" && <p>{sentence(follows)}</p>}
          {takes !== "none" && (
            <label class="field">
              Reason{takes === "needed" ? "" : " (for the log)"}
              <input
                value={reason.value}
                required={takes === "needed"}
                maxLength={500}
                onInput={(event) => {
                  reason.value = event.currentTarget.value;
                  typedReasons.set(bare, reason.value);
                }}
              />
            </label>
          )}
          <RehearsalNote />
          {problem.value && <ProblemNote problem={problem.value} />}
          <div class="actions">
            <button type="submit" class="main" disabled={isBusy.value || mayHaveActed}>
              {isBusy.value ? "Waiting for the controller …" : does}
            </button>
            <button type="button" onClick={() => dialog.current?.close()}>
              Back
            </button>
          </div>
          <Command text={takes === "none" ? command : withReason(command, reason.value)} />
        </form>
      </dialog>
    </>
  );
}

/** Commands end with `--reason "..."` where a reason is needed. */
const omitReason = (command: string): string => command.split(' --reason "')[0] ?? "";

function withReason(command: string, reason: string): string {
  if (reason === "") return command;
  return `${omitReason(command)} --reason ${quoteForShell(reason)}`;
}
