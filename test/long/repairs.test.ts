/** What a rehearsal promises, for every fault of the products' simulators, in virtual time: clear it, continue, and the run ends well. */
import { describe, expect, test } from "vitest";
import { choicesOf } from "../../controller/cluster/run/pause-options.ts";
import { faults as atscale } from "../../controller/rehearsal/simulator/products/atscale/world/faults.ts";
import { faults as ocient } from "../../controller/rehearsal/simulator/products/ocient/world/faults.ts";
import { faults as singlestore } from "../../controller/rehearsal/simulator/products/singlestore/world/faults.ts";
import type { Fleet } from "../simulation/cases/fleet.ts";
import { atscaleScene, ocientScene, singlestoreScene } from "../simulation/cases/scenes.ts";
import { writeCluster } from "../simulation/products/model.ts";

/** Between the repair and the next command: enough for a leaf to recover and be attached. */
const SETTLES_MS = 600_000;

const PRODUCTS = [
  {
    product: "atscale",
    faults: atscale,
    build: atscaleScene,
    nodes: { c1: ["coordinator"], e1: ["engine"], e2: ["engine"] },
    node: "e2",
  },
  {
    product: "ocient",
    faults: ocient,
    build: ocientScene,
    nodes: { s1: ["administrator", "sql"], f1: ["foundation"], l1: ["loader"] },
    node: "s1",
  },
  {
    product: "singlestore",
    faults: singlestore,
    build: singlestoreScene,
    nodes: { m1: ["master-aggregator"], l1: ["leaf"], l2: ["leaf"] },
    node: "l1",
  },
];

/** Resumes, and repeats the node's command if that was not enough and the pause offers it. */
async function continueRun(fleet: Fleet): Promise<void> {
  for (const wanted of ["resume", "retry"] as const) {
    const choice = choicesOf(fleet.run, fleet.definition).find(({ asks }) => asks === wanted);
    if (!choice) continue;
    await fleet.ask({ do: wanted, who: "ann", accept: choice.accept ?? [], node: choice.node ?? "" });
    await fleet.settled();
  }
}

describe.each(PRODUCTS)("$product", ({ product, faults, build, nodes, node }) => {
  test.each(Object.keys(faults))("%s, once cleared, holds up no restart", { timeout: 300_000 }, async (name) => {
    const fault = `${node}:${name}${name.endsWith("=") ? 1 : ""}`;
    const { fleet, hosts } = build({ text: writeCluster("lab", product, nodes, {}), faults: [fault] });
    const repair = async (): Promise<void> => {
      hosts.fault(fault, false);
      await fleet.pass(SETTLES_MS);
    };
    if ((await fleet.plan("restart")).refused.length > 0) await repair();
    if (name === "dead-host") {
      await fleet.start("start");
      await fleet.settled();
    }
    await fleet.start("restart");
    if ((await fleet.settled()).status.is === "paused") {
      await repair();
      await continueRun(fleet);
    }
    expect(fleet.run.status, fleet.sentence).toMatchObject({ is: "ended", how: "done" });
  });
});
