/**
 * A definition changes while a run is open, on one host after the other and on the controller.
 *
 * @module-tag long
 */

import { expect, test, vi } from "vitest";
import type { SimHost } from "./hosts/host.ts";
import { dice } from "./kernel/dice.ts";
import { Operator } from "./operator.ts";
import { allProducts } from "./products/all.ts";
import { product as atscale } from "./products/atscale.ts";
import { Stage } from "./stage.ts";
import { playStorm } from "./storm/play-storm.ts";
import { drawScript } from "./storm/script.ts";
import { exchanged, newerThan, type OnDisk } from "./upgrades.ts";

const newer = newerThan(atscale.definition).digest;

async function staged(looksOnBeat = false) {
  const stage = new Stage({ model: atscale, scene: atscale.measured, dice: dice(3), controllers: 1, looksOnBeat });
  const operator = new Operator(stage, dice(4));
  await stage.someoneLeads();
  await operator.apply(stage.scene.text);
  return { stage, operator };
}

interface Part {
  onDisk: OnDisk;
  killAgent?: () => void;
  kill?: () => void;
}
/** `keeps`: false for a version of Muster that does not keep the definition before. */
function upgrade(part: Part, keeps = true): void {
  const [installed, ...earlier] = exchanged(part.onDisk, atscale.definition);
  part.onDisk = keeps ? [installed, ...earlier] : [installed];
  part.killAgent?.();
  part.kill?.();
}

const ended = (stage: Stage, operator: Operator) =>
  stage.clock.until(() => ["paused", "ended"].includes(operator.run?.status.is ?? ""), 900_000);

test.each(["its controller", "its hosts", "both"])(
  "a run goes on as planned after an upgrade of %s in each phase",
  async (which) => {
    for (const started of [0, 1, 3, 6]) {
      const { stage, operator } = await staged();
      await operator.start("restart", null);
      await stage.clock.until(() => stage.witness.starts.length >= started, 600_000);
      if (which !== "its controller") for (const host of stage.hosts.values()) upgrade(host);
      if (which !== "its hosts") for (const controller of stage.controllers) upgrade(controller);
      await stage.clock.until(() => stage.leader !== null && operator.run !== null, 60_000);
      await ended(stage, operator);
      expect(operator.run?.status).toMatchObject({ is: "ended", how: "done" });
      expect(stage.witness.faults).toEqual([]);
    }
  },
  60_000,
);

test("while one host has only the old definition, the cluster is stopped with that, and the plan says so", async () => {
  const { stage, operator } = await staged();
  const [late, ...others] = stage.hosts.values();
  for (const host of others) upgrade(host);
  for (const controller of stage.controllers) upgrade(controller);
  await stage.pass(60_000);
  const stop = await operator.start("stop", null);
  expect(stop).toMatchObject({
    value: { refused: [], notes: [expect.stringContaining(`${late?.name} does not have`)] },
  });
  await ended(stage, operator);
  expect(operator.run?.status).toMatchObject({ is: "ended", how: "done" });
  if (late) upgrade(late);
  await stage.pass(60_000);
  const start = await operator.start("start", "e1");
  expect(start).toMatchObject({ value: { refused: [], notes: [] } });
  expect(operator.open?.run.digest).toBe(newer);
});

test("a controller that has lost the definition of an open run pauses it and says why", async () => {
  const { stage, operator } = await staged();
  await operator.start("restart", null);
  await stage.clock.until(() => stage.witness.starts.length === 2, 600_000);
  for (const controller of stage.controllers) upgrade(controller, false);
  await stage.clock.until(() => stage.leader !== null && operator.run?.status.is === "paused", 60_000);
  expect(operator.run?.status).toMatchObject({ is: "paused", rule: "definition-changed" });
  expect(stage.witness.faults).toEqual([]);
});

test.each(await allProducts())("$name keeps every promise through a storm with upgrades", async (product) => {
  const { faults, story } = await playStorm(drawScript(1, [product], { on: ["upgrades"], isExclusive: true }));
  expect(faults, story.join("\n")).toEqual([]);
});

test.each(["fails", "is overtaken"])("an agent gets the new definition although its assignment %s", async (how) => {
  const { stage } = await staged(true);
  const [late, other, ...rest] = stage.hosts.values();
  for (const part of [other as SimHost, ...rest, ...stage.controllers]) upgrade(part);
  await stage.pass(60_000);
  const handle = vi.spyOn(other as SimHost, "handle");
  if (how === "fails") handle.mockRejectedValue(new Error("connection refused"));
  else handle.mockResolvedValue({});
  upgrade(late as SimHost);
  await stage.pass(10_000);
  handle.mockRestore();
  await stage.pass(120_000);
  const rollCalls = [...(stage.leader?.office?.observations.observations.values() ?? [])]
    .map(({ observation }) => observation)
    .filter(({ probe }) => probe === "roll-call");
  expect(new Set(rollCalls.map(({ digest }) => digest))).toEqual(new Set([newer]));
});
