/** What waits for a second person, and what became of the last requests. */

import { to } from "../app/router.ts";
import { useRead } from "../app/use-read.ts";
import { useStatus } from "../live/status.ts";
import type { Approval, Approvals } from "../messages.ts";
import { Loading, PageFoot, ProblemNote, Title, Up } from "../parts/page-parts.tsx";
import { dateAndTime, nameApproval } from "../parts/sentence.ts";
import { State } from "../parts/state.tsx";
import { type Column, Table } from "../parts/table.tsx";

const PATH = "/v1/approvals";
const AGAIN_MS = 5_000;

const COLUMNS: readonly Column<Approval>[] = [
  {
    heading: "Request",
    cell: (approval) => (
      <a data-row href={to("approvals", approval.id)}>
        {nameApproval(approval)} <span class="dim">{approval.id}</span>
      </a>
    ),
  },
  { heading: "State", class: "corner", cell: ({ state }) => <State is={state} /> },
  { heading: "User", cell: ({ who }) => who },
  { heading: "Reason", cell: ({ reason, ticket }) => [reason, ticket].filter(Boolean).join(" · ") },
  { heading: "Asked", class: "end", cell: ({ askedMs }) => dateAndTime(askedMs) },
];

export function ApprovalsPage() {
  useStatus();
  const { value, problem } = useRead<Approvals>(PATH, AGAIN_MS);
  return (
    <>
      <Up href="/">Clusters</Up>
      <Title tab="Approvals">Approvals</Title>
      {problem && <ProblemNote problem={problem} />}
      {!value && !problem && <Loading what="the approvals" />}
      {value?.approvals.length === 0 && <p class="dim">No request is waiting for approval.</p>}
      {value && value.approvals.length > 0 && (
        <Table
          of="requests"
          columns={COLUMNS}
          rows={value.approvals}
          keyOf={({ id, askedMs }) => `${id} ${askedMs}`}
          detail={({ sentence }) => sentence}
        />
      )}
      <PageFoot command="muster approvals" path={PATH} />
    </>
  );
}
