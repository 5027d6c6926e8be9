/** One run: its sentence on top, what a person can do, then the phases. Only what needs attention is open. */

import { useEffect } from "preact/hooks";
import { about, between, took } from "../../../shared/duration-text.ts";
import { describeRunningCommands, nameCommandPlace } from "../../../shared/text.ts";
import { nameResult, nameVerdictState } from "../../../shared/wire/shown-states.ts";
import { announce } from "../app/announce.ts";
import { to } from "../app/router.ts";
import { useReadPart } from "../app/use-read.ts";
import { encoded } from "../live/api.ts";
import { useRun } from "../live/run-stream.ts";
import type { Run } from "../messages.ts";
import { Fold } from "../parts/fold.tsx";
import { mayHaveNextSteps, NEXT_STEPS_AGAIN_MS, NextSteps } from "../parts/next-steps.tsx";
import { ErrorQuote } from "../parts/output.tsx";
import { Labelled, Loading, PageFoot, ProblemNote, Title, Up } from "../parts/page-parts.tsx";
import { upper } from "../parts/sentence.ts";
import { State, toneOf } from "../parts/state.tsx";
import { ClusterPicture } from "../picture/cluster-picture.tsx";
import { RefusalList } from "../plan/refusals.tsx";
import { Controls } from "../run/ask-button.tsx";
import { ManualCommands } from "../run/manual-commands.tsx";
import { Paused } from "../run/paused.tsx";
import { PhaseList } from "../run/phase-list.tsx";
import { RunLog } from "../run/run-log.tsx";
import { RunTimeline } from "../run/timeline.tsx";
import { TurnGrid } from "../run/turn-grid.tsx";

export function RunPage({ id }: { readonly id: string }) {
  const { run, entries, problem, status } = useRun(id, { withStatus: true });
  const state = run?.state ?? "";
  const verdict = run?.verdict ?? "";
  useEffect(() => {
    if (state !== "") announce(`${id} is ${state}. ${verdict}`);
  }, [id, state, verdict]);
  // The stream ends with the run.
  const isLeftOver = run && run.endedMs > 0 && mayHaveNextSteps(run);
  const path = isLeftOver ? `/v1/runs/${encoded(run.id || id)}?steps=exceptions` : null;
  const later = useReadPart<Run>("the next steps", path, NEXT_STEPS_AGAIN_MS);
  if (problem) return <ProblemNote problem={problem} />;
  if (!run) return <Loading what={id} />;
  const target = { run: run.id, clusters: [run.cluster] };
  const meanwhile = describeRunningCommands(
    run.phases.flatMap(({ steps }) => steps),
    run.mode,
  );
  const pause = run.state === "paused" ? run.pause : null;
  const shown = run.id || id;
  // The picture says how many more nodes may fail, so a pause beside it does not.
  const hasPicture = status && run.phases.find(({ state }) => state !== "done")?.part !== "roll" && run.verb !== "roll";
  return (
    <div class="run">
      <Up href={to("clusters", run.cluster)}>{run.cluster}</Up>
      <div class="title-line">
        <Title tab={`${TAB[run.state] ?? ""}${run.verb} ${run.cluster}`}>
          <span class="verb">{run.verb}</span> {run.cluster}
        </Title>
        <State is={nameResult(run)} />
      </div>
      {!pause && <About run={run} />}
      {run.hindrances.map((text) => (
        <p key={text} class="note bad">
          {text}
        </p>
      ))}
      {!pause?.error && <FirstError run={run} />}
      {pause ? (
        <Paused target={target} meanwhile={meanwhile} pause={hasPicture ? { ...pause, margin: "" } : pause} />
      ) : (
        <Sentence run={run} />
      )}
      {pause && <About run={run} />}
      <ManualCommands run={run} target={target} />
      {run.refused.length > 0 && <RefusalList refused={run.refused} />}
      <NextSteps steps={(later ?? run).next} />
      {run.state === "running" && <Controls target={target} />}
      <TurnGrid run={run} />
      {hasPicture && <ClusterPicture status={status} />}
      {run.id !== "" && (
        <>
          <Fold title="Timeline">
            <RunTimeline id={run.id} isOpen={run.endedMs === 0} events={run.events} rowsAre="nodes" />
          </Fold>
          <Fold title="Log">
            <RunLog streamed={entries} id={run.id} />
          </Fold>
        </>
      )}
      {run.phases.length > 0 && <PhaseList run={run} />}
      <PageFoot command={`muster why ${shown}`} path={`/v1/runs/${encodeURIComponent(shown)}`} />
    </div>
  );
}

/** In the title of the browser's tab. */
const TAB: Readonly<Record<string, string>> = { running: "▶ ", paused: "❚❚ ", done: "✔ ", failed: "✖ ", aborted: "■ " };

function About({ run }: { readonly run: Run }) {
  const { id, title, who, reason, ticket, elapsedMs, endedMs, leftMs, state } = run;
  const time = endedMs > 0 ? `took ${took(elapsedMs)}` : `${took(elapsedMs)} so far`;
  const left = leftMs > 0 && state === "running" ? `about ${about(leftMs)} left` : "";
  const parts = [title, id, id === "" ? "" : time, left];
  return (
    <>
      <p class="about">{parts.filter(Boolean).join(" · ")}</p>
      <Labelled
        facts={{
          "Started by": who,
          Reason: reason,
          Ticket: ticket,
          "Aborted by": run.abortedBy,
          "Part of": run.order && <a href={to("runs", run.order)}>{run.order}</a>,
        }}
      />
    </>
  );
}

/** A failed command stays the first thing to read after its run was aborted. */
function FirstError({ run }: { readonly run: Run }) {
  const step = run.phases.find(({ state }) => state === "begun")?.steps.find(({ error }) => error);
  return step ? <ErrorQuote error={{ source: "command", place: nameCommandPlace(step), text: step.error }} /> : null;
}

function Sentence({ run }: { readonly run: Run }) {
  const { state, sentence, verdict, usual } = run;
  // The line below the title has the better estimate, if there is one.
  const showsUsual = usual && state === "running" && run.leftMs <= 0;
  const usually = showsUsual ? ` Earlier runs took ${between(usual.lowMs, usual.highMs)} in total.` : "";
  const tone =
    state === "done"
      ? toneOf(nameVerdictState(run))
      : state === "failed" || state === "aborted" || run.withdrawn.length > 0
        ? "bad"
        : "";
  const [headline, ...rows] = run.verdictRows;
  const facts = [...Map.groupBy(rows, ({ label }) => label)].map(([label, same]) => [
    label,
    same.map(({ text }) => text).join(". "),
  ]);
  return (
    <>
      <p class={`sentence-box ${tone}`}>
        {headline?.text || verdict || upper(sentence)}
        {usually}
      </p>
      <Labelled facts={Object.fromEntries(facts)} />
    </>
  );
}
