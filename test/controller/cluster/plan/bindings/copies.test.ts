/**
 * Tests starts that rely on the engines' control files. The right leader follows from PostgreSQL's own rules: a takeover begins a new
 * timeline, and a crashed copy reports only its last checkpoint.
 */
import { describe, expect, test } from "vitest";
import { planView } from "../../../../../controller/api/messages/plan-message.ts";
import { refusedBlock } from "../../../../../controller/cli/output/plan/refusal-lines.ts";
import { EMPTY_CLUSTER_RECORD, type Plan } from "../../../../../controller/cluster/plan/plan-types.ts";
import { atscale, clusterOf, SYSTEM_ID, stoppedWorld, Unseen, upWorld } from "../../../../support/atscale-sight.ts";
import { fact, options, orderOf, planned, rules } from "../planned.ts";

const control = (timeline: number, state: string, position: number, systemId = SYSTEM_ID) => ({
  ...{ systemId, state, timeline, position },
  location: `0/${position.toString(16).toUpperCase()}`,
});

/** Both engines are stopped, with these control files. */
function disks(first: unknown, second: unknown) {
  const world = stoppedWorld();
  world["bi-02"] = { ...world["bi-02"], controldata: first };
  world["bi-03"] = { ...world["bi-03"], controldata: second };
  return world;
}

const COLD_START = ["paused-start", "role-mismatch"].map((rule) => expect.stringContaining(`Not checked: ${rule} `));

const remembered = (standing: "seen" | "confirmed-at-stop") => ({
  clusterRecord: { ...EMPTY_CLUSTER_RECORD, bindings: { leader: fact(standing) } },
  wallMs: Date.UTC(2026, 9, 15, 1, 10),
});
const screen = (made: Plan) =>
  refusedBlock(
    planView(made, clusterOf(), atscale).refused as Parameters<typeof refusedBlock>[0],
    {
      width: 400,
      colour: false,
    } as Parameters<typeof refusedBlock>[1],
  ).join("\n");

