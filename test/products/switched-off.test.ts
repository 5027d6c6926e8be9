/** A green status means that the cluster does its work, so whatever a bundled action switches off must show until it is on again. */
import { expect, test } from "vitest";
import { BUNDLED_PRODUCTS } from "../../shared/config/parts.ts";
import { goalOf } from "../../shared/definition/goals.ts";
import { loadProducts } from "../../shared/products/load-products.ts";

/** The actions that neither owe something nor start or stop their node, by the reason why nothing stays off unseen. */
const REASONS: Readonly<Record<string, readonly string[]>> = {
  "it switches something on again": [
    ...[
      "atscale undrain",
      "haproxy undrain",
      "pgbouncer resume",
      "mongodb unfreeze",
      "mysql start",
      "mysql clear-flag",
    ],
    ...["ocient clear-failed", "ocient start-lat", "ocient start-pipeline", "ocient start-rolehostd"],
    ...["singlestore start-node", "singlestore attach-leaf", "singlestore rebalance", "singlestore restore-autostart"],
  ],
  "its node is not up until a start has reversed it": [
    ...["mysql leave", "mysql fence", "ocient forbid-restart", "ocient reboot", "patroni restart-postgres"],
  ],
  "it moves the lead, which another node then has": [
    ...["etcd move-leader", "mongodb step-down", "mongodb elect", "mysql hand-over", "patroni hand-over"],
    ...["redis hand-over", "redis set-master", "haproxy route", "pgbouncer route"],
  ],
  "it does its work once, and leaves no setting behind": [
    ...["galera vouch", "patroni take-checkpoint", "rabbitmq await-copies", "singlestore snapshot"],
    ...["singlestore sync-replicas", "ocient cancel-query", "ocient kill-query", "ocient cancel-unquoted"],
    ...["ocient kill-unquoted"],
  ],
  "it ends by itself after its time": ["mongodb freeze", "pgbouncer pause"],
  "the run records the debt of a proxy itself": ["haproxy drain"],
};

test("every bundled action owes what it switches off, moves its node, or has a reason here", () => {
  const unexplained = [...loadProducts([BUNDLED_PRODUCTS]).definitions.values()].flatMap((definition) => {
    const moves = [goalOf(definition, "start"), goalOf(definition, "stop")];
    return Object.entries(definition.actions).flatMap(([name, { owes, goal }]) =>
      owes || (goal && moves.includes(goal)) ? [] : `${definition.product} ${name}`,
    );
  });
  expect(unexplained.toSorted()).toEqual(Object.values(REASONS).flat().toSorted());
});
