/** What the simulator made of a definition records when somebody acts in a wrong order. */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { rehearsedDefinition } from "../../../../../controller/rehearsal/simulator/any-product/rehearsed-definition.ts";
import { faults } from "../../../../../controller/rehearsal/simulator/any-product/world/faults.ts";
import { beginWorld, type World } from "../../../../../controller/rehearsal/simulator/any-product/world/state.ts";
import { step } from "../../../../../controller/rehearsal/simulator/any-product/world/step.ts";
import { loadDefinition, readDefinition } from "../../../../../shared/definition/load-definition.ts";
import { VirtualModel } from "../virtual-model.ts";

function rehearsed(product: string) {
  const file = fileURLToPath(new URL(`../../../../../shared/products/${product}/product.yaml`, import.meta.url));
  return readDefinition(join("copy", "product.yaml"), JSON.stringify(rehearsedDefinition(loadDefinition(file))));
}

class Members extends VirtualModel<World> {
  constructor(procedure: string, product = "patroni", roles = ["member"], leftOut: string[] = []) {
    const member = (name: string) => ({ [name]: { roles, member: name } });
    const nodes = { ...member("a"), ...member("b"), ...member("c") };
    const definition = rehearsed(product);
    const setup = { cluster: "pg", seed: 1, start: "up", nodes, definition, leftOut } as const;
    super({ faults, step }, beginWorld({ ...setup, boundNodes: { leader: "a", primary: "a" }, procedure }));
  }

  /** Runs the command, and waits for its goal. */
  act(node: string, action: string): void {
    this.run(node, "simulated", node, action);
    this.pass(60_000);
  }

  shows(node: string): string[] {
    return JSON.parse(this.run(node, "simulated", node, "--look").out).shows;
  }
}

test("a stop and a start in the definition's order do no harm", () => {
  const members = new Members("restart");
  for (const node of ["b", "c", "a"]) members.act(node, "stop");
  expect(members.shows("a")).toEqual(["stopped"]);
  for (const node of ["a", "b", "c"]) members.act(node, "start");
  expect(members.shows("b")).toEqual(expect.arrayContaining(["up", "leads", "has-successor", "synchronous-chosen"]));
  expect(members.shows("b")).not.toContain("stopped");
  expect(members.harms).toEqual([]);
});

test("what prepares a start leaves the node stopped", () => {
  const members = new Members("restart", "galera");
  members.act("a", "stop");
  members.act("a", "vouch");
  expect(members.shows("a")).toEqual(expect.arrayContaining(["stopped", "vouched"]));
});

test("the leader's stop before that of a replica is harm", () => {
  const members = new Members("stop");
  members.act("b", "stop");
  members.act("a", "stop");
  expect(members.harms).toEqual(["out-of-order"]);
});

test.each([
  ["etcd", ["two-at-once", "no-majority"]],
  ["rabbitmq", ["two-at-once", "no-majority"]],
  ["patroni", ["two-at-once"]],
])(
  "a roll of %s that takes two nodes at once is harm, and so is the loss of a majority that it needs",
  (product, harms) => {
    const members = new Members("roll", product);
    members.act("b", "stop");
    members.act("c", "stop");
    expect(members.harms).toEqual(harms);
  },
);

test("an exit code does not mean that the goal is reached", () => {
  const members = new Members("stop");
  members.fault("b:never-reaches");
  members.act("b", "stop");
  expect(members.shows("b")).toEqual(["stopping"]);
  members.fault("b:never-reaches", false);
  members.pass(60_000);
  expect(members.shows("b")).toEqual(["stopped"]);
});

test("where copies are sets, a bootstrap from a stale one is harm, and so is a second bootstrap", () => {
  const members = new Members("", "mysql");
  for (const action of ["stop", "start"]) for (const node of ["b", "c", "a"]) members.act(node, action);
  for (const node of ["b", "a"]) members.act(node, "bootstrap");
  expect(members.harms).toEqual(["stale-first", "second-cluster"]);
});

test("naming the master to a stale replica is no harm while all are down, but starting it is", () => {
  const members = new Members("", "redis", ["server"]);
  for (const node of ["b", "c", "a"]) members.act(node, "stop");
  members.act("b", "set-master");
  expect(members.harms).toEqual([]);
  members.act("b", "start");
  expect(members.harms).toEqual(["stale-first"]);
});

test("a stale replica does no harm by starting beside a leader that the run leaves out", () => {
  const members = new Members("restart", "redis", ["server"], ["a"]);
  for (const node of ["b", "c"]) members.act(node, "stop");
  members.act("b", "start");
  expect(members.harms).not.toContain("stale-first");
});

test("a member whose server is stopped cannot join", () => {
  const members = new Members("restart", "mysql");
  for (const action of ["stop", "join"]) members.act("b", action);
  expect(members.shows("b")).not.toContain("up");
});

test("the primary must leave last, unless its server has restarted and there is no group", () => {
  const serving = new Members("stop", "mysql");
  serving.act("a", "leave");
  expect(serving.harms).toEqual(["out-of-order"]);
  const members = new Members("restart", "mysql");
  for (const action of ["leave", "stop", "start"]) for (const node of ["b", "c", "a"]) members.act(node, action);
  members.act("a", "leave");
  expect(members.harms).toEqual([]);
});

test.each([
  ["galera", "start"],
  ["patroni", "start"],
  ["mysql", "join"],
])("a node of %s that loses its donor while it joins does not come up", (product, action) => {
  const members = new Members("", product);
  for (const node of ["b", "c"]) members.act(node, "stop");
  if (action === "join") members.act("b", "start");
  members.run("b", "simulated", "b", action);
  members.fault("a:dead-host");
  members.pass(60_000);
  expect(members.shows("b")).toContain("stopped");
});
