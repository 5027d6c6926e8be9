/** One node in a run: what was seen and how old that is, its commands, and the last lines of their output. */

import { to } from "../app/router.ts";
import { useRead } from "../app/use-read.ts";
import { encoded } from "../live/api.ts";
import { useRun } from "../live/run-stream.ts";
import type { RunNode } from "../messages.ts";
import { Age, Loading, PageFoot, ProblemNote, Title, Up } from "../parts/page-parts.tsx";
import { State } from "../parts/state.tsx";
import { GateLine, StepEvidence } from "../run/phase-list.tsx";
import { LogRow } from "../run/run-log.tsx";
import { findStepState } from "../run/step-state.ts";

const AGAIN_MS = 1_000;

export function NodePage({ run, node }: { readonly run: string; readonly node: string }) {
  const live = useRun(run).run;
  const path = `/v1/runs/${encoded(run)}/nodes/${encoded(node)}`;
  const { value, problem } = useRead<RunNode>(path, live && live.endedMs > 0 ? 0 : AGAIN_MS);
  if (problem && !value) return <ProblemNote problem={problem} />;
  if (!value) return <Loading what={node} />;
  const { host, roles, phases, entries, cluster } = value;
  return (
    <>
      <Up href={to("runs", run)}>{run}</Up>
      <Title tab={`${node} · ${run}`}>{node}</Title>
      <p class="about">{[roles.join(" + "), host === node ? "" : `on ${host}`, cluster].filter(Boolean).join(" · ")}</p>
      {problem && <ProblemNote problem={problem} />}
      <h2>In each phase</h2>
      <ol class="node-phases">
        {phases.map(({ index, name, part, gate, within, state, steps: [step] }) => (
          <li key={index}>
            <h3>
              {index} {name} <span class="dim">{part}</span>
            </h3>
            {step && (
              <div>
                <State is={findStepState(step, live?.state ?? "")} /> <StepEvidence step={step} />
                {step.lookAgeMs >= 0 && (
                  <span class="dim">
                    checked <Age ms={step.lookAgeMs} /> ago
                  </span>
                )}
              </div>
            )}
            {state === "begun" && live?.endedMs === 0 && <GateLine gate={gate} within={within} />}
          </li>
        ))}
      </ol>
      <h2>Log of this node</h2>
      {entries.length === 0 && <p class="dim">There are no entries yet.</p>}
      <div class="log">
        <ol>
          {entries.toReversed().map((entry) => (
            <LogRow key={`${entry.n} ${entry.type}`} entry={entry} />
          ))}
        </ol>
      </div>
      <PageFoot command={`muster log ${run}`} path={path} />
    </>
  );
}
