/**
 * What must hold of the other nodes before a command, and while one is waited for. Judged by what the members were told to do.
 */
import { describe, expect, test } from "vitest";
import { readDefinition } from "../../../../../shared/definition/load-definition.ts";
import { ScriptedHosts, scriptScene } from "../../../../simulation/cases/scripted.ts";

type Member = { active: "active" | "inactive"; synced: boolean };

class Members extends ScriptedHosts {
  override tookMs = 5_000;
  after: (action: string, node: string) => void = () => {};
  readonly #members = new Map(this.names.map((name) => [name, { active: "active", synced: true }]));
  member = (node: string): Member => this.#members.get(node) as Member;
  protected show = (_probe: string, node: string): Member => ({ ...this.member(node) });

  protected async act(action: string, node: string): Promise<number> {
    Object.assign(this.member(node), {
      active: action === "start" ? "active" : "inactive",
      synced: action === "start",
    });
    this.after(action, node);
    return 0;
  }
}

/** Three members that are started and stopped one by one. `more`: other parts of the definition, as YAML. */
const MEMBERS = (procedures: string, more = "") => `
product: toy
title: Toy
source: a test
roles: { member: { min: 1, title: Member } }
probes: { state: { unit: toy } }
actions:
  start: { run: [/bin/true], goal: up }
  stop: { run: [/bin/true], goal: stopped }
conditions:
  up: { says: active, all: [{ that: 'state.active == "active"' }] }
  stopped: { says: inactive, all: [{ that: 'state.active == "inactive"' }] }
  synced: { says: synced, all: [{ that: state.synced, else: '"it is not synced"' }] }
${more}
procedures:
${procedures}
`;

const membersScene = (text: string) => scriptScene(readDefinition("toy.yaml", text), Members);

const ROLL = `
  roll:
    each: { on: all }
    phases:
      - { phase: Roll call, on: all, do: check-roll-call, within: 1m, why: "." }
      - { phase: Stop, on: all, do: stop, requires: [others-synced], within: 5m, why: "." }
      - { phase: Start, on: all, do: start, meanwhile: [others-synced], within: 60m, why: "." }
`;
const requirement = (waits: string) => `
requirements:
  others-synced:
    of: { roles: [member] }
    show: synced
    enough: 2
    self: out
    ${waits}
    overridable: true
    says: the others synced
    passesWhen: they are
`;
const scene = (waits = "") => membersScene(MEMBERS(ROLL, requirement(waits)));

describe("before each command of a roll", () => {
  /** A member that was restarted needs this long to be synced again. */
  const slowly = ({ fleet, hosts }: ReturnType<typeof scene>, ms: number) => {
    hosts.after = (action, node) => {
      if (action !== "start") return;
      hosts.member(node).synced = false;
      void fleet.clock.sleep(ms).then(() => {
        hosts.member(node).synced = true;
      });
    };
  };

  test("a run waits as long as the requirement allows, until the others are well again", async () => {
    const toy = scene("waits: 10m");
    slowly(toy, 4 * 60_000);
    await toy.fleet.start("roll");
    await toy.fleet.until(() => toy.fleet.sentence.endsWith("it is not synced."), "it waits");
    await toy.fleet.pass(1_000); // until n3 has answered too
    expect(toy.fleet.sentence).toBe(
      "Before the next command: stop on n2 needs the others synced: 1 of 2 qualify, 2 needed; n1: it is not synced.",
    );
    expect((await toy.fleet.settled()).status).toMatchObject({ is: "ended", how: "done" });
    expect(toy.hosts.begun).toEqual(["stop n1", "start n1", "stop n2", "start n2", "stop n3", "start n3"]);
  });

  test("and no longer: then it pauses with the node that keeps it waiting", async () => {
    const toy = scene("waits: 2m");
    slowly(toy, 60 * 60_000);
    await toy.fleet.start("roll");
    const { status } = await toy.fleet.settled();
    expect(status).toMatchObject({ is: "paused", rule: "others-synced", node: "n2" });
    expect(toy.hosts.begun).toEqual(["stop n1", "start n1"]);
  });

  test("without a time it pauses at once", async () => {
    const toy = scene();
    slowly(toy, 10_000);
    await toy.fleet.start("roll");
    expect((await toy.fleet.settled()).status).toMatchObject({ is: "paused", rule: "others-synced" });
  });
});

describe("while a node starts", () => {
  test("the run pauses as soon as the others have lost what they must keep, not at the end of its deadline", async () => {
    const toy = scene();
    const { fleet, hosts } = toy;
    hosts.after = (action, node) => {
      // It never comes up, and takes the quorum with it.
      if (action === "start") hosts.member(node).active = "inactive";
      if (action === "start") hosts.member("n2").synced = false;
    };
    hosts.tookMs = 30_000;
    await fleet.start("roll");
    const { status } = await fleet.settled();
    expect(status).toMatchObject({ is: "paused", rule: "others-synced", node: "n1" });
    expect(status.is === "paused" && status.reason).toBe(
      "while n1 is waited for, the cluster needs the others synced: 1 of 2 qualify, 2 needed; n2: it is not synced",
    );
    expect(fleet.clock.now()).toBeLessThan(3 * 60_000);
  });

  test("a short loss is borne where the requirement allows it, and is told", async () => {
    const toy = scene("waits: 5m");
    const { fleet, hosts } = toy;
    hosts.tookMs = 3 * 60_000;
    await fleet.start("roll");
    await fleet.until(() => hosts.begun.includes("start n1"), "n1 starts");
    hosts.member("n3").synced = false;
    await fleet.until(() => fleet.sentence.includes("Missing: while n1 is waited for"), "it is told");
    hosts.member("n3").synced = true;
    expect((await fleet.settled()).status).toMatchObject({ is: "ended", how: "done" });
  });
});
