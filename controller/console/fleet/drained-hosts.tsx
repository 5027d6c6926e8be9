/** Hosts that count as down until somebody returns them. */
import { to } from "../app/router.ts";
import type { DrainedHost, Status } from "../messages.ts";
import { Labelled } from "../parts/page-parts.tsx";
import { dateAndTime } from "../parts/sentence.ts";
import { State } from "../parts/state.tsx";
import { type Column, Table } from "../parts/table.tsx";
import { linkPlan } from "../plan/plan-options.ts";

/** Anybody may return what a patch has left, without being that job. */
const linkReturn = ({ host, job: jobId }: DrainedHost): string =>
  linkPlan("return", [], { hosts: [host], job: jobId === "patch" ? "" : jobId });

export function ReturnLink({ drain }: { readonly drain: DrainedHost }) {
  return (
    <a data-row class="button small" aria-label={`Return ${drain.host}`} href={linkReturn(drain)}>
      Return …
    </a>
  );
}

const COLUMNS: readonly Column<DrainedHost>[] = [
  { heading: "Host", cell: ({ host }) => host },
  { heading: "State", class: "corner", cell: ({ state }) => <State is={state} /> },
  { heading: "Counts as down in", cell: ({ clusters }) => clusters.join(", ") },
  { heading: "Since", cell: ({ sinceMs }) => dateAndTime(sinceMs) },
  { heading: "Job", cell: ({ order }) => order && <a href={to("runs", order)}>{order}</a> },
  { heading: "Actions", class: "buttons", cell: (drain) => <ReturnLink drain={drain} /> },
];

export function DrainedHosts({ drained }: Pick<Status, "drained">) {
  if (drained.length === 0) return null;
  return (
    <section aria-label="Drained hosts">
      <h2>Drained hosts</h2>
      <Table
        of="drained hosts"
        columns={COLUMNS}
        rows={drained}
        keyOf={({ host }) => host}
        detail={({ who, reason, job: jobId }) => (
          <Labelled facts={{ "Drained by": who, Reason: reason, "Job name": jobId }} />
        )}
      />
    </section>
  );
}