describe("after a power loss", () => {
  test("the copy on the newer timeline leads first, whatever leader is remembered, and both are shown", () => {
    const world = disks(control(3, "in production", 0x9000), control(4, "in production", 0x5000));
    const made = planned("start", world, remembered("seen"));
    expect(made.refused).toEqual([]);
    expect(orderOf(made).slice(1, 3)).toEqual(["start: Leader: bi-03", "start: Engine replicas: bi-02"]);
    expect(made.bindings.leader).toMatchObject({
      node: "bi-03",
      standing: "furthest",
      rows: { "bi-02": "TL 3 at 0/9000 (in production)", "bi-03": "TL 4 at 0/5000 (in production)" },
    });
    expect(made.notes[0]).toMatch(
      /^bi-03 is taken for leader.*TL 4 at 0\/5000.*remembered was bi-02 \(TL 3,.* 3 h ago/,
    );
  });

  test("the crashed leader leads first, although its replica seems further than its last checkpoint", () => {
    const world = disks(control(3, "in production", 0x5000), control(3, "in archive recovery", 0x9000));
    const made = planned("start", world, remembered("seen"));
    expect(made.refused).toEqual([]);
    expect(made.bindings.leader).toMatchObject({ node: "bi-02", about: "the copies on the disks agree" });
    expect(made.notes).toEqual([]);
  });

  test("if the disks do not decide, the plan is refused with what each shows, and advises the furthest", () => {
    const world = disks(control(3, "in archive recovery", 0x5000), control(3, "in archive recovery", 0x9000));
    const [refused, ...others] = planned("start", world, remembered("seen")).refused;
    expect(others).toEqual([]);
    expect(refused).toMatchObject({ rule: "leader-unconfirmed", override: "--leader bi-03" });
    expect(refused?.message).toMatch(
      /bi-02 was leader when last recorded .*bi-03 TL 3 at 0\/9000.*bi-02 TL 3 at 0\/5000/,
    );
    expect(planned("start", world, { options: options({ leader: "bi-03" }) }).refused).toEqual([]);
  });

  test.for([
    ["was leader last", {}, remembered("seen")],
    ["holds the writer's last record", { shutdownEnd: 0x9000 }, {}],
  ] as const)("a crashed replica is not named first unasked, beside one that is further and %s", ([, end, known]) => {
    const world = disks(
      { ...control(3, "in archive recovery", 0x9000), ...end },
      control(3, "in archive recovery", 0x5000),
    );
    const name = (leader: string) => planned("start", world, { ...known, options: options({ leader }) }).refused;
    expect(name("bi-03")).toMatchObject([
      { override: "leader-behind:bi-02", message: expect.stringContaining("may be ahead") },
    ]);
    expect(name("bi-02")).toEqual([]);
  });

  test("a control file that cannot be read leaves the decision to a person, without advice based on the other copy alone", () => {
    const denied = new Unseen("pg_controldata: Permission denied", "unknown");
    const world = disks(denied, control(3, "in archive recovery", 0x9000));
    const [refused] = planned("start", world, remembered("seen")).refused;
    expect(refused).toMatchObject({ rule: "leader-unconfirmed", override: "--leader NODE" });
    expect(refused?.message).toContain("the copy of bi-02 cannot be read: pg_controldata: Permission denied");
    expect(rules(planned("start", world, { options: options({ leader: "bi-02" }) }))).toEqual(["leader-unread"]);
    expect(rules(planned("start", world, remembered("confirmed-at-stop")))).toEqual(["leader-unread"]);
  });

  test("a remembered leader is advised beside an unread copy only with a warning of the loss", () => {
    const world = disks(control(3, "in archive recovery", 0x9000), new Unseen("the folder is empty", "unknown"));
    const [refused] = planned("start", world, remembered("seen")).refused;
    expect(refused?.passesWhen).toMatch(/^every copy can be read\..*--leader bi-02.*only bi-03 had are then lost$/);
  });

  test("copies of different databases are never compared", () => {
    const world = disks(control(9, "shut down", 0x9000, "1"), control(3, "shut down", 0x5000));
    expect(planned("start", world).refused).toMatchObject([{ rule: "leader-unknown", override: "--leader NODE" }]);
    const named = planned("start", world, { options: options({ leader: "bi-03" }) });
    expect(named.refused).toMatchObject([{ rule: "leader-identity", override: "leader-identity:bi-02" }]);
  });
});

describe("a node that is behind", () => {
  const world = disks(control(3, "shut down in recovery", 0x5000), control(4, "shut down", 0x9000));

  test("is refused as leader, naming the one to choose, and an override that says what may be lost", () => {
    const made = planned("start", world, { options: options({ leader: "bi-02" }) });
    expect(rules(made)).toEqual(["leader-behind"]);
    expect(screen(made)).toMatch(
      /Passes when .*--leader bi-03\..*\n.*--override leader-behind:bi-03,.* That may lose rows/,
    );
    expect(made.refused[0]?.message).toContain("bi-03 is ahead of bi-02");
    const overridden = options({ leader: "bi-02", overrides: ["leader-behind:bi-03"] });
    expect(orderOf(planned("start", world, { options: overridden }))).toContain("start: Leader: bi-02");
  });

  test("is not started first though a finished stop confirmed it: another copy has led since", () => {
    const made = planned("start", world, remembered("confirmed-at-stop"));
    expect(made.refused).toEqual([]);
    expect(made.bindings.leader?.node).toBe("bi-03");
  });
});

test("a restart of a stopped cluster uses the disks like a start, and a stop does not need them", () => {
  const world = disks(control(3, "in production", 0x9000), control(4, "in production", 0x5000));
  expect(planned("restart", world).bindings.leader?.node).toBe("bi-03");
  expect(planned("stop", world).refused).toEqual([]);
});

describe("after a stop that recorded the copies", () => {
  const leader = control(3, "shut down", 0x9000);
  const replica = control(3, "shut down in recovery", 0x8000);
  const missing = new Unseen("global/pg_control: No such file or directory", "unknown");
  const copies = planned("start", disks(leader, replica)).bindings.leader?.copies ?? [];
  const clusterRecord = { ...EMPTY_CLUSTER_RECORD, bindings: { leader: { ...fact("confirmed-at-stop"), copies } } };
  const start = (first: unknown, second: unknown, flags = {}) =>
    planned("start", disks(first, second), { clusterRecord, options: options(flags) });

  test("intact disks need no flag and get no warning about them, and neither does a replica's new disk", () => {
    for (const made of [start(leader, replica), start(leader, missing)])
      expect(made).toMatchObject({ refused: [], warnings: COLD_START, bindings: { leader: { node: "bi-02" } } });
  });

  describe.each([
    ["a missing data folder", missing, "leader-unread"],
    ["a new database", control(1, "shut down", 0x1000, "42"), "leader-foreign"],
    ["a snapshot of an earlier timeline", control(2, "shut down", 0x3000), "leader-outdated"],
    ["a snapshot taken while it led", control(3, "in production", 0x4000), "leader-outdated"],
  ])("the leader with %s", (_, disk, rule) => {
    test.each([null, "bi-02"])("is refused with every copy and the way forward (--leader %s)", (named) => {
      const [refused] = start(disk, replica, { leader: named }).refused;
      expect(refused).toMatchObject({ rule, override: `${rule}:bi-02`, risk: expect.stringContaining("lose") });
      expect(refused?.message).toMatch(/Copies: .*bi-03 TL 3 at 0\/8000/);
      expect(refused?.message).toMatch(/Copies: .*bi-02 /);
      expect(refused?.passesWhen).toMatch(/volume is mounted.*--leader bi-03/);
      expect(refused?.passesWhen.includes("move the data folder of bi-02 aside")).toBe(rule === "leader-foreign");
    });

    test("gives way to the replica that a person names, with the word that its last writes are lost", () => {
      const made = start(disk, replica, { leader: "bi-03" });
      expect(rules(made)).toEqual(rule === "leader-foreign" ? ["leader-identity"] : []);
      expect(made.warnings[0]).toMatch(/^The last writes are lost: bi-02/);
    });

    test("starts first only with overrides, and the plan says what they lose", () => {
      const overrides = start(disk, replica).refused.map(({ override }) => override);
      const made = start(disk, replica, { overrides });
      expect(made).toMatchObject({ refused: [], bindings: { leader: { node: "bi-02" } } });
      expect(made.overridden[0]).toMatch(/This (may lose every row|loses every write)/);
    });
  });

  test("a snapshot that is still newer than the replica is not given up for it", () => {
    const snapshot = control(3, "in production", 0x8800);
    expect(start(snapshot, replica).refused[0]?.passesWhen).not.toContain("--leader");
    expect(rules(start(snapshot, replica, { leader: "bi-03" }))).toEqual(["leader-behind"]);
  });

  test("all hosts restored from snapshots, or no volume mounted, are noticed too", () => {
    const old = start(control(2, "shut down", 0x3000), control(2, "shut down in recovery", 0x2000));
    expect(rules(old)).toEqual(["leader-outdated"]);
    expect(rules(start(missing, missing))).toEqual(["leader-unread"]);
  });

  test("a leader that has run as a standby since, or a replica that has led since, is no rollback", () => {
    expect(start(control(3, "in archive recovery", 0x9000), replica).refused).toEqual([]);
    expect(start(leader, control(4, "shut down", 0xa000))).toMatchObject({ refused: [], warnings: COLD_START });
  });

  test("leaving the leader out names the replica, and says what is lost", () => {
    const { refused } = start(leader, replica, { without: ["bi-02"] });
    expect(refused).toMatchObject([{ rule: "leader-left-out", override: "--leader bi-03" }]);
    const made = start(leader, replica, { without: ["bi-02"], leader: "bi-03" });
    expect(made.refused).toEqual([]);
    expect(made.warnings[0]).toMatch(/^The last writes are lost: bi-02/);
  });
});

test("where no copy was ever readable, the remembered leader starts, and the plan says that nothing was read", () => {
  const denied = new Unseen("Permission denied", "unknown");
  const made = planned("start", disks(denied, denied), remembered("confirmed-at-stop"));
  expect(made.refused).toEqual([]);
  expect(made.warnings[0]).toMatch(/^No copy could be read.*Permission denied/);
});

test("a stopped node does not join a leader that somebody started from an older copy", () => {
  const world = upWorld();
  world["bi-02"] = { ...world["bi-02"], controldata: control(3, "in production", 0x5000) };
  world["bi-03"] = { ...stoppedWorld()["bi-03"], controldata: control(7, "shut down", 0x9000) };
  expect(rules(planned("start", world))).toContain("leader-behind");
});
