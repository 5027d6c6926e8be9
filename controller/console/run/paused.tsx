/** Why a run is paused, and what a person can choose, each with what follows from it. */

import { age } from "../../../shared/duration-text.ts";
import { capitalize, toSentence } from "../../../shared/text.ts";
import { nowMs } from "../live/clock.ts";
import type { Choice, Pause } from "../messages.ts";
import { Fold } from "../parts/fold.tsx";
import { ErrorQuote, Output, omitQuote } from "../parts/output.tsx";
import { Age, Command } from "../parts/page-parts.tsx";
import { sentence, timeOfDay } from "../parts/sentence.ts";
import { AskButton, type AskTarget } from "./ask-button.tsx";
import { isRisky, RiskMark } from "./risk-mark.tsx";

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
      {pause.margin !== "" && <p>{sentence(pause.margin)}</p>}
      {pause.error && <ErrorQuote error={pause.error} />}
      <p class="reason">{toSentence(omitQuote(pause.reason, pause.error), [])}</p>
      <p>{meanwhile}</p>
      {pause.goingOn.map(({ node, says }) => (
        <p key={node} class="note warn">
          Still in progress despite the pause: <strong>{node}</strong> {says}
        </p>
      ))}
      {[...Map.groupBy(pause.commands, ({ line }) => line)].map(([line, same]) => (
        <p key={line}>
          After your go-ahead, Muster runs this on <strong>{same.map(({ host }) => host).join(", ")}</strong>:{" "}
          <code>{line}</code>
        </p>
      ))}
      {pause.ongoingRisk && <p class="note warn">Whatever you choose, {pause.ongoingRisk}.</p>}
      {pause.roles && <RolesTable roles={pause.roles} />}
      <div class="choose">
        <h2>
          Choose what to do <span class="dim">or leave it paused while Muster keeps checking</span>
        </h2>
        <ol class="choices">
          {pause.choices.map((choice, i) => (
            <ChoiceRow key={choice.command} choice={choice} number={i + 1} target={target} />
          ))}
        </ol>
      </div>
      {pause.output.length > 0 && (
        <Fold title={`Last output of the command${pause.node === "" ? "" : ` on ${pause.outputOn || pause.node}`}`}>
          <Output lines={pause.output} />
        </Fold>
      )}
      {pause.excerpts.map(({ source, lines, node }) => (
        <Fold key={`${node} ${source}`} title={`Log on ${node || pause.node}: ${source}`}>
          <Output lines={lines} />
        </Fold>
      ))}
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
          kind={choice.recommended && !isRisky(choice) ? "main" : "plain"}
          keyName={String(number)}
        >
          {asks === "abort" ? "Abort" : capitalize(does)}
        </AskButton>
      ) : (
        <span class="does">{capitalize(does)}</span>
      )}
      {!isAsk(asks) && <Command text={command} />}
      <RiskMark choice={choice} />
      {follows !== "" && <p class="follows">{sentence(follows)}</p>}
    </li>
  );
}

const ASKS = ["resume", "abort", "undo", "retry", "skip", "host-dead", "hard-off"] as const;
const isAsk = (asks: string): asks is (typeof ASKS)[number] => (ASKS as readonly string[]).includes(asks);

/** Who has which role: as planned, and as it is seen now. */
function RolesTable({ roles }: { readonly roles: NonNullable<Pause["roles"]> }) {
  const { nodes, by, disputed, plannedMs, lookAgeMs, title } = roles;
  return (
    <div class="scroll">
      <table>
        <caption>
          {title} in the plan of {timeOfDay(plannedMs)} and now
          {lookAgeMs >= 0 && (
            <>
              {" "}
              (checked <Age ms={lookAgeMs} /> ago{by.length > 0 && `, according to ${by.join(" and ")}`})
            </>
          )}
          {disputed !== "" && `: ${disputed}`}
        </caption>
        <thead>
          <tr>
            <th scope="col">Node</th>
            <th scope="col">Planned</th>
            <th scope="col">Now</th>
          </tr>
        </thead>
        <tbody>
          {nodes.map(({ node, planned, now }) => (
            <tr key={node}>
              <th scope="row">{node}</th>
              <td>{planned}</td>
              <td class={planned === now ? "" : "changed"}>{now}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
