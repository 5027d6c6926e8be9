/** A roll sees the leader again before it starts a node, and the majority before it stops one. */
import { expect, test } from "vitest";
import { Fleet } from "../../../../simulation/cases/fleet.ts";
import { dice } from "../../../../simulation/kernel/dice.ts";
import { loadProduct } from "../../../../simulation/products/all.ts";
import { buildGenericScene } from "../../../../simulation/products/any-product.ts";
import { writeCluster } from "../../../../simulation/products/model.ts";

const NODES = ["n1", "n2", "n3", "n4", "n5"];

/** A roll, at the moment when the phase before this action ends. `turn`: 0 is the first node's. `unheard`: whose observations are lost from then on. */
async function rollUntil(product: string, action: string, turn = 0, unheard: "node" | "others" = "node") {
  const { definition } = await loadProduct(product);
  const roles = Object.keys(definition.roles).filter((role) => ["member", "server", "sentinel"].includes(role));
  const text = writeCluster("db", product, Object.fromEntries(NODES.map((node) => [node, roles])), {});
  const scene = buildGenericScene(definition, text, dice(1), "roll", 1);
  const fleet = new Fleet(definition, text, ({ clock }) => scene.world(clock, dice(1)), true);
  const { phases } = await fleet.start("roll");
  const phase = phases.filter((one) => one.action === action)[turn] ?? expect.unreachable();
  const [node = ""] = phase.nodes;
  let isReached = false;
  fleet.onWritten = (_log, _n, event) => {
    if (event.type !== "phase-ended" || phases[event.phase + 1] !== phase) return;
    isReached = true;
    fleet.delivers = (observation) => (observation.node === node ? "node" : "others") !== unheard;
  };
  await fleet.until(() => isReached, `the turn of ${node}`);
  const others = NODES.filter((other) => other !== node);
  const hasBegun = (): boolean => fleet.startedOn(node).some((id) => id.includes(`/${action}/`));
  return { fleet, node, others, hasBegun };
}

test.each([
  { product: "patroni", action: "start", turn: 0 },
  { product: "patroni", action: "start", turn: 4 },
  { product: "redis", action: "start", turn: 0 },
  { product: "galera", action: "start", turn: 0 },
  { product: "mysql", action: "join", turn: 0 },
])("$product: no $action in turn $turn on old observations of the others", async ({ product, action, turn }) => {
  const { fleet, hasBegun } = await rollUntil(product, action, turn, "others");
  expect((await fleet.settled()).status).toMatchObject({
    is: "paused",
    rule: expect.stringMatching(/leads|serve|lives/),
  });
  expect(hasBegun()).toBe(false);
});

test("one other node is probed for a start, without waiting for the step's own probe", async () => {
  const { fleet } = await rollUntil("patroni", "start");
  await fleet.pass(1_500);
  const probed = fleet.delivered.filter(({ observation }) => observation.token >= fleet.run.watermark);
  expect(new Set(probed.map(({ observation }) => observation.node)).size).toBe(1);
});

test("if the node that was asked does not answer, another one may vouch", async () => {
  const { fleet, others, hasBegun } = await rollUntil("galera", "start");
  fleet.delivers = ({ node }) => node !== others[0];
  await fleet.pass(4_000);
  expect(hasBegun()).toBe(true);
});

const GUARDED = [
  { product: "patroni", action: "start", turn: 0 },
  { product: "etcd", action: "stop", turn: 1 },
];

test.each(GUARDED)(
  "$product: a $action that had to wait needs newer observations",
  async ({ product, action, turn }) => {
    const { fleet, node, hasBegun } = await rollUntil(product, action, turn);
    await fleet.pass(1_000);
    fleet.delivers = () => false;
    await fleet.pass(6_000);
    fleet.delivers = (observation) => observation.node === node;
    expect([(await fleet.settled()).status.is, hasBegun()]).toEqual(["paused", false]);
  },
);

test.each(GUARDED)(
  "$product: a lost $action is not sent again once the others are silent",
  async ({ product, action, turn }) => {
    const { fleet, others, hasBegun } = await rollUntil(product, action, turn);
    fleet.delivers = () => true;
    fleet.fate = (_host, kind) => (kind === "execute" ? "lost" : "through");
    await fleet.journalled("the command", (event) => event.type === "command-issued");
    for (const other of others) fleet.host(other).switchOff();
    await fleet.pass(18_000);
    fleet.fate = () => "through";
    await fleet.pass(15_000);
    expect(hasBegun()).toBe(false);
  },
);
