/** Simulated hosts with power devices, and a person who stops and starts them. */
import type { PlanOptions } from "../../../../controller/cluster/plan/plan-types.ts";
import { stageSharedHosts } from "../../../simulation/cases/patch-desk.ts";
import type { SharedCluster } from "../../../simulation/cases/shared-hosts.ts";
import { SimPowerDevices } from "../../../simulation/hosts/power-devices.ts";

export const DB = { name: "db", product: "etcd", hosts: ["h1", "h2"] };

export async function stagePower(clusters: readonly SharedCluster[] = [DB], last: readonly string[] = []) {
  let devices!: SimPowerDevices;
  const { world, desk, ran } = await stageSharedHosts(clusters, 1, (stage) => {
    devices = new SimPowerDevices(stage, last);
  });
  const { stage } = world;
  devices.onSwitch = (host, action) => ran.push(`switch ${action} ${host}`);
  const names = clusters.map(({ name }) => name);
  const carryOut = async (verb: string, options: Partial<PlanOptions>, some = names) =>
    (await desk.start(some, options, verb)).join("\n") || (await desk.settle());
  return {
    ...{ world, desk, ran, devices, stage },
    stop: (options = {}, some = names) => carryOut("stop", { powerOff: true, ...options }, some),
    start: (options = {}) => carryOut("start", { powerOn: true, ...options }),
    listOff: () => [...stage.hosts.values()].flatMap(({ name, isOff }) => (isOff ? name : [])).sort(),
    /** At the first event of an order that contains this text, before its writer knows. */
    at: (text: string, act: () => void) =>
      stage.witness.onJobEvent.add(function once(event) {
        if (JSON.stringify(event).includes(text) && stage.witness.onJobEvent.delete(once)) act();
      }),
  };
}
