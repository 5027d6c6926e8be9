/** The top of a plan: how long it takes, what users will lose, and which agents answered. */
import { between, took } from "../../../shared/duration-text.ts";
import type { Plan } from "../messages.ts";
import { timeOfDay } from "../parts/times.ts";

export function PlanSummary({ plan }: { readonly plan: Plan }) {
  const { title, nodes, usual, warnings, rollCall, notes, bindings, madeMs } = plan;
  const hosts = new Set(nodes.map(({ host }) => host)).size;
  const usually = usual
    ? `usually ${between(usual.lowMs, usual.highMs)}, last time ${took(usual.lastMs)}`
    : "no time estimate yet: no similar run has finished";
  return (
    <>
      <p class="about">
        {title} · {nodes.length} nodes on {hosts} hosts · checked at {timeOfDay(madeMs)} · {usually}
      </p>
      {warnings.map((text) => (
        <p key={text} class="note warn">
          {text}
        </p>
      ))}
      <dl class="facts">
        <div>
          <dt>Roll call</dt>
          <dd>{rollCall.join(" · ")}</dd>
        </div>
        {bindings.map(({ name, title: called, node, detail, standing, by }) => (
          <div key={name}>
            <dt>{called || name}</dt>
            <dd>
              {[node || "?", detail, standing].filter(Boolean).join(" · ")}
              {by.length > 1 && ` (${by.join(" and ")} agree)`}
            </dd>
          </div>
        ))}
        {notes.length > 0 && (
          <div>
            <dt>Notes</dt>
            <dd>
              {notes.map((text) => (
                <div key={text}>{text}</div>
              ))}
            </dd>
          </div>
        )}
      </dl>
    </>
  );
}
