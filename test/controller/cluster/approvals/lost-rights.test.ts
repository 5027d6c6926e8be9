/** Orders of people who lose their role, in virtual time with a real list of members. Judged by the commands that hosts ran. */
import { expect, test } from "vitest";
import { FleetIdentity } from "../../../../controller/access/fleet-identity.ts";
import { memberCalls } from "../../../../controller/api/handlers/member-handler.ts";
import { localCalls } from "../../../../controller/api/local-calls.ts";
import { findLostRights } from "../../../../controller/cluster/approvals/lost-rights.ts";
import type { Orchestrator } from "../../../../controller/server/orchestrator.ts";
import { systemClock } from "../../../../shared/clock.ts";
import { LOCAL } from "../../../../shared/identity/caller.ts";
import { stageSharedHosts } from "../../../simulation/cases/patch-desk.ts";
import { writeSharedCluster } from "../../../simulation/cases/shared-hosts.ts";
import { createTemporaryFolder } from "../../../support/temporary-folder.ts";

const windows = { zone: "UTC", open: ["daily 22:00 for 4h"], closed: [] };
const DB = { name: "db", product: "etcd", hosts: ["h1", "h2", "h3"], windows };
const WAIT = { overrides: [], without: [], leader: null, inWindow: true };

/** At noon. Ann, bob and eve are operators. */
async function openFleet() {
  const fleet = new FleetIdentity(createTemporaryFolder(), { fleet: "f", kind: "controller", name: "c" });
  for (const name of ["ann", "bob", "eve"])
    fleet.invite({ kind: "user", name, role: "operator", clusters: null, who: "root" }, 0);
  const { world, desk, ran } = await stageSharedHosts([DB], 1, ({ controllers }) => {
    for (const controller of controllers) controller.fleet = fleet;
  });
  const office = () => world.stage.leader?.office as Orchestrator;
  const handlers = memberCalls(fleet, String, systemClock, office);
  const { call } = localCalls(
    () => {},
    (name) => Reflect.get(handlers, name),
  );
  const setTime = (time: string) => world.setWall(Date.parse(`2027-05-01T${time}Z`));
  setTime("12:00");
  return {
    ...{ desk, ran, office, setTime },
    remove: (name: string) => call("RemoveMember", { kind: "user", name, who: "root" }, LOCAL),
    setRole: (role: string, scope: string[]) => call("SetRole", { name: "ann", role, scope, who: "root" }, LOCAL),
    resume: (who: string) => desk.call(({ jobs }) => jobs.request("order.1", { do: "resume", who })),
    settle: async () => {
      await desk.until(() => office().jobs.find("order.1")?.status.is !== "running");
      return office().jobs.find("order.1")?.status;
    },
  };
}

type Fleet = Awaited<ReturnType<typeof openFleet>>;
const PAUSED = { is: "paused", rule: "rights-lost" };

test.each<[string, (fleet: Fleet) => ReturnType<Fleet["remove"]>]>([
  ["removed", ({ remove }) => remove("ann")],
  ["lowered", ({ setRole }) => setRole("approver", [])],
  ["limited to another cluster", ({ setRole }) => setRole("admin", ["other"])],
])("the waiting order of a user who is %s is named, and waits for a person", async (_, change) => {
  const fleet = await openFleet();
  expect(await fleet.desk.start(["db"], WAIT, "stop")).toEqual([]);
  expect((await fleet.setRole("operator", ["db"])).warnings).toEqual([]);
  expect((await change(fleet)).warnings).toEqual([expect.stringContaining("order.1 (stop db)")]);
  fleet.setTime("22:00");
  expect([await fleet.settle(), fleet.ran]).toMatchObject([PAUSED, []]);
  await fleet.resume("bob");
  expect([await fleet.settle(), fleet.ran.length > 0]).toMatchObject([{ how: "done" }, true]);
});

test("an approval ends with the approver's role, and whoever asked cannot replace it", async () => {
  const fleet = await openFleet();
  await fleet.desk.apply(`${writeSharedCluster(DB)}\napproval: [stop]\n`);
  const wants = { verb: "stop" as const, clusters: ["db"], options: WAIT, who: "ann", reason: "", ticket: "" };
  const { id } = await fleet.desk.call(({ approvals }) =>
    approvals.ask({ ...wants, kind: "order", onPause: "ask" }, ""),
  );
  await fleet.desk.call(({ approvals }) => approvals.approve(id, { who: "bob", shown: "" }));
  expect((await fleet.remove("bob")).warnings).toEqual([expect.stringContaining("order.1")]);
  fleet.setTime("22:00");
  expect(await fleet.settle()).toMatchObject(PAUSED);
  await fleet.resume("ann");
  expect([await fleet.settle(), fleet.ran]).toMatchObject([PAUSED, []]);
  await fleet.resume("eve");
  expect(await fleet.settle()).toMatchObject({ how: "done" });
});

test("a patch returns the host that it has begun, and takes no other", async () => {
  const fleet = await openFleet();
  fleet.setTime("22:00");
  await fleet.desk.start(["db"]);
  await fleet.desk.until(() => fleet.ran.some((line) => line.startsWith("patch")));
  await fleet.remove("ann");
  expect(await fleet.settle()).toMatchObject(PAUSED);
  expect(fleet.ran.map((line) => line.split(" ")[0])).toEqual(["stop", "patch", "reboot", "start"]);
});

test("an armed UPS is named when its admin goes, and its orders need nobody", async () => {
  const { office, remove } = await openFleet();
  const { ups } = office();
  const disarmed = ups.describe();
  ups.describe = () => ({ ...disarmed, armed: true, who: "ann" });
  expect((await remove("bob")).warnings).toEqual([]);
  expect((await remove("ann")).warnings).toEqual([expect.stringContaining("stays armed")]);
  expect(findLostRights({ who: "the UPS", approval: { is: "armed", who: "ann" } }, ["db"], () => null)).toBeNull();
});
