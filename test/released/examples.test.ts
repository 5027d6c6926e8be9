/** A plan from an example's file alone exits as it did in 1e228e4. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { runCommandLine } from "../../controller/cli/command-line.ts";
import { processTerminal } from "../../controller/cli/context/terminal.ts";

const VERBS = ["stop", "start", "restart", "roll"];
const EXITS = {
  "bi-prod.yaml": [3, 3, 3, 3],
  "etcd-lab.yaml": [0, 0, 0, 3],
  "mongodb-prod.yaml": [0, 0, 0, 3],
  "mysql-prod.yaml": [3, 0, 3, 3],
  "oc-prod.yaml": [0, 0, 0, 0],
  "pg-behind-proxies.yaml": [3, 3, 3, 3],
  "redis-prod.yaml": [3, 3, 3, 3],
  "wh-prod.yaml": [0, 0, 0, 0],
};
const terminal = { ...processTerminal(true), out: () => {}, err: () => {}, show: () => {} };

test.for(Object.entries(EXITS))("%s", async ([name, released]) => {
  const file = join(import.meta.dirname, "../../docs/examples", name);
  const exits: number[] = [];
  for (const verb of VERBS)
    exits.push(
      await runCommandLine(["plan", verb, "-f", file], terminal, (settings, command) =>
        command({ terminal, settings, fleet: () => expect.unreachable() }),
      ),
    );
  expect(exits).toEqual(released);
});
