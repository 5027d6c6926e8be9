/** Compares the copies on the disks with what was recorded of them, to find a replaced disk or a restored snapshot. Pure. */
import { type Copies, type Copy, comparePositions, listExtra } from "../../observations/most-advanced.ts";

/** Returns the record of this copy if the copy is now older than that record. Returns null if it is not, or if there is no record. */
export function findRollback(copy: Copy, recorded: readonly Copy[]): Copy | null {
  const before = recorded.find(({ node, of }) => node === copy.node && of === copy.of);
  if (before && copy.set !== undefined) return listExtra(before, copy) === "" ? null : before;
  // Positions of different lengths are not compared, because another definition may count differently.
  if (!before || before.by.length !== copy.by.length || comparePositions(copy.by, before.by) >= 0) return null;
  // With `atLeast` the last number is the position. If that has not gone back, the node has only run in another role since.
  const keptPosition = (copy.atLeast || before.atLeast) && (copy.by.at(-1) ?? 0) >= (before.by.at(-1) ?? 0);
  return keptPosition ? null : before;
}

/**
 * Moves copies that were rolled back and rank too high to `unread`. A snapshot of a leader still says that it leads, and would rank above
 * replicas that have newer data. So a copy that was rolled back keeps its rank only if no copy below it has a higher position. An exact
 * copy (no `atLeast`) always keeps its rank.
 */
export function rankWithRecord({ read, unread, ...others }: Copies, recorded: readonly Copy[]): Copies {
  const misranked = read.filter(
    (copy, rank) =>
      copy.atLeast &&
      findRollback(copy, recorded) !== null &&
      read.slice(rank + 1).some(({ of, by }) => of === copy.of && (by.at(-1) ?? 0) > (copy.by.at(-1) ?? 0)),
  );
  return {
    ...others,
    read: read.filter((copy) => !misranked.includes(copy)),
    unread: [
      ...unread,
      ...misranked.map(({ node, says }) => ({ node, is: "outdated" as const, reason: says, look: false })),
    ],
  };
}

/** Adds to `unread` each recorded copy of an undeclared node that contained data which no copy that was read has. */
export function addUndeclaredCopies(copies: Copies, undeclared: readonly Copy[]): Copies {
  const needed = undeclared.filter((before) => {
    const alike = copies.read.filter(({ of }) => of === before.of);
    return alike.length > 0 && alike.every((copy) => findRollback({ ...copy, node: before.node }, [before]));
  });
  const unread = needed.map(({ node, says }) => ({
    node,
    is: "needed" as const,
    reason: `not a declared node, last read as ${says}`,
    look: false,
  }));
  return { ...copies, unread: [...copies.unread, ...unread] };
}
