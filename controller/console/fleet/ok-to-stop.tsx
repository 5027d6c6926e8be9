/** Asks whether hosts can go down together. The answer holds for that moment, so it shows its age. */
import { useMemo, useState } from "preact/hooks";
import { age } from "../../../shared/duration-text.ts";
import { useRead } from "../app/use-read.ts";
import { encoded } from "../live/api.ts";
import { nowMs } from "../live/clock.ts";
import type { OkToStopResponse } from "../messages.ts";
import { ProblemNote } from "../parts/problem.tsx";
import { sentence } from "../parts/sentence.ts";

interface OkToStopProps {
  readonly hosts: readonly string[];
}

export function OkToStop({ hosts }: OkToStopProps) {
  const [asked, setAsked] = useState(0);
  return (
    <div class="answer ok-to-stop">
      <div role="status">{asked > 0 && <Verdict key={asked} hosts={hosts} />}</div>
      <button type="button" class="main" onClick={() => setAsked(asked + 1)}>
        OK to stop?<code>muster ok-to-stop {hosts.join(" ")}</code>
      </button>
    </div>
  );
}

function Verdict({ hosts }: OkToStopProps) {
  const { value, problem } = useRead<OkToStopResponse>(`/v1/ok-to-stop?hosts=${encoded(hosts.join(","))}`);
  const askedMs = useMemo(() => performance.now(), []);
  if (problem) return <ProblemNote problem={problem} />;
  if (!value) return <p class="note">Checking every node. Nothing is changed …</p>;
  const { ok, reasons, notes } = value;
  return (
    <div class={`note ${ok ? "good" : "bad"}`}>
      <strong>
        {ok ? "Yes" : "No"}: {hosts.join(", ")} {ok ? "can" : "cannot"} go down{hosts.length > 1 && " together"}.
      </strong>{" "}
      <span aria-live="off">Checked {age(Math.max(0, nowMs.value - askedMs))} ago.</span>
      {ok && " This reserves nothing; a drain does."}
      {reasons.map(({ cluster, rule, message, passesWhen }) => (
        <p key={`${cluster} ${rule} ${message}`}>
          <strong>{cluster}</strong> ({rule}): {sentence(message)} Passes when {passesWhen}.
        </p>
      ))}
      {notes.map((note) => (
        <p key={note}>{note}</p>
      ))}
    </div>
  );
}
