/**
 * The record of the nodes whose copies a bootstrap has not taken into account. The cluster gives the numbers of their last writes to new ones,
 * so the database itself would let them join with different rows. Pure.
 */

import { comparePositions } from "../../observations/furthest.ts";
import { issuesCommands } from "../../plan/phase-kinds.ts";
import type { Facts, MissedBootstrap } from "../../plan/plan-types.ts";
import { findRecordedNode, recordNode } from "../../plan/unfinished/rivalry.ts";
import { isOverridden } from "./is-overridden.ts";
import { listReturnedNodes } from "./returned-nodes.ts";
import type { Run } from "./run.ts";
import type { IssuedCommand, RunEvent } from "./run-events.ts";
import { skippedIn } from "./skipped-nodes.ts";

/** A command that has this mark bootstraps its cluster. */
const BOOTSTRAP_MARK = "founds";

/** If a person has overridden one of these rules of the binding, the plan's copy of the first node may not be the one on its disk. */
const DEFECTS: readonly string[] = ["unread", "empty", "outdated", "foreign"];

export function trackMissedBootstraps(facts: Facts, run: Run, event: RunEvent): Facts {
  switch (event.type) {
    case "run-created":
      return forget(facts, run, (name) => run.plan.nodes.some(({ node, isNow }) => node === name && isNow === "up"));
    case "command-issued":
      return recordBootstrap(facts, run, event);
    case "command-shown":
      return recordBootstrap(facts, run, event.command);
    case "run-ended":
      return event.how === "done" ? forget(facts, run, (name) => hasBroughtBack(run, name)) : facts;
    default:
      return facts;
  }
}

/** A node that misses several bootstraps has left the common history at the first. */
function recordBootstrap(facts: Facts, run: Run, { node: first, marks }: IssuedCommand): Facts {
  if (!marks?.[BOOTSTRAP_MARK]) return facts;
  const [binding = "", { copies = [] } = {}] = Object.entries(run.plan.bindings)[0] ?? [];
  const findPosition = (node: string): readonly number[] | undefined => copies.find((one) => one.node === node)?.by;
  const isDoubted = DEFECTS.some((defect) => isOverridden(run, `${binding}-${defect}`, first));
  const at = (!isDoubted && findPosition(first)) || [];
  const isCompared = (node: string): boolean => {
    const position = findPosition(node);
    return copies.length === 0 || (position !== undefined && comparePositions(position, at) <= 0);
  };
  const away = [...run.plan.without, ...skippedIn(run)];
  const earlier = (facts.missedBootstraps ?? []).filter(
    ({ node }) => findRecordedNode(run.cluster, node)?.name !== first,
  );
  const known = earlier.map(({ node }) => findRecordedNode(run.cluster, node)?.name);
  const added = run.cluster.nodes
    .filter(({ name }) => name !== first && !known.includes(name) && (away.includes(name) || !isCompared(name)))
    .map((node): MissedBootstrap => ({ node: recordNode(node), at }));
  return withRecord(facts, [...earlier, ...added]);
}

const hasBroughtBack = (run: Run, name: string): boolean =>
  listReturnedNodes(run).some((node) => node.name === name) &&
  run.phases.some(({ plan, steps }) => issuesCommands(plan) && steps.get(name)?.is === "seen");

/** A node that has left the cluster file stays on record, in case it returns. */
function forget(facts: Facts, { cluster }: Run, hasJoined: (name: string) => boolean): Facts {
  if (!facts.missedBootstraps) return facts;
  const open = facts.missedBootstraps.filter(({ node }) => {
    const declared = findRecordedNode(cluster, node);
    return !declared || !hasJoined(declared.name);
  });
  return open.length === facts.missedBootstraps.length ? facts : withRecord(facts, open);
}

const withRecord = ({ missedBootstraps: _, ...facts }: Facts, missedBootstraps: readonly MissedBootstrap[]): Facts =>
  missedBootstraps.length > 0 ? { ...facts, missedBootstraps } : facts;
