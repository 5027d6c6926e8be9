/**
 * A thousand nodes in one phase: stopped and started by a real controller's journal, lease, planner and executor through real agents, in the
 * simulation's time. The world judges: it records each command that a host received, and whether the hub was down under a lamp that shines.
 */

import { expect, test } from "vitest";
import { readDefinition } from "../../shared/definition/load-definition.ts";
import type { Yield } from "../../shared/state/observation.ts";
import type { SimClock } from "../simulation/kernel/clock.ts";
import { type Dice, dice } from "../simulation/kernel/dice.ts";
import { Operator } from "../simulation/operator.ts";
import type { Harm, ProductModel, ProductWorld } from "../simulation/products/model.ts";
import { buildScene } from "../simulation/products/model.ts";
import { Stage } from "../simulation/stage.ts";

const LAMPS = 1_000;
const ENDS_WITHIN_MS = 30 * 60_000;

const definition = readDefinition(
  "lamps.yaml",
  `
product: lamps
title: Lamps
source: made up
roles: { hub: { title: Hub, min: 1 }, lamp: { title: Lamp } }
actions:
  on: { run: [/bin/on, "{node}"], goal: lit }
  off: { run: [/bin/off, "{node}"], goal: dark }
probes:
  light: { tcp: ["1"] }
conditions:
  lit: { says: it shines, all: [{ that: light.on, says: '"shines"', else: '"is dark"' }] }
  dark: { says: it is dark, all: [{ that: "!light.on", says: '"is dark"', else: '"shines"' }] }
procedures:
  stop:
    phases:
      - { phase: Roll call, on: all, do: check-roll-call, within: 5m, why: as every product }
      - { phase: Lamps, on: { roles: [lamp] }, do: off, mode: parallel, within: 10m, why: they hang on the hub }
      - { phase: Hub, on: { roles: [hub] }, do: off, within: 5m, why: last }
  start:
    phases:
      - { phase: Roll call, on: all, do: check-roll-call, within: 5m, why: as every product }
      - { phase: Hub, on: { roles: [hub] }, do: on, within: 5m, why: first }
      - { phase: Lamps, on: { roles: [lamp] }, do: on, mode: parallel, within: 10m, why: they hang on the hub }
  restart: { parts: [stop, start] }
`,
);

class Hall implements ProductWorld {
  readonly harms: Harm[] = [];

  readonly received: string[] = [];
  readonly #lit: Set<string>;
  readonly #clock: SimClock;
  readonly #dice: Dice;

  constructor(nodes: readonly string[], clock: SimClock, chance: Dice) {
    this.#lit = new Set(nodes);
    this.#clock = clock;
    this.#dice = chance;
  }

  async run(node: string, action: string): Promise<number> {
    this.received.push(`${action} ${node}`);
    await this.#clock.sleep(this.#dice.between(1_000, 4_000));
    if (action === "on") this.#lit.add(node);
    else this.#lit.delete(node);
    if (this.#lit.size > 0 && !this.#lit.has("hub"))
      this.harms.push({ atMs: this.#clock.nowMs, harm: "no-hub", node, message: `${this.#lit.size} lamps without it` });
    return 0;
  }

  async probe(node: string, probe: string): Promise<Yield> {
    await this.#clock.sleep(this.#dice.between(5, 50));
    if (probe === "light") return { result: "seen", value: { on: this.#lit.has(node), ports: [] } };
    const ready = { ok: true, reason: "", argv: [] };
    const actions = { on: ready, off: ready };
    return {
      result: "seen",
      value: { digest: definition.digest, runner: "systemd", user: { name: null, exists: true }, actions },
    };
  }
}

test("a thousand nodes of one phase are stopped and started in order, each command once", {
  timeout: 600_000,
}, async () => {
  const lamps = Array.from({ length: LAMPS }, (_, i) => `l-${String(i + 1).padStart(4, "0")}`);
  const nodes = ["hub", ...lamps];
  const text = `cluster: hall\nproduct: lamps\nnodes:\n  hub: { roles: [hub] }\n${lamps.map((name) => `  ${name}: { roles: [lamp] }`).join("\n")}\n`;
  const scene = buildScene(definition, { text, verb: "restart" }, (site) => new Hall(nodes, site.clock, site.dice));
  const model: ProductModel = { name: "lamps", definition, draw: () => scene, measured: scene };
  const draw = dice(1);
  const stage = new Stage({ model, scene, dice: draw.fork(), controllers: 1 });
  const operator = new Operator(stage, draw.fork());
  await stage.someoneLeads();
  await operator.apply(text);
  const before = process.cpuUsage();
  const planned = await operator.start("restart", null);
  expect(planned).toMatchObject({ is: "done", value: { refused: [] } });
  await stage.clock.until(
    () => operator.run?.status.is === "ended" || operator.run?.status.is === "paused",
    ENDS_WITHIN_MS,
  );
  const { user, system } = process.cpuUsage(before);
  console.log(
    `${nodes.length} nodes, 2 commands each: ${((user + system) / 2_000 / nodes.length).toFixed(2)} ms of CPU a step`,
  );
  expect(operator.run?.status, operator.sentence).toMatchObject({ is: "ended", how: "done" });
  expect(stage.witness.faults).toEqual([]);
  const { harms, received } = stage.world as Hall;
  expect(harms).toEqual([]);
  const sent = (action: string) => received.filter((one) => one.startsWith(`${action} `));
  expect(received.slice(0, LAMPS).toSorted()).toEqual(lamps.map((name) => `off ${name}`));
  expect(received.slice(LAMPS, LAMPS + 2)).toEqual(["off hub", "on hub"]);
  expect(received.slice(LAMPS + 2).toSorted()).toEqual(lamps.map((name) => `on ${name}`));
  expect([sent("off").length, sent("on").length]).toEqual([nodes.length, nodes.length]);
});
