/** When a Galera member counts as up, as stopped, and as a member at all. */
import { expect, test } from "vitest";
import { listPlannedTurns } from "../../support/list-turns.ts";
import {
  type Answers,
  captureRunning,
  captureStopped,
  formatRefusals,
  MEMBERS,
  planFrom,
  printPorts,
  printProcesses,
  printUnit,
} from "./captured.ts";

const NO_QUORUM = { local_state_comment: "Initialized", cluster_status: "non-Primary", ready: "OFF" };

test.each<[string, Answers]>([
  ["no quorum", { status: NO_QUORUM }],
  ["wsrep_ready is OFF", { status: { local_state_comment: "Donor/Desynced", ready: "OFF" } }],
  ["until it is Synced", { status: { local_state_comment: "Joined", ready: "OFF" } }],
  ["wsrep_reject_queries", { variables: { reject_queries: "ALL" } }],
  ["wsrep_on is OFF", { variables: { on: "OFF" } }],
  ["no wsrep_provider", { status: { local_state_comment: undefined, cluster_status: "Disconnected" } }],
  ["could not apply a write", { status: { local_state_comment: "Inconsistent", cluster_status: "Disconnected" } }],
  ["SHOW VARIABLES failed: Out of memory", { failed: { variables: "Out of memory" } }],
])("a member that cannot serve is not up, and no roll relies on it: %s", (cause, answers) => {
  const made = planFrom("roll", [captureRunning(), captureRunning(answers)]);
  expect(made.nodes.map(({ isNow }) => isNow === "up")).toEqual([true, false]);
  expect(made.nodes[1]?.evidence).toContain(cause);
  expect(listPlannedTurns(made)[0]).toBeOneOf(["db-2", undefined]);
  // Without replication it takes writes on its own, which comes before everything else.
  const isAlone = ["wsrep_on is OFF", "no wsrep_provider"].includes(cause);
  expect(made.warnings.join() + formatRefusals(made)).toContain(isAlone ? "Keep db-1. On db-2" : cause);
});

test.each(["Donor/Desynced", "Joined"])("a member that serves as %s is up, but a roll waits for it", (state) => {
  const donor = captureRunning({ status: { local_state_comment: state, ready: "ON" } });
  const made = planFrom("roll", [captureRunning(), donor]);
  expect(made.nodes[1]?.isNow).toBe("up");
  expect(made.refused).toMatchObject([{ rule: "others-synced" }]);
});

test("without a quorum the newest copy stops last, although all still list their last component", () => {
  const hosts = ["50", "51"].map((last_committed) => captureRunning({ status: { ...NO_QUORUM, last_committed } }));
  expect(planFrom("stop", hosts)).toMatchObject({ refused: [], bindings: { first: { node: "db-2" } } });
});

test("a server that a failed unit left behind refuses a start, with the command that ends it", () => {
  const left = { ...captureStopped(-1), unit: printUnit("failed"), ports: printPorts(4567) };
  expect(formatRefusals(planFrom("start", [captureStopped(50), left], "db-1"))).toMatch(
    /db-2 still runs a server on port 4567.*systemctl kill -s KILL mariadb/,
  );
});

test.each([
  ["session-4.scope", false],
  ["", false],
  ["mariadb.service", false],
  ["mariadb@bootstrap.service", false],
  ["mariadb@reports.service", true],
  ["wiki.service", true],
])("beside a server without ports in the unit '%s', stopped is %s", (unit, isStopped) => {
  const hosts = [captureStopped(50, 1), { ...captureStopped(40), processes: printProcesses(unit) }];
  for (const made of [planFrom("start", hosts), planFrom("stop", hosts)]) {
    expect(made.nodes[1]?.isNow === "stopped").toBe(isStopped);
    expect(formatRefusals(made)).toMatch(isStopped ? /^$/ : /db-2 still runs mariadbd \(pid 77\)/);
  }
});

test.each([
  ["by its empty address", [{ name: "a-witness", address: "" }, ...MEMBERS]],
  ["in a capture without addresses", ["a-witness", "db-1", "db-2"].map((name) => ({ name }))],
  ["among members on loopback", ["a-witness", "DB-1.example.org", "db-2"].map((name) => ({ name, address: "" }))],
])("an arbitrator with any name is recognised %s", (_, members) => {
  const made = planFrom("stop", [captureRunning({ members }), captureRunning({ members })]);
  expect(made).toMatchObject({ refused: [], bindings: { first: { node: "db-1", standing: "seen" } } });
  expect(made.notes.join()).toContain("a-witness, which Muster assumes is an arbitrator");
});

test("an undeclared member that serves clients is no arbitrator, whatever its name", () => {
  const host = captureRunning({ members: [...MEMBERS, { name: "garb", address: "AUTO" }] });
  expect(formatRefusals(planFrom("stop", [host, host]))).toContain("undeclared-node");
});

test("a login that may not list the members is told the grant", () => {
  const host = captureRunning({ failed: { members: "SELECT command denied" } });
  expect(planFrom("stop", [host, host]).notes.join()).toContain("GRANT SELECT ON mysql.wsrep_cluster_members");
});
