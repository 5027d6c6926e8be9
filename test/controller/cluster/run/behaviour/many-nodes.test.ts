/** A cluster with more nodes than one roll call, one write to the journal and one turn of calls take. */
import { expect, test } from "vitest";
import {
  copyObservations,
  freshObservations,
} from "../../../../../controller/cluster/observations/observation-store.ts";
import { atscaleScene } from "../../../../simulation/cases/scenes.ts";
import { type Nodes, THREE } from "../../../../simulation/products/atscale.ts";

test("every node answers the roll call before the first command, and is started once", { tags: ["long"] }, async () => {
  const more = Array.from({ length: 260 }, (_, i) => [`q${i}`, ["query-engine"]]);
  const nodes: Nodes = { ...THREE, ...Object.fromEntries(more) };
  const names = Object.keys(nodes);
  const { fleet, hosts, begun, harms } = atscaleScene({ nodes, start: "stopped" });
  await fleet.start("start", { leader: "e1" });
  await fleet.until(() => fleet.run.open.size > 0, "the first command");
  expect(fleet.events().filter(({ type }) => type === "step-seen")).toHaveLength(names.length);
  await fleet.until(() => hosts.begun.length === names.length, "every command");
  expect(begun().toSorted()).toEqual(names.map((name) => `start ${name}`).toSorted());
  expect(harms()).toEqual([]);
});

test("the copy from which a plan is made does not change with later observations", async () => {
  const { fleet } = atscaleScene({ nodes: THREE });
  await fleet.start("stop");
  const demand = { watermark: 0, maxAgeMs: Number.POSITIVE_INFINITY, now: fleet.clock.now() };
  const read = freshObservations(copyObservations(fleet.view), "bi", demand);
  const before = read("e1", "services");
  await fleet.settled();
  expect(freshObservations(fleet.view, "bi", demand)("e1", "services")).not.toEqual(before);
  expect(read("e1", "services")).toEqual(before);
});
