import { expect, test } from "vitest";
import type { Copy } from "../../../../../controller/cluster/observations/most-advanced.ts";
import { rankWithRecord } from "../../../../../controller/cluster/plan/bindings/recorded-copies.ts";

test.each([
  {
    says: "a replica above the leader of an earlier timeline",
    atLeast: true,
    stop: [3, 0, 900],
    newer: [3, 0, 500],
    older: [2, 1, 100],
  },
  {
    says: "a higher seqno above an older safe_to_bootstrap",
    atLeast: false,
    stop: [900, 0],
    newer: [500, 0],
    older: [100, 1],
  },
])("of two snapshots the newer one stays first: $says", ({ atLeast, stop, newer, older }) => {
  const makeCopy = (node: string, by: number[]): Copy => ({ node, by, atLeast, of: "db", says: "" });
  const read = [makeCopy("a", newer), makeCopy("b", older)];
  expect(rankWithRecord({ read, unread: [] }, [makeCopy("a", stop), makeCopy("b", stop)]).read).toEqual(read);
});
