/** Why a run is paused, and what a person can choose, each with what follows from it. */

import { age } from "../../../shared/duration-text.ts";
import { capitalize } from "../../../shared/text.ts";
import { nowMs } from "../live/clock.ts";
import type { Choice, Pause } from "../messages.ts";
import { Command } from "../parts/command.tsx";
import { sentence } from "../parts/sentence.ts";
import { timeOfDay } from "../parts/times.ts";
import type { AskTarget } from "./ask.ts";
import { AskButton } from "./ask-button.tsx";
import { RolesTable } from "./roles-table.tsx";

interface PausedProps {
  readonly target: AskTarget;
  readonly pause: Pause;
  /** What still runs. */
  readonly meanwhile: string;
}

export function Paused({ target, pause, meanwhile }: PausedProps) {
  // Read for its change each second; the pause itself is told by the wall clock.
  void nowMs.value;
  return (
    <section class="paused" aria-label="Paused">
      <p class="paused-title">
        Paused for {age(Math.max(0, Date.now() - pause.sinceMs))}, since {timeOfDay(pause.sinceMs)}
      </p>
      <p class="reason">{sentence(pause.reason)}</p>
      <p>{meanwhile}</p>
      {pause.goingOn.map(({ node, says }) => (
        <p key={node} class="note warn">
          Continues by itself, paused or not: <strong>{node}</strong> {says}
        </p>
      ))}
      {pause.roles && <RolesTable roles={pause.roles} />}
      {pause.output.length > 0 && (
        <>
          <h2>Last output of the command{pause.node === "" ? "" : ` on ${pause.node}`}</h2>
          {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keyboard. */}
          <pre tabIndex={0}>{pause.output.join("\n")}</pre>
        </>
      )}
      <h2>Choose</h2>
      <ol class="choices">
        {pause.choices.map((choice, i) => (
          <ChoiceRow key={choice.command} choice={choice} number={i + 1} target={target} />
        ))}
        <li>
          <span class="does">Leave it paused; checks continue</span>
        </li>
      </ol>
    </section>
  );
}

function ChoiceRow({
  choice,
  number,
  target,
}: {
  readonly choice: Choice;
  readonly number: number;
  readonly target: AskTarget;
}) {
  const { does, command, follows, asks, accept, node, host } = choice;
  return (
    <li>
      {isAsk(asks) ? (
        <AskButton
          ask={{ ...target, does: asks, accept, node, host }}
          command={command}
          follows={follows}
          kind={number === 1 && asks !== "hard-off" ? "main" : "plain"}
          keyName={String(number)}
        >
          {asks === "abort" ? "Abort" : capitalize(does)}
        </AskButton>
      ) : (
        <span class="does">{capitalize(does)}</span>
      )}
      {!isAsk(asks) && <Command text={command} />}
      {follows !== "" && <p class="follows">{sentence(follows)}</p>}
    </li>
  );
}

const ASKS = ["resume", "abort", "retry", "skip", "host-dead", "hard-off"] as const;
const isAsk = (asks: string): asks is (typeof ASKS)[number] => (ASKS as readonly string[]).includes(asks);
