/** Checks at the end that the journal's hashes hold, whatever was lost and restored. */

import { verifyJournal } from "../../../controller/journal/audit/verify-journal.ts";
import { parseSubject } from "../../../controller/journal/journal-entry.ts";
import { JOURNAL_STREAM } from "../../../controller/journal/streams.ts";
import { ALL_JOURNAL } from "../../../shared/subjects.ts";
import type { Stage } from "../stage.ts";

export function judgeChain({ nats, witness, leader }: Stage): void {
  const unrestored = leader?.findUnrestored();
  if (unrestored && isSuperseded(unrestored, nats))
    witness.excuse("audit-gap", {
      node: "",
      run: null,
      cause: `${unrestored} was lost before another controller went on`,
    });
  else if (unrestored) witness.fault(`journal: the leader has ${unrestored} on its disk, and the stream lacks it`);
  const stored = nats.all(JOURNAL_STREAM, ALL_JOURNAL).flatMap(({ subject, bytes }) => {
    const place = parseSubject(subject);
    return place ? [{ ...place, body: Buffer.from(bytes).toString() }] : [];
  });
  const { findings, notChained } = verifyJournal(stored);
  // What the leader never had cannot be restored, and the audit is right to report it.
  const damaged = witness.logs.all().flatMap(({ name, lacksEvents }) => (lacksEvents ? [name] : []));
  damaged.push(...witness.listDamagedJobs(new Set(stored.map(({ body }) => body))));
  for (const { log, n, says, mayBeLoss } of findings)
    if (!mayBeLoss && !damaged.includes(log)) witness.fault(`audit: ${log} event ${n}: ${says}`);
    else witness.excuse("audit-gap", { node: "the journal", run: log, cause: says });
  for (const { log } of notChained) witness.fault(`audit: ${log} is not chained`);
}

/** A leader without a copy has begun the next run. Once a snapshot covers that, the lost run must not come back as an open one. */
function isSuperseded(unrestored: string, nats: Stage["nats"]): boolean {
  const [, series, number] = /^event 1 of (.+)\.(\d+)$/.exec(unrestored) ?? [];
  return Boolean(series && nats.last(JOURNAL_STREAM, `muster.journal.${series}.${Number(number) + 1}.1`));
}
