/** All nodes of one phase, to find one among many. */

import { useSignal } from "@preact/signals";
import { to } from "../app/router.ts";
import { useRead } from "../app/use-read.ts";
import { encoded } from "../live/api.ts";
import { useRun } from "../live/run-stream.ts";
import type { Run, RunStep } from "../messages.ts";
import { Ago, Loading, PageFoot, ProblemNote, Title, Up } from "../parts/page-parts.tsx";
import { State } from "../parts/state.tsx";
import { type Column, Table } from "../parts/table.tsx";
import { GateLine, StepEvidence } from "../run/phase-list.tsx";
import { findStepState } from "../run/step-state.ts";

/** The whole run is large: it is read again only so often, while the run's own stream keeps the page honest. */
const AGAIN_MS = 5_000;
const FIRST_NODES = 100;

export function PhasePage({ run, index }: { readonly run: string; readonly index: number }) {
  const live = useRun(run).run;
  const path = `/v1/runs/${encoded(run)}`;
  const { value, problem } = useRead<Run>(path, live && live.endedMs > 0 ? 0 : AGAIN_MS);
  const filter = useSignal("");
  if (problem && !value) return <ProblemNote problem={problem} />;
  if (!value) return <Loading what={`phase ${index} of ${run}`} />;
  const phase = value.phases[index];
  const steps = (phase?.steps ?? []).filter((step) =>
    `${step.node} ${findStepState(step, value.state)} ${step.says}`.toLowerCase().includes(filter.value.toLowerCase()),
  );
  const columns: Column<RunStep>[] = [
    {
      heading: "Node",
      cell: ({ node }) => (
        <a data-row href={to("runs", run, index, node)}>
          {node}
        </a>
      ),
    },
    { heading: "State", class: "corner", cell: (step) => <State is={findStepState(step, value.state)} /> },
    {
      heading: "Evidence",
      cell: (step) => <StepEvidence step={step} />,
    },
    { heading: "Checked", class: "end", cell: ({ lookAgeMs }) => lookAgeMs >= 0 && <Ago ms={lookAgeMs} /> },
  ];
  return (
    <>
      <Up href={to("runs", run)}>{run}</Up>
      <Title tab={`${phase?.name ?? "Phase"} · ${run}`}>{phase ? phase.name : `${run} has no phase ${index}`}</Title>
      {problem && <ProblemNote problem={problem} />}
      {phase && <GateLine gate={phase.gate} within={phase.within} />}
      {phase && phase.steps.length > 1 && (
        <label class="field">
          Find a node
          <input
            type="search"
            value={filter.value}
            onInput={(event) => {
              filter.value = event.currentTarget.value;
            }}
          />
        </label>
      )}
      <p class="dim" role="status">
        {steps.length} of {phase?.steps.length ?? 0} nodes
      </p>
      <Table of="nodes" columns={columns} rows={steps} keyOf={({ node }) => node} first={FIRST_NODES} />
      <PageFoot command={`muster why ${run}`} path={path} />
    </>
  );
}
