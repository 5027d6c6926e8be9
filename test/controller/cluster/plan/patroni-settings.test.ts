/** Patroni's definition on clusters other than three plain members. The values follow Patroni's REST API; test/lab/patroni runs real ones. */
import { describe, expect, test } from "vitest";
import { plan } from "../../../../controller/cluster/plan/create-plan.ts";
import { evaluateState } from "../../../../controller/cluster/plan/node-states.ts";
import { readValue } from "../../../../controller/cluster/plan/phases/given-values.ts";
import { EMPTY_CLUSTER_RECORD } from "../../../../controller/cluster/plan/plan-types.ts";
import { nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { readCluster } from "../../../../shared/cluster/load-cluster.ts";
import { loadDefinition } from "../../../../shared/definition/load-definition.ts";
import { readVerb } from "../../../../shared/verbs.ts";
import { sightOf } from "../../../support/atscale-sight.ts";
import { options, orderOf, rules } from "./planned.ts";

const definition = loadDefinition(
  new URL("../../../../shared/products/patroni/product.yaml", import.meta.url).pathname,
);
const { candidate, leaderFlag } = definition.actions["hand-over"]?.given ?? {};

type Row = Readonly<Record<string, unknown>>;
const LEADER: Row = { role: "leader", state: "running", timeline: 5 };
const REPLICA: Row = { role: "replica", state: "streaming", timeline: 5, lag: 0 };
const answer = (json: object) => ({ status: 200, json });
const tag = (tags: object): Row => ({ ...REPLICA, tags });

/** The members are pg-1, pg-2 and so on. `probes` replace those of every node, and a row's `own` those of its node. */
function observe(rows: readonly Row[], probes: object = {}) {
  const members = rows.map((row, i): Row => ({ name: `pg-${i + 1}`, host: `10.0.0.${i + 1}`, ...row }));
  const nodes = members.map(({ name }) => `  ${name}: { roles: [member], member: ${name} }`).join("\n");
  const { cluster } = readCluster(
    "pg.yaml",
    `cluster: pg\nproduct: patroni\nnodes:\n${nodes}`,
    new Map([["patroni", definition]]),
  );
  const copies = members
    .filter(({ state }) => state === "streaming")
    .map(({ name, replaysLate = false }) => ({ name, behind: 0, replaysLate }));
  const probeMember = ({ role, state, own = {} }: Row) => ({
    unit: { loaded: "loaded", active: "active", sub: "running", mainPid: 7 },
    patroni: answer({ state: "running", role: role === "leader" ? "primary" : "replica" }),
    cluster: answer({ members }),
    settings: answer({}),
    postgres: { recovery: role !== "leader", receiving: state === "streaming", copies },
    ...probes,
    ...(own as object),
  });
  const readObservation = sightOf(Object.fromEntries(members.map((member) => [member.name, probeMember(member)])));
  const snapshot = { cluster, definition, readObservation, baseline: {} };
  return {
    plan: (verb: string) =>
      plan({
        ...snapshot,
        verb: readVerb(verb),
        probing: "capture",
        clusterRecord: EMPTY_CLUSTER_RECORD,
        options: options(),
      }),
    judge: (condition: string) => cluster.nodes.map((node) => evaluateState(snapshot, node, condition).verdict),
    read: (expression = "") => {
      const result = readValue({ snapshot, scope: {} }, nodeNamed(cluster, "pg-1"), expression);
      return result.known ? result.value : null;
    },
  };
}

describe("what sites configure on purpose", () => {
  const noWatchdog = { patroni: answer({ state: "running", role: "replica", watchdog_failed: true }) };
  const delay = (postgres: object): Row => ({
    ...REPLICA,
    replaysLate: true,
    own: { postgres: { recovery: true, receiving: true, delayed: true, ...postgres } },
  });
  const restart = (own: object) => observe([{ ...LEADER, own }, REPLICA]).plan("restart");

  test("a member that cannot use its required watchdog is never made the leader", () => {
    const roll = (tags: object) => observe([LEADER, { ...tag(tags), own: noWatchdog }, REPLICA]).plan("roll");
    expect(rules(roll({}))).toEqual(["successor-watchdog"]);
    expect(rules(roll({ nofailover: true }))).toEqual([]);
    expect(rules(restart(noWatchdog))).toEqual(["watchdog-usable"]);
  });

  test("a delayed replica is the last choice, and is up without receiving only while it holds WAL back", () => {
    expect(observe([LEADER, delay({}), REPLICA]).read(candidate)).toBe("pg-3");
    expect(observe([LEADER, delay({})]).read(candidate)).toBe("pg-2");
    const restarted = [true, false].map((holdsBack) => ({
      ...delay({ receiving: false, holdsBack }),
      state: "running",
      lag: 9e6,
    }));
    expect(
      observe([LEADER, ...restarted])
        .judge("up")
        .map(({ holds }) => holds),
    ).toEqual(["yes", "yes", "no"]);
  });

  test.each([
    ["running", true, false],
    ["running", false, true],
    ["streaming", true, true],
  ])(
    "a delayed replica that is %s and far behind, holding WAL back: %s, refuses a stop: %s",
    (state, holdsBack, isRefused) => {
      const behind = { ...delay({ receiving: state === "streaming", holdsBack }), state, lag: 9e9 };
      expect(rules(observe([LEADER, behind, REPLICA]).plan("stop")).includes("replica-lag")).toBe(isRefused);
    },
  );

  test("a logical consumer is named, and refuses a restart if it does not confirm", () => {
    const consume = (stalled: boolean) => restart({ work: { consumers: [{ slot: "cdc", pid: 9, stalled }] } });
    expect(rules(consume(true))).toEqual(["consumers-confirm"]);
    expect(consume(false)).toMatchObject({
      refused: [],
      warnings: expect.arrayContaining([expect.stringContaining("slot cdc")]),
    });
  });

  test.each([
    ["stuck", ["archiver-ends"], false],
    ["failing", [], true],
    ["behind", [], true],
    ["current", [], false],
  ])("an archiver that is %s", (state, refused, warns) => {
    const processes = { processes: [{ pid: 9, name: "postgres", contains: { archiver: true } }] };
    const made = restart({ processes, archiver: { state, says: "6 WAL files" } });
    expect([rules(made), made.warnings.join().includes("6 WAL files")]).toEqual([refused, warns]);
  });

  test("a pg_hba.conf that has changed and cannot be judged is not checked", () => {
    const hba = { ok: false, says: "permission denied", lines: [] };
    const warn = (hbaAtStart: string) =>
      restart({ hba, paths: { fault: "", hba: "/hba", hbaAtStart } }).warnings.join();
    expect(warn("")).toContain("Not checked: hba-loads on pg-1");
    expect(warn("/hba")).not.toContain("hba-loads on pg-1");
  });
});

describe("a roll", () => {
  test.each(["running", "streaming", "in archive recovery"])("takes a standby leader that is %s last", (state) => {
    const made = observe([{ ...LEADER, role: "standby_leader", state }, REPLICA, REPLICA]).plan("roll");
    expect(rules(made)).toEqual([]);
    expect(orderOf(made).at(-1)).toContain("pg-1");
  });

  test("names the present candidate, which is no part of its id", () => {
    const preferred = tag({ failover_priority: 2 });
    const plans = [
      observe([LEADER, preferred, REPLICA]).plan("roll"),
      observe([LEADER, REPLICA, preferred]).plan("roll"),
    ];
    const given = plans.flatMap(({ phases }) => phases.flatMap((phase) => phase.given?.["pg-1"] ?? []));
    expect(given.map(({ values }) => values.candidate)).toEqual(["pg-2", "pg-3"]);
    expect(plans[0]?.id).toBe(plans[1]?.id);
  });

  test("of a pair needs the other member, and no majority", () => {
    expect(rules(observe([LEADER, REPLICA]).plan("roll"))).toEqual([]);
    expect(rules(observe([LEADER, { ...REPLICA, state: "stopped" }]).plan("roll"))).toContain("successor");
    expect(rules(observe([LEADER]).plan("roll"))).toContain("member-floor");
  });

  test("with quorum commit hands over to a quorum standby, which counts as following", () => {
    const seen = observe([LEADER, tag({ nosync: true }), { ...REPLICA, role: "quorum_standby" }]);
    expect(seen.read(candidate)).toBe("pg-3");
    expect(seen.judge("follows").map(({ holds }) => holds)).toEqual(["no", "yes", "yes"]);
  });

  test.each([
    [{ failover_priority: 0 }, {}, "pg-3"],
    [{}, { failover_priority: "2" }, "pg-3"],
    [{ failover_priority: 9, nofailover: true }, {}, "pg-3"],
    [{ failover_priority: 0, nofailover: false }, { nofailover: "true" }, "pg-2"],
  ])("with the tags %j and %j hands over to %s", (second, third, next) => {
    expect(observe([LEADER, tag(second), tag(third)]).read(candidate)).toBe(next);
  });

  test("is refused before its first step if no replica can take over", () => {
    expect(rules(observe([LEADER, tag({ nofailover: true })]).plan("roll"))).toEqual(["successor"]);
    const settings = answer({ synchronous_mode: "on" });
    expect(rules(observe([LEADER, REPLICA], { settings }).plan("roll"))).toEqual(["successor"]);
  });

  test("is refused if strict mode would hold up every commit", () => {
    const settings = answer({ synchronous_mode: true, synchronous_mode_strict: true });
    const roll = (third: Row) =>
      observe([LEADER, { ...REPLICA, role: "sync_standby" }, third], { settings }).plan("roll");
    expect(rules(roll(tag({ nosync: true })))).toEqual(["synchronous-strict"]);
    expect(rules(roll(REPLICA))).toEqual([]);
  });

  test.each([
    ["2.1.7", "master"],
    ["3.0.2", "leader"],
    ["4.1.0", "leader"],
  ])("of Patroni %s uses --%s, and only in the declared scope", (version, flag) => {
    const patroni = answer({ state: "running", role: "replica", patroni: { version, scope: "shop" } });
    const seen = observe([LEADER, REPLICA], { patroni });
    expect(seen.read(leaderFlag)).toBe(flag);
    expect(rules(seen.plan("roll"))).toEqual(["other-scope"]);
  });
});

describe("a start", () => {
  test.each([
    ["quorum", LEADER, REPLICA, "no"],
    [true, LEADER, { ...REPLICA, role: "sync_standby" }, "yes"],
    [false, LEADER, REPLICA, "yes"],
    [true, LEADER, tag({ nosync: true }), "yes"],
    [true, LEADER, { ...REPLICA, state: "stopped" }, "yes"],
    [true, { ...LEADER, role: "standby_leader" }, REPLICA, "yes"],
  ])("with synchronous_mode %s, %j and %j may end: %s", (mode, leader, replica, holds) => {
    const seen = observe([leader, replica], { settings: answer({ synchronous_mode: mode }) });
    const { start } = definition.procedures;
    const { until = "up" } = (start && "phases" in start && start.phases.at(-1)) || {};
    expect(seen.judge(until)[0]?.holds).toBe(holds);
  });
});

describe("up", () => {
  const { lag: _lag, ...withoutLag } = REPLICA;
  const archive = { state: "in archive recovery", lag: 9_000_000 };

  test.each([
    [withoutLag, "no", "unknown lag"],
    [{ ...REPLICA, lag: "unknown" }, "no", "unknown lag"],
    [{ ...REPLICA, ...archive }, "no", "8.6 MB behind"],
    [{ ...tag({ nostream: true }), ...archive }, "yes", "replays the WAL archive"],
    [{ ...tag({ nostream: true }), state: "running" }, "no", "restore_command"],
    [{ ...tag({ replicatefrom: "pg-3" }), state: "running" }, "yes", "receives no WAL"],
    [{ ...tag({ replicatefrom: "pg-1" }), state: "running" }, "no", "receives no WAL"],
  ])("of %j is %s", (row, holds, evidence) => {
    const verdict = observe([LEADER, row, { ...REPLICA, state: "stopped" }]).judge("up")[1];
    expect([verdict?.holds, verdict?.evidence.join()]).toEqual([holds, expect.stringContaining(evidence)]);
  });

  test("needs PostgreSQL to have the role that Patroni lists", () => {
    const judge = (recovery: boolean) =>
      observe([LEADER, REPLICA], { postgres: { recovery, receiving: recovery } })
        .judge("up")
        .map(({ holds }) => holds);
    expect([judge(true), judge(false)]).toEqual([
      ["no", "yes"],
      ["yes", "no"],
    ]);
  });

  test.each([
    [{ lag: 5_000_000 }, /4.8 MB behind.*failover main --candidate pg-1 --force$/],
    [{}, /not synchronous.*failover main/],
    [{ tags: { nofailover: true } }, /remove the tag/],
  ])("names why a replica with %j is not promoted, and the remedy", (row, advice) => {
    const patroni = answer({ state: "running", role: "replica", cluster_unlocked: true });
    const seen = observe([{ ...REPLICA, state: "running", ...row }], { patroni });
    expect(seen.read(definition.conditions.up?.lastError)).toMatch(advice);
  });

  test.each([
    [
      "CRITICAL: system ID mismatch, node pg-2 belongs to a different cluster: 1 != 2",
      /Only if another member leads.*aside/,
    ],
    ["yaml.parser.ParserError: while parsing a flow node", /^$/],
  ])("advises to move data aside only for a mismatch that was logged: %s", (text, advice) => {
    const seen = observe([REPLICA], { patroni: { status: null, json: null }, errors: { text } });
    expect(seen.read(definition.conditions.up?.lastError)).toMatch(advice);
  });
});

test.each([
  ["patroni", true, null, "hopeless"],
  ["patroni", false, null, "yes"],
  ["postgres", false, "/var/lib/postgresql/15/main", "no"],
  ["postgres", false, "/srv/another", "yes"],
])("stopped, beside %s outside the unit (its configuration: %s, data: %s), is %s", (name, config, data, holds) => {
  const [verdict] = observe([REPLICA], {
    unit: { loaded: "loaded", active: "failed", sub: "failed", mainPid: 0 },
    ports: { ports: [{ port: 5432, state: "closed" }] },
    processes: { processes: [] },
    servers: { processes: [{ pid: 9, name, contains: { config }, arguments: { data } }] },
  }).judge("stopped");
  expect(verdict?.holds).toBe(holds);
});

test.each([
  ["psql", true, "yes"],
  ["pg_dump", false, "yes"],
  ["pg_basebackup", false, "yes"],
  ["pg_basebackup", true, "no"],
  ["postgres", false, "no"],
])("stopped, beside a %s from PostgreSQL's folder (it names the data: %s), is %s", (name, data, holds) => {
  const [verdict] = observe([REPLICA], {
    unit: { loaded: "loaded", active: "inactive", sub: "dead", mainPid: 0 },
    ports: { ports: [{ port: 5432, state: "closed" }] },
    processes: { processes: [{ pid: 9, name, contains: { backgroundWriter: false, data } }] },
    servers: { processes: [] },
  }).judge("stopped");
  expect(verdict?.holds).toBe(holds);
  expect(JSON.stringify(verdict).includes(`pid 9 ${name}`)).toBe(holds === "no");
});

describe("while the listing lags", () => {
  const leader = { ...LEADER, port: 5432 };
  const starting = { role: "replica", state: "starting", lag: "unknown" };
  const answerPostgres = (change: object = {}) => {
    const upstream = { host: "10.0.0.1", port: 5432, timeline: 5, behind: 0, ...change };
    const copies = ["pg-2", "pg-3"].map((name) => ({ name, behind: 0 }));
    return { postgres: { recovery: true, receiving: true, upstream, copies } };
  };

  test.each([
    [starting, {}, "yes"],
    [{ ...REPLICA, timeline: 4 }, {}, "yes"],
    [starting, { host: "10.0.0.3" }, "no"],
    [starting, { port: 5433 }, "no"],
    [starting, { timeline: 4 }, "no"],
    [starting, { behind: 2_000_000 }, "no"],
    [{ ...REPLICA, lag: 2_000_000 }, {}, "no"],
    [{ ...starting, role: "sync_standby" }, {}, "no"],
  ])("a replica listed as %j that streams with %j is up: %s", (row, change, holds) => {
    expect(observe([leader, row, REPLICA], answerPostgres(change)).judge("up")[1]?.holds).toBe(holds);
  });

  test("the preferred replica still takes over, and a stop is not refused for an unknown lag", () => {
    const seen = observe([leader, REPLICA, { ...starting, tags: { failover_priority: 2 } }], answerPostgres());
    expect(seen.read(candidate)).toBe("pg-3");
    expect(rules(seen.plan("stop"))).not.toContain("replica-lag");
  });
});
