/**
 * Checks at the end: harm, debts, the result of the run, and that the journal's hashes hold, whatever was lost and restored.
 */
import { verifyJournal } from "../../../controller/journal/audit/verify-journal.ts";
import { parseSubject } from "../../../controller/journal/journal-entry.ts";
import { JOURNAL_STREAM } from "../../../controller/journal/streams.ts";
import type { RunEvent } from "../../../controller/run/model/run-events.ts";
import { ALL_JOURNAL } from "../../../shared/subjects.ts";
import type { Storm } from "../blows.ts";
import type { Harm } from "../products/model.ts";
import type { LogBook } from "./log-book.ts";
import { findSubject } from "./relied.ts";
import type { Witness } from "./witness.ts";

export function judgeEnd({ stage, operator, rough }: Storm): void {
  const { witness, world, model } = stage;
  for (const harm of world.harms) judgeHarm(witness, harm, operator.acceptedLoss);
  judgeChain(stage);
  const { run } = operator;
  if (run?.life.is !== "ended" || witness.faults.length > 0) return;
  if (!rough && run.life.how !== "done" && !operator.aborted)
    witness.fault(`calm: nothing was wrong, and it ended ${run.life.how}: ${run.life.verdict}`);
  const debts = new Set([...(witness.logs.newest()?.debts ?? [])]);
  const known = new Set(stage.leader?.office?.facts(stage.scene.cluster).debts.map((debt) => debt.node));
  for (const node of world.switchedOff?.() ?? []) {
    if (debts.has(node) && known.has(node)) continue;
    for (const { id } of witness.starts) {
      const [ofRun = "", , , action = ""] = id.split("/");
      if (findSubject(id) !== node || model.definition.actions[action]?.owes === undefined) continue;
      const cause = `${node} was switched off and ${debts.has(node) ? "the controller knows of no debt" : "nobody owes it"}`;
      if (isLeftToPerson(witness.logs, ofRun)) witness.excuse("debt-of-lost-run", { node, run: ofRun, cause });
      else witness.fault(`debt: ${cause}`);
    }
  }
}

/** An override that Muster itself advised is no excuse for lost writes: the person must have accepted the loss. */
function judgeHarm(witness: Witness, harm: Harm, acceptedLoss: boolean): void {
  const { node, message, atMs } = harm;
  const isLoss = harm.harm === "writes-lost" || harm.harm === "stale-copy-leads";
  if (!isLoss && witness.waivers.excuse(witness, harm)) return;
  const run = witness.logs.all().findLast(({ createdMs }) => createdMs <= atMs);
  if (isLoss && acceptedLoss && run?.listEvents().some(overridesRule))
    witness.excuse("person-accepted-loss", { node, run: run.name, cause: message });
  else witness.fault(`harm: ${harm.harm}: ${message} (at ${Math.round(atMs)})`);
}

const overridesRule = (event: RunEvent): boolean =>
  (event.type === "resumed" && event.accept.length > 0) ||
  (event.type === "run-created" && (event.options?.overrides.length ?? 0) > 0);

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
