/**
 * A start in Patroni's maintenance mode: Postgres does not come up, and the run names the cause and the command that ends it.
 */
import { expect, test } from "vitest";
import { resolveBinding } from "../../../../../controller/cluster/observations/bindings.ts";
import { latestObservations } from "../../../../../controller/cluster/observations/observation-store.ts";
import { choicesOf } from "../../../../../controller/cluster/run/pause-options.ts";
import { atscaleScene } from "../../../../simulation/cases/scenes.ts";
import { THREE } from "../../../../simulation/products/atscale.ts";
import { writeCluster } from "../../../../simulation/products/model.ts";

const RESUME = "/opt/atscale/current/bin/database/patronictl -c /opt/atscale/conf/patroni.yml resume";

async function startedInMaintenanceMode() {
  const scene = atscaleScene({ nodes: THREE, leader: "e2", start: "stopped" });
  scene.hosts.fault("*:paused");
  await scene.fleet.start("start", { leader: "e2" });
  const run = await scene.fleet.settled();
  return { ...scene, run };
}

test("the run pauses as soon as it is seen, names maintenance mode and says how to end it", async () => {
  const { fleet, run, begun } = await startedInMaintenanceMode();
  expect(run.status).toMatchObject({ is: "paused", rule: "blocked", node: "e2" });
  expect(run.status.is === "paused" && run.status.reason).toBe(
    "e2 will not be up without your help: Patroni is in maintenance mode, and will not start Postgres",
  );
  expect(begun()).toEqual(["start c1", "start e2"]);
  const [first, ...others] = choicesOf(run, fleet.definition);
  expect(first?.does).toContain(RESUME);
  expect([first, ...others].map((choice) => choice?.command)).toEqual(["muster resume bi.1", "muster abort bi.1"]);
  const lasted = fleet.log.findLast(({ event }) => event.type === "paused")?.atMs ?? Number.POSITIVE_INFINITY;
  const issued = fleet.log.find(({ event }) => event.type === "command-issued" && event.node === "e2")?.atMs ?? 0;
  expect(lasted - issued).toBeLessThan(2 * 60_000);
});

test("once Patroni is resumed the run continues, and starts nothing twice", async () => {
  const { fleet, hosts, begun, harms } = await startedInMaintenanceMode();
  hosts.fault("*:paused", false);
  await fleet.ask({ do: "resume", who: "ann", accept: [] });
  expect((await fleet.settled()).status, fleet.sentence).toMatchObject({ is: "ended", how: "done" });
  expect(begun()).toEqual(["start c1", "start e2", "start e1"]);
  expect(harms()).toEqual([]);
});

test("a start that is planned while it can be seen is refused once, with the same command and no way around it", async () => {
  const { fleet } = await startedInMaintenanceMode();
  await fleet.ask({ do: "abort", who: "ann", reason: "enough" });
  await fleet.settled();
  for (const leader of [null, "e2"]) {
    const { refused } = await fleet.plan("start", { leader });
    expect(refused).toEqual([
      {
        rule: "blocked",
        message: "e2 will not be up without your help: Patroni is in maintenance mode, and will not start Postgres",
        passesWhen: expect.stringContaining(RESUME),
        override: null,
      },
    ]);
  }
});

test("maintenance mode is reported even without a leader", async () => {
  const { fleet } = await startedInMaintenanceMode();
  const readObservation = latestObservations(fleet.view, fleet.cluster.name, fleet.clock.now());
  const leader = resolveBinding(fleet.cluster, fleet.definition, "leader", readObservation);
  expect(leader).toMatchObject({ is: "absent", about: "MAINTENANCE MODE ON" });
});

test("a block that only one observation shows does not pause the run", async () => {
  const { fleet, hosts, begun } = atscaleScene({ nodes: THREE, leader: "e2" });
  await fleet.start("stop");
  await fleet.until(() => begun().includes("stop e1"), "e1 is told to stop");
  hosts.fault("*:paused");
  await fleet.until(() => /Checking e1 again|without your help/.test(fleet.sentence), "the block is first seen");
  const { postgres } = hosts.world.hosts.e1 ?? {};
  if (postgres) postgres.phase = "off";
  hosts.fault("*:paused", false);
  expect((await fleet.settled()).status, fleet.sentence).toMatchObject({ is: "ended", how: "done" });
});

test("a stop whose replica's Postgres is left running says so, and how it is shut down without losing a row", async () => {
  const { fleet, hosts, begun, harms } = atscaleScene({ nodes: THREE, leader: "e2" });
  await fleet.start("stop");
  await fleet.until(() => begun().includes("stop e1"), "e1 is told to stop");
  hosts.fault("*:paused");
  const run = await fleet.settled();
  expect(run.status).toMatchObject({ is: "paused", rule: "blocked", node: "e1" });
  expect(run.status.is === "paused" && run.status.reason).toBe(
    "e1 will not be stopped without your help: Patroni has exited and Postgres still runs, as it does in maintenance mode",
  );
  const [first] = choicesOf(run, fleet.definition);
  expect(first?.does).toContain("kill -INT $(head -1 /opt/atscale/data/postgres/postmaster.pid)");

  const { postgres } = hosts.world.hosts.e1 ?? {};
  if (postgres) postgres.phase = "off";
  await fleet.ask({ do: "resume", who: "ann", accept: [] });
  expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "paused", node: "e2" });
  hosts.fault("*:paused", false);
  await fleet.ask({ do: "resume", who: "ann", accept: [] });
  expect((await fleet.settled()).status, fleet.sentence).toMatchObject({ is: "ended", how: "done" });
  expect(begun()).toEqual(["stop e1", "stop e2", "stop c1"]);
  expect(harms()).toEqual([]);
});

test("a start sees a Postgres that was left running as running: it is ahead of its order", async () => {
  const { fleet, hosts, begun } = atscaleScene({ nodes: THREE, leader: "e2" });
  await fleet.start("stop");
  await fleet.until(() => begun().includes("stop e1"), "e1 is told to stop");
  hosts.fault("*:paused");
  await fleet.settled();
  await fleet.ask({ do: "abort", who: "ann", reason: "enough" });
  hosts.fault("*:paused", false);
  await fleet.start("stop", { without: ["e1"], overrides: ["failover:e1"] });
  expect((await fleet.settled()).status, fleet.sentence).toMatchObject({ is: "ended", how: "done" });
  const { refused } = await fleet.plan("start", { leader: "e2" });
  expect(refused.map(({ message }) => message)).toEqual(["e1 is already up, but c1 must start first"]);
});

test("the remedy uses the paths of the cluster file", async () => {
  const options = { root: "/srv/as", patronictl: "py/ctl", patroniConfig: "p.yml" };
  const { fleet } = atscaleScene({ text: writeCluster("bi", "atscale", THREE, options), faults: ["*:paused"] });
  const { refused } = await fleet.plan("stop");
  expect(refused.map(({ passesWhen }) => passesWhen)).toContainEqual(
    expect.stringContaining("/srv/as/py/ctl -c /srv/as/p.yml resume"),
  );
});
