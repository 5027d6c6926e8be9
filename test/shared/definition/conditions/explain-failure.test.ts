import { expect, test } from "vitest";
import { askStatements } from "../../../../agent/probes/kinds/sql.ts";
import { evaluate } from "../../../../shared/definition/conditions/expression.ts";
import type { SqlQuestion } from "../../../../shared/definition/schema/probe-schema.ts";
import { LIMITS } from "../../../../shared/limits.ts";

test.each(["size(placement.status) > 0", "peers.all(p, size(p.placement.status) > 0)"])(
  "%s names the limit that the statement exceeded",
  async (expression) => {
    const query = async () => Array.from({ length: LIMITS.sqlRows + 1 }, () => ({ n: 1 }));
    const question = { ask: { status: "SELECT n FROM copies" } } as unknown as SqlQuestion;
    const placement = await askStatements({ query, quoted: String }, question);
    expect(evaluate(expression, { placement, peers: [{ placement }] })).toMatchObject({
      known: false,
      reason: 'the statement "status" of placement failed: it returned more than 5000 rows',
    });
  },
);
