/** A patch under way: how far it is, and each host by stage. */
import { useState } from "preact/hooks";
import { took } from "../../../shared/duration-text.ts";
import { isStepFinished } from "../../../shared/job-progress.ts";
import { to } from "../app/router.ts";
import type { Order, OrderStep } from "../messages.ts";
import { SearchField, StepProgress } from "../parts/page-parts.tsx";
import { nameStep } from "../parts/sentence.ts";
import { State, toneOf } from "../parts/state.tsx";
import { type Column, FIRST_ROWS, Table } from "../parts/table.tsx";
import {
  evaluateHost,
  evaluateStage,
  findCurrentStep,
  groupByHost,
  listStages,
  type PatchRow,
  RESULTS,
  type Result,
  type Stage,
} from "./patch-rows.ts";

type HostRow = PatchRow<OrderStep> & { readonly result: Result };

export function PatchProgress({ job: { steps, state, endedMs, pause } }: { readonly job: Order }) {
  const [search, setSearch] = useState("");
  const blockingHost = pause?.choices.find(({ asks }) => asks === "skip")?.node;
  const rows = groupByHost(steps).map((row) => ({
    ...row,
    result: evaluateHost(row, endedMs > 0, row.host === blockingHost),
  }));
  const isLarge = rows.length > FIRST_ROWS;
  const found = rows.filter(({ host, result, steps: own }) =>
    [host, result, ...own.map(({ cluster }) => cluster)].join(" ").toLowerCase().includes(search.toLowerCase()),
  );
  // A few hosts keep their places. Of many, those that matter now come first.
  if (isLarge) found.sort((a, b) => RESULTS.indexOf(a.result) - RESULTS.indexOf(b.result));
  const columns: Column<HostRow>[] = [
    { heading: "Host", cell: (row) => <HostName row={row} /> },
    ...listStages(steps).map(({ stage, heading }) => ({
      heading,
      cell: (row: HostRow) => <StageCell row={row} stage={stage} />,
    })),
  ];
  return (
    <section aria-label="Progress">
      <h2>Progress</h2>
      <StepProgress finished={steps.filter(isStepFinished).length} all={steps.length} state={state} />
      <ResultCounts rows={rows} />
      {isLarge && (
        <>
          <div class="dots map" aria-hidden="true">
            {rows.map(({ host, result }) => (
              <i key={host} class={toneOf(result)} title={`${host}: ${result}`} />
            ))}
          </div>
          <SearchField label="Find hosts by name, cluster or state" value={search} change={setSearch} />
        </>
      )}
      <Table of="hosts" class="stages" columns={columns} rows={found} keyOf={({ host }) => host} detail={explainRow} />
      {found.length === 0 && <p>No host matches.</p>}
    </section>
  );
}

function ResultCounts({ rows }: { readonly rows: readonly HostRow[] }) {
  const byResult = Map.groupBy(rows, ({ result }) => result);
  return (
    <ul class="counts" aria-label="Hosts by state">
      {RESULTS.filter((result) => byResult.has(result)).map((result) => (
        <li key={result}>
          <State is={result} />: {byResult.get(result)?.length}
        </li>
      ))}
    </ul>
  );
}

function HostName({ row: { host, result } }: { readonly row: HostRow }) {
  return (
    <>
      <span>{host}</span> <State is={result} />
    </>
  );
}

/** A drain, return, stop or start leads to its run. */
function StageCell({ row, stage }: { readonly row: HostRow; readonly stage: Stage }) {
  const evaluated = evaluateStage(row, stage);
  if (!evaluated) return null;
  const { state, step } = evaluated;
  const content = (
    <>
      <State is={state} /> {step.elapsedMs >= 0 && <span class="dim">{took(step.elapsedMs)}</span>}
    </>
  );
  return step.run === "" ? (
    <span class={`stage ${toneOf(state)}`}>{content}</span>
  ) : (
    <a data-row class={`stage ${toneOf(state)}`} href={to("runs", step.run)} title={`${nameStep(step)}: ${step.run}`}>
      {content}
    </a>
  );
}

/** That a host waits for the one before it goes without saying, and the top of the page explains a paused step. */
function explainRow(row: HostRow): string {
  const step = findCurrentStep(row);
  return step?.sentence && step.state !== "paused" && row.result !== "waiting"
    ? `${nameStep(step)}: ${step.sentence}`
    : "";
}
