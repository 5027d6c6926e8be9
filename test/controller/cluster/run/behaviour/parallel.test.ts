/**
 * Phases with many nodes at once, with a definition for these tests: a machine is on or off, and switching takes a while.
 */

import { describe, expect, test } from "vitest";
import { readDefinition } from "../../../../../shared/definition/load-definition.ts";
import { ScriptedHosts, scriptScene } from "../../../../simulation/cases/scripted.ts";

const definitionText = (mode: string) => `
product: lamps
title: Lamps
source: made up
roles: { lamp: { title: Lamp } }
actions:
  on: { run: [/bin/on], goal: lit, expected: 1m }
  off: { run: [/bin/off], goal: dark, expected: 1m }
probes:
  light: { tcp: ["1"] }
conditions:
  lit: { says: it shines, all: [{ that: light.on, says: '"shines"', else: '"is dark"' }] }
  dark: { says: it is dark, all: [{ that: "!light.on", says: '"is dark"', else: '"shines"' }] }
procedures:
  stop: { phases: [{ phase: All, on: all, do: off, mode: serial, why: made up }] }
  start:
    phases:
      - { phase: All, on: all, do: on, mode: "${mode}", within: 5m, why: made up }
`;

class Lamps extends ScriptedHosts {
  override tookMs = 0;
  readonly switched: { atMs: number; node: string }[] = [];
  readonly broken = new Set<string>();
  readonly slowMs = new Map<string, number>();
  readonly #lit = new Set<string>();
  protected show = (_probe: string, node: string) => ({ on: this.#lit.has(node) });

  protected async act(action: string, node: string): Promise<number> {
    this.switched.push({ atMs: this.clock.now(), node });
    await this.clock.sleep(this.slowMs.get(node) ?? 2_000);
    if (this.broken.has(node)) return 1;
    this.#lit[action === "on" ? "add" : "delete"](node);
    return 0;
  }
}

const lamps = (count: number, mode: string) =>
  scriptScene(readDefinition("lamps.yaml", definitionText(mode)), Lamps, count);

describe("a parallel phase", () => {
  test("starts all its nodes at once and ends when the last one was seen", async () => {
    const { fleet, hosts } = lamps(6, "parallel");
    await fleet.start("start");
    expect((await fleet.settled()).status).toMatchObject({ how: "done" });
    expect(new Set(hosts.switched.map(({ atMs }) => atMs)).size).toBe(1);
    expect(hosts.switched.map(({ node }) => node)).toEqual(["n1", "n2", "n3", "n4", "n5", "n6"]);
  });

  test("with a stagger begins one at a time, in order, with at least that much between them", async () => {
    const { fleet, hosts } = lamps(5, "parallel, stagger 3s");
    await fleet.start("start");
    expect((await fleet.settled()).status).toMatchObject({ how: "done" });
    const gaps = hosts.switched.slice(1).map(({ atMs }, i) => atMs - (hosts.switched[i]?.atMs ?? 0));
    expect(gaps).toHaveLength(4);
    for (const gap of gaps) expect(gap).toBeGreaterThanOrEqual(3_000);
    expect(hosts.switched.map(({ node }) => node)).toEqual(["n1", "n2", "n3", "n4", "n5"]);
  });

  test("issues nothing more after the first failure, and lets what runs finish", async () => {
    const { fleet, hosts } = lamps(6, "parallel, stagger 3s");
    hosts.broken.add("n2");
    await fleet.start("start");
    expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "command-failed", node: "n2" });
    const begun = hosts.switched.map(({ node }) => node);
    expect(begun.length).toBeLessThan(4);
    await fleet.pass(600_000);
    expect(hosts.switched.map(({ node }) => node)).toEqual(begun);
    expect(fleet.run.open.size).toBe(0);
    hosts.broken.clear();
    await fleet.ask({ do: "retry", who: "a person", node: "n2" });
    expect((await fleet.settled()).status).toMatchObject({ how: "done" });
  });

  test("each node has its own deadline, which the others do not extend", async () => {
    const { fleet, hosts } = lamps(4, "parallel");
    hosts.slowMs.set("n1", 3_600_000);
    for (const [i, node] of ["n2", "n3", "n4"].entries()) hosts.slowMs.set(node, (i + 1) * 120_000);
    await fleet.start("start");
    const beganMs = fleet.clock.now();
    expect((await fleet.settled()).status).toMatchObject({
      is: "paused",
      rule: "deadline",
      reason: expect.stringContaining("still running"),
    });
    const waitedMs = fleet.clock.now() - beganMs;
    expect(waitedMs).toBeGreaterThan(300_000);
    expect(waitedMs).toBeLessThan(303_000);
  });

  test("crashed anywhere starts nothing twice", async () => {
    for (let n = 2; n < 18; n += 1) {
      const { fleet, hosts } = lamps(3, "parallel");
      fleet.onWritten = (_log, at) => {
        if (at === n) fleet.crash();
      };
      await fleet.start("start");
      await fleet.settled();
      if (!fleet.alive) {
        await fleet.pass(4_000);
        fleet.takeOver();
        await fleet.settled();
      }
      expect(fleet.run.status, `after event ${n}`).toMatchObject({ how: "done" });
      expect(hosts.switched.map(({ node }) => node).toSorted()).toEqual(["n1", "n2", "n3"]);
    }
  });
});
