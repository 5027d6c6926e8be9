/**
 * Checks at the end: harm, debts, the result of the run, and that the journal's hashes hold, whatever was lost and restored.
 */
import { verifyJournal } from "../../../controller/journal/audit/verify-journal.ts";
import { parseSubject } from "../../../controller/journal/journal-entry.ts";
import { JOURNAL_STREAM } from "../../../controller/journal/streams.ts";
import type { RunEvent } from "../../../controller/run/model/run-events.ts";
import { ALL_JOURNAL } from "../../../shared/subjects.ts";
import type { Storm } from "../blows.ts";
import type { LogBook } from "./log-book.ts";
import { findSubject } from "./relied.ts";

export function judgeEnd({ stage, operator, rough }: Storm): void {
  const { witness, world, model } = stage;
  // If a person leaves out a node or overrides a requirement, the consequences do not count as Muster's.
  const waived = [...operator.accepted].some((rule) => rule !== "roles-changed" && !rule.includes("="));
  const theirs = (harm: string, node: string) => {
    if (operator.skipped.size > 0) return true;
    if (harm === "writes-lost") return operator.acceptedLoss;
    return (
      waived ||
      (harm === "stale-copy-leads" && operator.acceptedLoss) ||
      (harm === "repeated" && operator.retried.has(node))
    );
  };
  for (const { harm, node, message, atMs } of world.harms)
    if (!theirs(harm, node)) witness.fault(`harm: ${harm}: ${message} (at ${Math.round(atMs)})`);
  judgeChain(stage);
  const { run } = operator;
  if (run?.life.is !== "ended" || witness.faults.length > 0) return;
  if (!rough && run.life.how !== "done" && !operator.aborted)
    witness.fault(`calm: nothing was wrong, and it ended ${run.life.how}: ${run.life.verdict}`);
  const debts = new Set([...(witness.logs.newest()?.debts ?? [])]);
  const known = new Set(stage.leader?.office?.facts(stage.scene.cluster).debts.map((debt) => debt.node));
  for (const node of world.switchedOff?.() ?? []) {
    const byMuster = witness.starts.some(({ id }) => {
      const [ofRun = "", , , action = ""] = id.split("/");
      const owes = findSubject(id) === node && model.definition.actions[action]?.owes !== undefined;
      return owes && !isLeftToPerson(witness.logs, ofRun);
    });
    if (byMuster && !debts.has(node)) witness.fault(`debt: ${node} was switched off and nobody owes it`);
    if (byMuster && !known.has(node))
      witness.fault(`debt: ${node} was switched off and the controller knows of no debt`);
  }
}

/** The limit in architecture.md: the debts of a run that had ended when NATS lost it are unknown, and the next plan says so. */
function isLeftToPerson(logs: LogBook, run: string): boolean {
  const warns = (event: RunEvent): boolean =>
    event.type === "run-created" && event.plan.warnings.some((text) => text.includes(`run ${run}, which is missing`));
  const lost = logs.of(run);
  const hadEnded = lost.listEvents().some(({ type }) => type === "run-ended");
  return lost.lacksEvents && hadEnded && logs.all().some((log) => log.listEvents().some(warns));
}

export function judgeChain({ nats, witness, leader }: Storm["stage"]): void {
  const unrestored = leader?.findUnrestored();
  if (unrestored) witness.fault(`journal: the leader has ${unrestored} on its disk, and the stream lacks it`);
  const stored = nats.all(JOURNAL_STREAM, ALL_JOURNAL).flatMap(({ subject, bytes }) => {
    const place = parseSubject(subject);
    return place ? [{ ...place, body: Buffer.from(bytes).toString() }] : [];
  });
  const { findings, notChained } = verifyJournal(stored);
  // What the leader never had cannot be restored, and the audit is right to report it.
  const damaged = witness.logs.all().flatMap(({ name, lacksEvents }) => (lacksEvents ? [name] : []));
  for (const { log, n, says, mayBeLoss } of findings)
    if (!mayBeLoss && !damaged.includes(log)) witness.fault(`audit: ${log} event ${n}: ${says}`);
    else witness.excuse("audit-gap", { node: "the journal", run: log, cause: says });
  for (const { log } of notChained) witness.fault(`audit: ${log} is not chained`);
}
