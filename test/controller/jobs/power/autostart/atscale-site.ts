/** AtScale with autostart in virtual time. e1 leads, and the simulator records any harm. */
import { expect } from "vitest";
import { Fleet } from "../../../../simulation/cases/fleet.ts";
import { AtscaleHosts, product, THREE } from "../../../../simulation/products/atscale.ts";
import { writeCluster } from "../../../../simulation/products/model.ts";

export const MINUTE_MS = 60_000;
/** A node then settles in 6 s, and a leader without its store steps down after 3 s. */
const SPEED = 10;
const NODES = { ...THREE, q1: ["query-engine"] };

export async function openAtscale(moreOfFile = "") {
  const text = `${writeCluster("bi", "atscale", NODES)}autostart: true\n${moreOfFile}`;
  const setup = { seed: 1, leader: "e1", start: "up" } as const;
  const fleet = new Fleet(product.definition, text, (site) => new AtscaleHosts(site, setup, SPEED), true);
  const { hosts } = fleet;
  await fleet.plan("start");
  await fleet.pass(5_000);
  const describe = () => fleet.controller.office?.autostart.describe("bi");
  return {
    fleet,
    hosts,
    begun: () => hosts.begun.map(({ node, command }) => `${command.replace("atscale_", "")} ${node}`),
    harms: () => hosts.harms,
    describe,
    async awaitReturn(): Promise<void> {
      const hasStarted = () => fleet.log.length > 0 && fleet.run.plan.verb === "start" && fleet.isSettled();
      if (!(await fleet.clock.until(hasStarted, 6 * MINUTE_MS))) throw new Error(describe()?.sentence);
      expect(fleet.stage.witness.faults).toEqual([]);
      if (fleet.run.status.is !== "ended" || fleet.run.status.how !== "done") throw new Error(fleet.sentence);
    },
    cut(...names: string[]): void {
      for (const name of names) fleet.host(name).losePower(20_000);
    },
  };
}
