/**
 * AtScale for the simulation: generates clusters. The model is in atscale/world.ts, its harm rules in atscale/harms.ts.
 */
import { fileURLToPath } from "node:url";
import { loadDefinition } from "../../../shared/definition/load-definition.ts";
import type { Dice } from "../kernel/dice.ts";
import { AtscaleWorld } from "./atscale/world.ts";
import type { ProductModel, ProductScene } from "./model.ts";

const definition = loadDefinition(
  fileURLToPath(new URL("../../../shared/products/atscale/product.yaml", import.meta.url)),
);

export type AtscaleRole = "coordinator" | "engine" | "query-engine";
export type AtscaleNodes = Readonly<Record<string, readonly AtscaleRole[]>>;

const THREE: AtscaleNodes = { c1: ["coordinator"], e1: ["engine"], e2: ["engine"] };
const FOUR: AtscaleNodes = { ...THREE, e3: ["engine"] };
const FIVE: AtscaleNodes = { ...THREE, q1: ["query-engine"], q2: ["query-engine"] };
const SIX: AtscaleNodes = { ...FIVE, q3: ["query-engine"] };

export const product: ProductModel = {
  name: "atscale",
  definition,
  draw,
  measured: sceneOf({ nodes: SIX, verb: "restart", leader: "e1", balancer: false, downFirst: null, overtakenBy: null }),
  reads: (scene, node, condition) => {
    const roles = rolesIn(scene, node);
    switch (condition) {
      case "stopped":
        return ["services", "processes", "ports"];
      case "up":
        return [
          "services",
          ...(roles.includes("coordinator") ? [] : ["ping"]),
          ...(roles.includes("engine") ? ["postgres"] : []),
        ];
      default:
        return ["balancer"];
    }
  },
};

function draw(dice: Dice): ProductScene {
  const verb = dice.pick(["stop", "restart", "restart", "start"]);
  const nodes = dice.pick([THREE, THREE, FOUR, FIVE, SIX]);
  const leader = dice.pick(Object.keys(nodes).filter((name) => name.startsWith("e")));
  const downFirst = verb === "stop" && "q1" in nodes && dice.chance(0.4) ? "q1" : null;
  const scene = { nodes, verb, leader, balancer: dice.chance(0.3), downFirst };
  const others = Object.keys(nodes).filter((name) => name.startsWith("e") && name !== leader);
  const overtakenBy = verb === "start" && others.length > 0 && dice.chance(0.4) ? dice.pick(others) : null;
  return sceneOf({ ...scene, overtakenBy });
}

interface Drawn {
  readonly nodes: AtscaleNodes;
  readonly verb: string;
  readonly leader: string;
  readonly balancer: boolean;
  readonly downFirst: string | null;
  /** Before a power loss this node had taken over, without Muster's knowledge. */
  readonly overtakenBy: string | null;
}

export const withBalancer = sceneOf({
  nodes: FIVE,
  verb: "restart",
  leader: "e1",
  balancer: true,
  downFirst: null,
  overtakenBy: null,
});

function sceneOf({ nodes, verb, leader, balancer, downFirst, overtakenBy }: Drawn): ProductScene {
  const lines = Object.entries(nodes).map(([name, roles]) => `  ${name}: { roles: [${roles.join(", ")}] }`);
  const options = balancer ? "options: { balancer: true }\n" : "";
  const text = `cluster: bi\nproduct: atscale\nnodes:\n${lines.join("\n")}\n${options}`;
  const up = verb !== "start";
  return {
    cluster: "bi",
    text,
    otherText: `# seen to by another hand\n${text}`,
    verb,
    hosts: Object.fromEntries(Object.keys(nodes).map((name) => [name, name])),
    leader: up || overtakenBy !== null ? null : leader,
    world: (clock, dice) =>
      new AtscaleWorld({ nodes, leader, overtakenBy, up, downFirst, balancer, clock, dice, definition }),
  };
}

/** Names show the role here: c, e, q. */
function rolesIn(_scene: ProductScene, node: string): readonly AtscaleRole[] {
  return [node.startsWith("c") ? "coordinator" : node.startsWith("e") ? "engine" : "query-engine"];
}
