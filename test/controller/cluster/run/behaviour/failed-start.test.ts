/** Starts that fail in each way that systemd knows, with a virtual clock: when the run pauses, and what it quotes. */
import { expect, test } from "vitest";
import { seen } from "../../../../../agent/probes/probe-answer.ts";
import { readDefinition } from "../../../../../shared/definition/load-definition.ts";
import type { Yield } from "../../../../../shared/state/observation.ts";
import { PAIR } from "../../../../scenarios/atscale-clusters.ts";
import { OC_SMALL } from "../../../../scenarios/ocient-clusters.ts";
import { WH_PAIR } from "../../../../scenarios/singlestore-clusters.ts";
import { Fleet } from "../../../../simulation/cases/fleet.ts";
import { atscaleScene, ocientScene, singlestoreScene } from "../../../../simulation/cases/scenes.ts";
import { ScriptedHosts } from "../../../../simulation/cases/scripted.ts";
import { describeErrors } from "../../../../simulation/products/model.ts";

const definition = readDefinition(
  "toy.yaml",
  `format: 2
product: toy
title: Toy
source: invented
presets: [systemd]
roles: { member: { min: 1, title: Member, why: . } }
options: { unit: { default: toy } }
probes: { ports: { tcp: ["1"] } }
conditions:
  up: { says: serves, all: [unit-active, { that: 'ports.ports[0].state == "open"' }] }
  stopped: { says: down, all: [unit-down] }
procedures:
  stop: { phases: [{ phase: Stop, do: stop, within: 15m, why: . }] }
  start: { adopts: true, phases: [{ phase: Start, do: start, within: 15m, why: . }] }
`,
);

const FAILED = { active: "failed", sub: "failed", mainPid: 0, result: "exit-code", restarts: 0 };
const RUNS = { ...FAILED, active: "active", sub: "running", mainPid: 7, result: "success" };
const WAITS = { ...FAILED, active: "activating", sub: "auto-restart" };
const FAILS_AT_MS = 10_000;

interface Story {
  /** The unit, by the milliseconds since its first failure. */
  readonly unit: (ms: number) => typeof FAILED & { readonly serves?: true };
  /** The command's exit code at that failure; null if it never ends. Left out: 0, at once. */
  readonly exit?: number | null;
}

class Hosts extends ScriptedHosts {
  story: Story = { unit: () => FAILED };
  failsAtMs = Number.POSITIVE_INFINITY;
  override tookMs = 0;

  protected async act(): Promise<number> {
    const { exit } = this.story;
    this.failsAtMs = this.clock.nowMs + FAILS_AT_MS;
    if (exit !== undefined) await this.clock.sleep(exit === null ? 3_600_000 : FAILS_AT_MS);
    return exit ?? 0;
  }

  override async probe(node: string, probe: string): Promise<Yield> {
    const answer = await super.probe(node, probe);
    return probe === "unit" ? seen({ loaded: "loaded", ...this.#unit() }) : answer;
  }

  protected show(probe: string): unknown {
    if (probe === "ports") return { ports: [{ port: 1, state: this.#unit().serves ? "open" : "closed" }] };
    const text = this.clock.nowMs < this.failsAtMs ? "" : "ERROR: unknown variable 'x'";
    return describeErrors([{ source: "journal of toy", text }]);
  }

  /** Before the command it shows an earlier failure. */
  #unit(): ReturnType<Story["unit"]> {
    const ms = this.clock.nowMs - this.failsAtMs;
    return ms < -FAILS_AT_MS ? FAILED : ms < 0 ? RUNS : this.story.unit(ms);
  }
}

async function start(story: Story): Promise<Fleet<Hosts>> {
  const text = "cluster: c\nproduct: toy\nnodes: { a: { roles: [member] } }\n";
  const fleet = new Fleet(definition, text, (site) => Object.assign(new Hosts(site), { story }));
  await fleet.start("start");
  await fleet.settled();
  return fleet;
}

const looping = (ms: number) => ({ ...RUNS, restarts: Math.floor(ms / 1_500) });

test.each<[string, Story]>([
  ["its command fails", { unit: () => FAILED, exit: 1 }],
  ["its command exits with 0 and the unit fails later", { unit: () => FAILED }],
  ["it ends without an error", { unit: () => ({ ...FAILED, active: "inactive", result: "success" }) }],
  ["it reaches its start limit", { unit: () => ({ ...FAILED, result: "start-limit-hit" }) }],
  ["it fails again after a restart", { unit: (ms) => ({ ...WAITS, restarts: ms < 1_000 ? 0 : 1 }), exit: 1 }],
  ["it restarts too quickly to be seen down", { unit: looping }],
  ["it restarts while its command blocks", { unit: looping, exit: null }],
])("the run pauses at once with the server's error if %s", async (_, story) => {
  const fleet = await start(story);
  expect(fleet.run.status).toMatchObject({
    is: "paused",
    reason: expect.stringContaining("Its log says: ERROR: unknown variable 'x'"),
    excerpts: [{ source: "journal of toy", lines: ["ERROR: unknown variable 'x'"] }],
  });
  expect((fleet.log.at(-1)?.atMs ?? 0) - fleet.hosts.failsAtMs).toBeLessThan(5_000);
  expect(fleet.hosts.begun).toEqual(["start a"]);
});

test("one failure that a restart heals is no reason to pause, nor is the failure of an earlier start", async () => {
  const fleet = await start({ unit: (ms) => (ms < 10_000 ? WAITS : { ...RUNS, restarts: 1, serves: true }), exit: 1 });
  expect(fleet.run.status, fleet.sentence).toMatchObject({ is: "ended", how: "done" });
});

test.each([
  [atscaleScene, PAIR, "c1:fatal-service", /ERROR \w+ cannot bind its port/],
  [ocientScene, OC_SMALL, "f-1:start-fails", /\[ERROR\].*cannot open the metadata store/],
  [singlestoreScene, WH_PAIR, "l1:recovery-failed", /ERROR: .*cannot read log file/],
])("the vendor's log is quoted: %#", async (build, text, fault, says) => {
  const { fleet } = build({ text, start: "stopped", faults: [fault] });
  await fleet.start("start", build === atscaleScene ? { leader: "e1" } : {});
  expect((await fleet.settled()).status, fleet.sentence).toMatchObject({
    is: "paused",
    reason: expect.stringMatching(says),
    excerpts: [{ lines: expect.arrayContaining([expect.stringMatching(says)]) }],
  });
});
