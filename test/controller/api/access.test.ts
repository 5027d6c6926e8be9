/** Who may ask for an approval, give it, and go without. The lists of members are real; only connections are made up. */
import { expect, test } from "vitest";
import { admit, type Members, memberId, remove, rightsOf, rightsOfActor } from "../../../controller/access/members.ts";
import { fleetAdmission } from "../../../controller/api/access.ts";
import { encodePlanOptions } from "../../../controller/api/messages/plan-options.ts";
import type { Approval } from "../../../controller/cluster/approvals/approval.ts";
import { MusterError } from "../../../shared/errors.ts";
import { type Caller, LOCAL } from "../../../shared/identity/caller.ts";
import type { Rights } from "../../../shared/roles.ts";
import { FakeOffice, noApprovals } from "./fake-orchestrator.ts";

const NO_OPTIONS = { overrides: [], without: [], leader: null };
const BY = { who: "eve", atMs: 1 };
const PEOPLE: Readonly<Record<string, Rights>> = {
  ann: { role: "operator", clusters: ["bi-prod"] },
  bob: { role: "approver", clusters: null },
  carl: { role: "approver", clusters: ["wh-prod"] },
  dan: { role: "operator", clusters: null },
  vic: { role: "viewer", clusters: null },
};
const members = (without: string | null = null): Members =>
  new Map(
    Object.entries(PEOPLE).map(([name, rights]) => {
      const member = admit(new Map(), { kind: "user", name }, name, rights, BY);
      return [memberId(member), name === without ? remove(member, BY) : member];
    }),
  );
const person = (name: string): Caller => ({
  is: "certified",
  identity: { fleet: "f", kind: "user", name },
  key: name,
});

/** The name that the handler gets, if it gets the call at all. */
function admitted(caller: Caller, method: string, fields: object, { asker = "ann", removed = "" } = {}): string {
  const about = { verb: "stop" as const, reason: "", ticket: "", onPause: "ask" as const };
  const wants = { ...about, kind: "run" as const, clusters: ["bi-prod"], who: asker };
  const status = { is: "waiting" as const };
  const approval: Approval = {
    id: "9f3a2c11",
    wants: { ...wants, options: NO_OPTIONS },
    askedAtMs: 1,
    untilMs: 2,
    status,
  };
  const office = new FakeOffice();
  office.approvals = {
    ...noApprovals,
    get: (name) => {
      if (name === approval.id || name === "bi-prod") return approval;
      throw new MusterError("not-found", name);
    },
  };
  const all = members(removed);
  const rules = {
    rightsOf: (identity: Parameters<typeof rightsOf>[1], key: string) => rightsOf(all, identity, key),
    rightsNow: (name: string) => rightsOfActor(all, name),
  };
  const request = { who: "somebody", ...fields };
  fleetAdmission(office, rules)(method, caller, request, "Fleet");
  return request.who;
}
const approved = (caller: Caller, about = {}) => admitted(caller, "Approve", { approval: "bi-prod" }, about);
const REFUSED = expect.objectContaining({ code: "not-allowed" });

test("an approver approves and starts nothing, an operator may do both", () => {
  expect(approved(person("bob"))).toBe("bob");
  expect(approved(person("dan"))).toBe("dan");
  expect(() => admitted(person("bob"), "StartRun", { cluster: "bi-prod" })).toThrow(REFUSED);
  expect(() => admitted(person("bob"), "AskApproval", { cluster: "bi-prod" })).toThrow(REFUSED);
  expect(admitted(person("ann"), "AskApproval", { cluster: "bi-prod" })).toBe("ann");
});

test("a viewer, an approver of another cluster and a removed one are refused", () => {
  expect(() => approved(person("vic"))).toThrow(REFUSED);
  expect(() => admitted(person("vic"), "Decline", { approval: "bi-prod" })).toThrow(REFUSED);
  expect(() => approved(person("carl"))).toThrow(REFUSED);
  expect(() => approved(person("bob"), { removed: "bob" })).toThrow(REFUSED);
});

test("what a person asked for who was removed since is not approved any more", () => {
  expect(() => approved(person("bob"), { removed: "ann" })).toThrow(REFUSED);
  expect(() => approved(person("bob"), { asker: "vic" })).toThrow(REFUSED);
  expect(approved(person("bob"), { asker: "root for ann@db-admin" })).toBe("bob");
});

test("root proves no name, so root cannot approve; but root alone may go without", () => {
  expect(() => approved(LOCAL)).toThrow(REFUSED);
  const start = { cluster: "bi-prod", withoutApproval: true };
  for (const method of ["StartRun", "StartOrder"]) {
    expect(admitted(LOCAL, method, start)).toBe("root for somebody");
    expect(() => admitted(person("dan"), method, start)).toThrow(REFUSED);
  }
});

test.each([
  { verb: "patch" },
  { verb: "stop", options: encodePlanOptions({ ...NO_OPTIONS, powerOff: true }) },
  { verb: "start", options: encodePlanOptions({ ...NO_OPTIONS, powerOn: true }) },
])("$verb of hosts needs the role for every cluster on them, also for those that it does not name", (request) => {
  const office = new FakeOffice();
  const rules = { rightsOf: () => PEOPLE.ann ?? null, rightsNow: () => null };
  const ask = (method: string) =>
    fleetAdmission(office, rules)(method, person("ann"), { ...request, clusters: ["bi-prod"] }, "Fleet");
  ask("StartOrder");
  office.known = office.known.flatMap((one) => [one, { ...one, cluster: { ...one.cluster, name: "beside" } }]);
  for (const method of ["StartOrder", "AskApproval"]) expect(() => ask(method)).toThrow("role for beside");
});
