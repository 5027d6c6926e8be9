/** Compares and describes the node that a binding names. Pure. */

import type { BoundNow } from "./run.ts";

/** Whether `seen` is another node than `expected`, or has data of another identity. A null identity is unknown, and is not compared. */
export const differs = (expected: BoundNow, seen: { node: string; identity: string | null }) =>
  expected.node !== seen.node ||
  (expected.identity !== null && seen.identity !== null && expected.identity !== seen.identity);

export const describeBound = ({ node, detail }: BoundNow): string => (detail === "" ? node : `${node} ${detail}`);
