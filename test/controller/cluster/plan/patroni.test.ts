/**
 * Who leads next in a plain Patroni cluster. The values are those of a real one (Patroni 3.0.2, PostgreSQL 15); test/lab/patroni runs the whole
 * on real hosts.
 */
import { describe, expect, test } from "vitest";
import { plan } from "../../../../controller/cluster/plan/create-plan.ts";
import { EMPTY_CLUSTER_RECORD } from "../../../../controller/cluster/plan/plan-types.ts";
import { readCluster } from "../../../../shared/cluster/load-cluster.ts";
import { evaluate } from "../../../../shared/definition/conditions/expression.ts";
import { loadDefinition } from "../../../../shared/definition/load-definition.ts";
import { sightOf, Unseen } from "../../../support/atscale-sight.ts";
import { options, orderOf, rules } from "./planned.ts";

const file = new URL("../../../../shared/products/patroni/product.yaml", import.meta.url).pathname;
const patroni = loadDefinition(file);
const text = `cluster: pg\nproduct: patroni\nnodes:\n${[1, 2, 3].map((n) => `  pg-${n}: { roles: [member], member: pg-${n} }`).join("\n")}`;
const { cluster } = readCluster("pg.yaml", text, new Map([["patroni", patroni]]));

const member = (n: number, role = "replica", more: object = {}) => ({
  ...{ name: `pg-${n}`, role, state: "running", host: `10.0.0.1${n}`, port: 5432, timeline: 1 },
  ...(role === "leader" ? {} : { lag: 0 }),
  ...more,
});

describe("the lead is handed over", () => {
  const candidate = (members: readonly object[], copies: readonly object[]) =>
    evaluate(patroni.actions["hand-over"]?.given.candidate ?? "", {
      cluster: { json: { members } },
      postgres: { recovery: false, receiving: false, copies },
      peers: [],
    });
  const members = [member(1, "leader"), member(2), member(3)];

  test("to the copy that has written down most, of those that receive", () => {
    const copies = [
      { name: "pg-2", behind: 4096 },
      { name: "pg-3", behind: 0 },
    ];
    expect(candidate(members, copies)).toEqual({ known: true, value: "pg-3" });
    expect(candidate(members, copies.slice(0, 1))).toEqual({ known: true, value: "pg-2" });
  });

  test("to nobody while none receives, whatever Patroni lists as running", () => {
    expect(candidate(members, [])).toMatchObject({ known: false });
  });

  test("to none that must not lead, and with synchronous copies to one of them", () => {
    const both = [
      { name: "pg-2", behind: 0 },
      { name: "pg-3", behind: 8 },
    ];
    const tagged = [member(1, "leader"), member(2, "replica", { tags: { nofailover: true } }), member(3)];
    expect(candidate(tagged, both)).toEqual({ known: true, value: "pg-3" });
    expect(candidate([member(1, "leader"), member(2), member(3, "sync_standby")], both)).toMatchObject({
      value: "pg-3",
    });
  });
});

describe("after a loss of power", () => {
  const ready = { ok: true, reason: "", argv: [] };
  const down = (timeline: number, state: string, position: number) => ({
    "roll-call": {
      ...{ digest: patroni.digest, runner: "systemd", user: { name: "postgres", exists: true } },
      actions: Object.fromEntries(Object.keys(patroni.actions).map((name) => [name, ready])),
    },
    unit: { loaded: "loaded", active: "inactive", sub: "dead", mainPid: 0 },
    processes: { processes: [], others: [] },
    ports: { ports: [8008, 5432].map((port) => ({ port, state: "closed" })) },
    patroni: { status: null, json: null },
    cluster: { status: null, json: null },
    postgres: new Unseen("it exited with 2", "unknown"),
    controldata: { systemId: "7720312489651896490", state, timeline, position, location: `0/${position.toString(16)}` },
  });
  const started = (world: Record<string, Record<string, unknown>>, leader: string | null = null) =>
    plan({
      ...{ cluster, definition: patroni, verb: "start", probing: "live", clusterRecord: EMPTY_CLUSTER_RECORD },
      ...{ readObservation: sightOf(world), options: options({ leader }) },
    });
  const world = {
    "pg-1": down(3, "in production", 0x9000),
    "pg-2": down(4, "in production", 0x5000),
    "pg-3": down(4, "in archive recovery", 0x8000),
  };

  test("the copy that led last starts first, not the one with the highest position", () => {
    const made = started(world);
    expect(rules(made)).toEqual([]);
    expect(orderOf(made)).toEqual(["start: Leader: pg-2", "start: Replicas: pg-1, pg-3"]);
  });

  test("a person who names an older copy is told which one has more", () => {
    const [refused] = started(world, "pg-1").refused;
    expect(refused).toMatchObject({ rule: "leader-behind", passesWhen: "the newest copy is named: --leader pg-2" });
  });

  test("while a copy cannot be read, the plan says who is unknown and not that every node is there", () => {
    const made = started({ ...world, "pg-2": { ...world["pg-2"], controldata: new Unseen("cut short", "unknown") } });
    expect(rules(made)).toEqual(["leader-unknown"]);
    expect(made.warnings.join(" ")).not.toContain("nothing to do");
  });
});
