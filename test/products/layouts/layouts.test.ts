/** No cluster file of AtScale, Ocient or SingleStore yields another order than the vendor's. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { checkFile } from "../../../controller/cli/offline/check-file.ts";
import { noObservations } from "../../../controller/cluster/observations/observation-reader.ts";
import { plan } from "../../../controller/cluster/plan/create-plan.ts";
import { EMPTY_CLUSTER_RECORD } from "../../../controller/cluster/plan/plan-types.ts";
import { findLayoutProblems } from "../../../shared/cluster/layout.ts";
import { readCluster } from "../../../shared/cluster/load-cluster.ts";
import { tryOr } from "../../../shared/errors.ts";
import { Fleet } from "../../simulation/cases/fleet.ts";
import { type Hosts, TABLES } from "../../simulation/choices/rows.ts";
import { AtscaleHosts } from "../../simulation/products/atscale.ts";
import { loadBundled, writeCluster } from "../../simulation/products/model.ts";
import { judgeOrder, type Node, type ORDERS } from "./vendor-orders.ts";

const USUAL_ROLES = {
  atscale: ["coordinator", "engine", "engine", "query-engine"],
  ocient: ["administrator", "sql", "foundation", "loader"],
  singlestore: ["master-aggregator", "child-aggregator", "leaf", "leaf"],
};
const COMMANDS = /^(stop|start|stop-node|start-node|kill-rolehostd|start-rolehostd)$/;

const listSubsets = (roles: string[]) =>
  Array.from({ length: 2 ** roles.length - 1 }, (_, bits) => roles.filter((_, at) => ((bits + 1) >> at) & 1));

describe.each(Object.keys(USUAL_ROLES) as (keyof typeof ORDERS)[])("%s", (product) => {
  const definitions = new Map([[product, loadBundled(product)]]);
  const roles = Object.keys(loadBundled(product).roles);
  const usual = USUAL_ROLES[product].map((role, at): Node => ({ name: `n${at}`, roles: [role], host: `n${at}` }));
  /** Every combination of roles, in place of the first node and as a further one. */
  const combined = listSubsets(roles).flatMap((roles) =>
    [usual.slice(1), usual].map((rest) => [{ name: "x", roles, host: "x" }, ...rest]),
  );

  const writeFile = (nodes: readonly Node[]) =>
    writeCluster(
      "db",
      product,
      Object.fromEntries(
        nodes.map(({ name, roles, host }, at) => [name, { roles, host, id: `A${at}`.repeat(20), port: 3306 + at }]),
      ),
    );

  /** Returns the leaders with which the file can be stopped and started. */
  function judgeFile(nodes: readonly Node[]): string[] {
    const text = writeFile(nodes);
    const read = tryOr(() => readCluster("db.yaml", text, definitions), null);
    if (!read) return [];
    const isValid = findLayoutProblems("db.yaml", text, read.cluster, read.definition).length === 0;
    return (product === "atscale" ? nodes.map(({ name }) => name) : [""]).filter((leader) => {
      const passed = (["stop", "start"] as const).filter((verb) => {
        const options = { overrides: [], without: [], leader: leader || null };
        const { refused, phases } = plan({
          ...read,
          verb,
          options,
          probing: "none",
          readObservation: noObservations,
          clusterRecord: EMPTY_CLUSTER_RECORD,
        });
        if (refused.length > 0) return false;
        expect(isValid, `a stored file is planned, although check refuses it:\n${text}`).toBe(true);
        const steps = phases.flatMap(({ action, nodes }) => (COMMANDS.test(action) ? [nodes] : []));
        expect(judgeOrder(product, verb, nodes, leader, steps), `${text}leader: ${leader}`).toEqual([]);
        return true;
      });
      return passed.length === 2;
    });
  }

  test("each combination of roles is refused, or gets the vendor's order", { timeout: 120_000 }, () => {
    expect(judgeFile(usual)).not.toEqual([]);
    expect(combined.filter((nodes) => judgeFile(nodes).length > 0).length).toBeGreaterThan(2);
  });

  test("so is each mix of combined roles, shared hosts and leaders", { timeout: 120_000 }, () => {
    const change = fc.record({
      at: fc.nat(5),
      more: fc.subarray(roles, { maxLength: 2 }),
      host: fc.option(fc.nat(3), { freq: 2 }),
    });
    const property = fc.property(fc.array(change, { minLength: 1, maxLength: 3 }), (changes) => {
      const nodes = new Map(usual.entries());
      for (const { at, more, host } of changes)
        nodes.set(at, {
          name: `n${at}`,
          roles: [...new Set([...(nodes.get(at)?.roles ?? []), ...more])],
          host: `n${host ?? at}`,
        });
      judgeFile([...nodes.values()]);
    });
    fc.assert(property, { seed: 70, numRuns: 200 });
  });

  test("each accepted combination restarts on the simulator without harm", {
    tags: ["long"],
    timeout: 600_000,
  }, async () => {
    for (const nodes of combined)
      for (const leader of judgeFile(nodes).slice(0, 1)) {
        const fleet = new Fleet<Hosts>(TABLES[product].definition, writeFile(nodes), (site) =>
          leader ? new AtscaleHosts(site, { seed: 1, leader, start: "up" }) : TABLES[product].build(site),
        );
        const verdict = await fleet
          .start("restart")
          .then(() => fleet.settled())
          .then(() => fleet.sentence, String);
        expect
          .soft([verdict, ...fleet.hosts.harms], nodes.map(({ roles }) => roles).join(" "))
          .toEqual([expect.stringMatching(/^UP: /)]);
      }
  });
});

const OCIENT =
  "cluster: db\nproduct: ocient\nnodes:\n  a: { roles: [administrator, sql] }\n  f: { roles: [foundation] }\n";
const SINGLESTORE = "cluster: db\nproduct: singlestore\nnodes:\n  l: { roles: [leaf], id: ab, port: 1 }\n";

test.each([
  [`${OCIENT}options: { parityWidth: 9 }`, "cannot have a parity width of 9"],
  [`${OCIENT}options: { parityWidth: 0.5 }`, "a whole number"],
  [`${OCIENT}parityWidth: 1`, "options: { parityWidth"],
  [`${OCIENT}observeOnly: true`, "agent.yaml"],
  [`${SINGLESTORE}  m: { roles: [master-aggregator, leaf] }`, "each role is declared as a separate node"],
  [`${SINGLESTORE}  m: { roles: [master-aggregator], host: l, id: AB }`, "the same id or port"],
  [`${SINGLESTORE}  m: { roles: [master-aggregator], host: l, id: cd, port: 1 }`, "the same id or port"],
  [`${SINGLESTORE}  m: { roles: [Master] }`, "did you mean master-aggregator?"],
  [`${SINGLESTORE}  m: { roles: [master-aggregator], host: "db1:3307" }`, "under `port`"],
])("check says how to write it: %#", (text, says) => {
  expect(() => checkFile("db.yaml", text)).toThrow(says);
});

test("a description, and a key that only holds an anchor, are allowed", () => {
  const text = `description: The warehouse\nx-master: &master { roles: [master-aggregator] }\n${SINGLESTORE}  m: *master`;
  expect(checkFile("db.yaml", text).says).toContain("2 nodes");
});
