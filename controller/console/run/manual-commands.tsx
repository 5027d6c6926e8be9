/** What a manual run asks of the person: the commands to run now, and the gates that they may overrule. */
import type { JSX } from "preact";
import { capitalize } from "../../../shared/text.ts";
import type { Choice, Run } from "../messages.ts";
import { Command } from "../parts/page-parts.tsx";
import { sentence } from "../parts/sentence.ts";
import { AskButton, type AskTarget } from "./ask-button.tsx";
import { RiskMark } from "./risk-mark.tsx";

export function ManualCommands({ run, target }: { readonly run: Run; readonly target: AskTarget }): JSX.Element | null {
  if (run.commands.length + run.choices.length === 0) return null;
  return (
    <section aria-label="Your turn" aria-live="polite">
      <ul class="choices">
        {run.commands.map(({ id, host, user, line, repeated, needsConfirmation, confirmation, mayFail }) => (
          <li key={id}>
            {repeated && (
              <p class="note warn">This command was shown before. If you have already run it, do not run it again.</p>
            )}
            <p>
              Run on <strong>{host}</strong> (it runs as {user}):
            </p>
            <Command text={line} />
            <p class="follows">
              {needsConfirmation
                ? `Muster may be unable to see the result. Once the command has ${mayFail ? "ended, even with an error" : "succeeded"}, confirm it.`
                : "Muster continues when it sees the result. Confirm the command only if the run does not continue."}
            </p>
            {confirmation && <WordButton choice={confirmation} target={target} />}
          </li>
        ))}
      </ul>
      {run.choices.map((choice) => (
        <div key={choice.command} class="actions">
          <WordButton choice={choice} target={target} />
          <RiskMark choice={choice} />
          <span class="dim">{sentence(choice.follows)}</span>
        </div>
      ))}
    </section>
  );
}

function WordButton({ choice, target }: { readonly choice: Choice; readonly target: AskTarget }): JSX.Element {
  const { does, command, follows, accept } = choice;
  return (
    <AskButton ask={{ ...target, does: "resume", accept }} command={command} follows={follows}>
      {capitalize(does)}
    </AskButton>
  );
}
