/** Two clusters behind a UPS, in virtual time: app needs db. */
import { expect } from "vitest";
import type { Orchestrator } from "../../../../../controller/server/orchestrator.ts";
import { PatchDesk } from "../../../../simulation/cases/patch-desk.ts";
import { SharedHosts, writeSharedCluster } from "../../../../simulation/cases/shared-hosts.ts";
import { SimUpsd } from "../../../../simulation/controllers/upsd.ts";
import { SimPowerDevices } from "../../../../simulation/hosts/power-devices.ts";
import { dice } from "../../../../simulation/kernel/dice.ts";

const CLUSTERS = [
  { name: "db", product: "etcd", hosts: ["a", "b", "c"] },
  { name: "app", product: "etcd", hosts: ["d"], needs: ["db"] },
];
export const NODES = ["app-d", "db-a", "db-b", "db-c"];

/** `more`: further keys of both cluster files. */
export async function openSite({ settings = {}, controllers = 1, armed = true, more = "" } = {}) {
  const world = new SharedHosts(CLUSTERS, { dice: dice(1), controllers, looksOnBeat: true });
  const { stage } = world;
  const upsd = new SimUpsd(stage.controllers, { onlineFor: "5s", ...settings });
  const devices = new SimPowerDevices(stage);
  const desk = new PatchDesk(stage);
  /** The stops and starts that the hosts really ran. */
  const ran: string[] = [];
  world.onCommand = (_, action, node) => void (/^(stop|start)$/.test(action) && ran.push(`${action} ${node}`));
  for (const cluster of CLUSTERS) await desk.apply(writeSharedCluster(cluster) + more);
  if (armed) await desk.call(({ ups }) => ups.arm("ann", "CHG-7"));
  const office = () => stage.leader?.office as Orchestrator;
  const ups = () => office().ups.describe();
  const until = async (condition: () => boolean) => {
    for (let turns = 0; !(stage.leader && condition()); turns += 1) {
      if (turns > 5_000) throw new Error(`never came: ${JSON.stringify(ups())}`);
      await stage.pass(1_000);
    }
    expect(stage.witness.faults).toEqual([]);
  };
  return {
    ...{ world, stage, upsd, devices, desk, ran, office, ups, until },
    running: () => NODES.filter((node) => !world.isStopped(node)),
    alarms: () => ups().alarms.map(({ reason }) => reason),
    /** Sets `ups.status`, and waits for the phase. */
    reach: (status: string | null, phase: string) => {
      upsd.status = status;
      return until(() => ups().phase === phase);
    },
    hold: (status: string | null, seconds: number) => {
      upsd.status = status;
      return stage.pass(seconds * 1000);
    },
    /** A person's order, to its end. */
    order: async (...request: Parameters<PatchDesk["start"]>) => {
      expect(await desk.start(...request)).toEqual([]);
      await until(() => office().jobs.all()[0]?.status.is === "ended");
    },
  };
}
