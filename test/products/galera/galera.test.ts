/**
 * The order of MariaDB's Galera cluster, and who begins after a loss of power. Judged by a model that knows what Galera does: a member that is
 * bootstrapped takes writes alone, and the others throw away what it does not have.
 */

import { describe, expect, test } from "vitest";
import { unknown } from "../../../agent/probes/probe-answer.ts";
import { readFields } from "../../../shared/parsers/fields.ts";
import { ScriptedHosts, scriptScene } from "../../simulation/cases/scripted.ts";
import { loadBundled } from "../../simulation/products/model.ts";
import { listPlannedTurns } from "../../support/list-turns.ts";
import { ZERO } from "./captured.ts";

class Galera extends ScriptedHosts {
  /** What a real cluster would have suffered. */
  readonly harm: string[] = [];
  /** How far each copy came. */
  readonly seqno: Record<string, number> = { n1: 100, n2: 100, n3: 100 };
  /** What grastate.dat says of a member that is down: left cleanly, or not. */
  readonly left: Record<string, "cleanly" | "last" | "crashed"> = {};
  readonly ID = "1f3d5a7c-0000-11f0-8000-000000000001";
  /** In grastate.dat, if it is not the cluster's. */
  readonly ids: Record<string, string> = {};
  /** The members that have writes which a bootstrap has gone on without. Only a full copy removes them. */
  readonly strayWrites = new Set<string>();
  component: "Primary" | "non-Primary" = "Primary";

  protected async act(action: string, node: string): Promise<number> {
    const others = this.up();
    if (action === "vouch") this.left[node] = "last";
    if (action === "stop") {
      this.units[node] = "inactive";
      this.left[node] = others.length === 1 && this.component === "Primary" ? "last" : "cleanly";
      this.write();
    }
    if (action === "bootstrap") return this.#bootstrap(node);
    if (action === "start") {
      if (this.strayWrites.has(node) && this.ids[node] !== ZERO) this.harm.push(`${node} joined with different rows`);
      this.strayWrites.delete(node);
      delete this.ids[node];
      this.units[node] = others.length > 0 ? "active" : "failed";
      this.seqno[node] = this.seqno[others[0] ?? node] ?? 0;
    }
    return this.isUp(node) === (action === "start") || action === "vouch" ? 0 : 1;
  }

  #bootstrap(node: string): number {
    if (this.left[node] !== "last") return 1;
    if (this.up().length > 0) this.harm.push(`a second cluster on ${node}`);
    const newest = Math.max(...Object.values(this.seqno));
    if ((this.seqno[node] ?? 0) < newest) this.harm.push(`lost ${newest - (this.seqno[node] ?? 0)} writes`);
    for (const name of this.names) if ((this.seqno[name] ?? 0) > (this.seqno[node] ?? 0)) this.strayWrites.add(name);
    this.units[node] = "active";
    return 0;
  }

  /** Clients write on whatever is up. */
  write() {
    for (const node of this.component === "Primary" ? this.up() : []) this.seqno[node] = (this.seqno[node] ?? 0) + 10;
  }

  loseEverything() {
    for (const node of this.up()) this.loses(node);
  }

  loses(node: string) {
    Object.assign(this.units, { [node]: "inactive" });
    this.left[node] = "crashed";
  }

  protected show(probe: string, node: string): unknown {
    const isUp = this.isUp(node);
    switch (probe) {
      case "ports":
        return this.ports(node, 3306, 4567);
      case "processes":
        return { processes: isUp ? [{ pid: 100, name: "mariadbd" }] : [] };
      case "marker":
        return { exists: true, sha256: "0" };
      case "saved":
        return this.#saved(node);
      case "recovered":
        return this.up().length > 0 || this.left[node] !== "crashed"
          ? undefined
          : { uuid: this.ID, seqno: this.seqno[node] };
      case "wsrep":
        return isUp ? this.#status(node) : undefined;
      default:
        return undefined;
    }
  }

  #saved(node: string) {
    const left = this.isUp(node) ? "crashed" : this.left[node];
    const stdout = `# GALERA saved state\nversion: 2.1\nuuid:    ${this.ids[node] ?? this.ID}\nseqno:   ${left === "crashed" ? -1 : this.seqno[node]}\nsafe_to_bootstrap: ${left === "last" ? 1 : 0}\n`;
    const read = readFields({ exit: 0, stdout, stderr: "" });
    return read.ok ? read.value : undefined;
  }

  #status(node: string) {
    const status = {
      wsrep_cluster_size: String(this.up().length),
      wsrep_cluster_status: this.component,
      wsrep_local_state_comment: this.component === "Primary" ? "Synced" : "Initialized",
      wsrep_last_committed: String(this.seqno[node]),
    };
    const rows = Object.entries(status).map(([variable_name, value]) => ({ variable_name, value }));
    return { status: rows, members: this.up().map((name) => ({ name })), failed: {} };
  }
}

const scene = () => scriptScene(loadBundled("galera"), Galera);
const DONE = { is: "ended", how: "done" };

test("a restart stops one member last and begins with it; the others join one by one", async () => {
  const { fleet, hosts } = scene();
  await fleet.start("restart");
  expect((await fleet.settled()).status).toMatchObject(DONE);
  expect(hosts.begun).toEqual(["stop n2", "stop n3", "stop n1", "bootstrap n1", "start n2", "start n3"]);
  expect(hosts.harm).toEqual([]);
});

test("a roll never bootstraps, and takes the next member only once the last is Synced", async () => {
  const { fleet, hosts } = scene();
  await fleet.start("roll");
  expect((await fleet.settled()).status).toMatchObject(DONE);
  expect(hosts.begun).toEqual(["stop n1", "start n1", "stop n2", "start n2", "stop n3", "start n3"]);
});

test("a member that is down goes first, and no roll passes it over", async () => {
  const { fleet, hosts } = scene();
  hosts.loses("n3");
  expect(listPlannedTurns(await fleet.plan("roll"))[0]).toBe("n3");
  const { refused } = await fleet.plan("roll", { nodes: ["n1", "n2"] });
  expect(refused.map(({ rule }) => rule)).toContain("others-synced");
});

describe("after a loss of power", () => {
  test("the member that lost it last begins, whoever was stopped last before", async () => {
    const { fleet, hosts } = scene();
    hosts.loses("n1");
    hosts.write();
    hosts.loses("n3");
    hosts.write();
    hosts.loses("n2");
    await fleet.start("start");
    expect((await fleet.settled()).status).toMatchObject(DONE);
    expect(hosts.begun).toEqual(["vouch n2", "bootstrap n2", "start n1", "start n3"]);
    expect(hosts.harm).toEqual([]);
  });

  test("of equal copies any begins", async () => {
    const { fleet, hosts } = scene();
    hosts.loseEverything();
    await fleet.start("start");
    expect((await fleet.settled()).status).toMatchObject(DONE);
    expect(hosts.harm).toEqual([]);
  });

  test("a person who names a member that is behind is told which one has more", async () => {
    const { fleet, hosts } = scene();
    hosts.loses("n1");
    hosts.write();
    hosts.loseEverything();
    const { refused } = await fleet.plan("start", { leader: "n1" });
    expect(refused).toMatchObject([{ rule: "first-behind", passesWhen: "the newest copy is named: --leader n2" }]);
  });

  test("of members that start by themselves and wait for one that stays away, the plan says so", async () => {
    const { fleet, hosts } = scene();
    hosts.loseEverything();
    Object.assign(hosts.units, { n1: "activating", n3: "activating" });
    const probe = hosts.probe.bind(hosts);
    hosts.probe = async (node, name) => (node === "n2" ? unknown("its host is off") : await probe(node, name));
    const waiting = (await fleet.plan("start")).refused.filter(({ rule }) => rule === "starts-itself");
    expect(waiting.map(({ override }) => override)).toEqual(["starts-itself:n1", "starts-itself:n3"]);
    expect(waiting[0]?.passesWhen).toContain("systemctl kill -s KILL mariadb");
  });

  test("a stopped member that is left out is read, and holds up the start only if it is the newest", async () => {
    const { fleet, hosts } = scene();
    for (const node of ["n1", "n2", "n3"]) {
      hosts.loses(node);
      hosts.write();
    }
    expect((await fleet.plan("start", { without: ["n3"] })).refused).toMatchObject([
      { message: expect.stringContaining("n3 is left out, and its copy may be the newest"), override: "--leader NODE" },
    ]);
    const plan = await fleet.start("start", { without: ["n1"] });
    expect(plan.warnings.join()).not.toContain("lost");
    expect((await fleet.settled()).status).toMatchObject(DONE);
    expect([hosts.begun, hosts.harm]).toEqual([["vouch n3", "bootstrap n3", "start n2"], []]);
  });

  test.each(["has a newer copy", "runs", "is silent"])(
    "nothing is bootstrapped if a member that is left out %s after the plan",
    async (change) => {
      const { fleet, hosts } = scene();
      hosts.loseEverything();
      await fleet.start("start", { without: ["n3"] });
      await fleet.until(() => hosts.begun.length > 0, "the first command");
      if (change === "runs") hosts.units.n3 = "activating";
      else if (change === "is silent") fleet.cutOff("n3");
      else hosts.seqno.n3 = 200;
      expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "first-left-out", node: "n3" });
      expect(hosts.begun).toEqual(["vouch n1"]);
    },
  );

  test("a silent member that is left out may be the newest, or run: nobody is advised", async () => {
    const { fleet, hosts } = scene();
    fleet.cutOff("n3");
    hosts.loseEverything();
    const { refused } = await fleet.plan("start", { without: ["n3"] });
    expect(refused.map(({ rule, override }) => [rule, override])).toEqual([
      ["first-unknown", "--leader NODE"],
      ["left-out-runs", "left-out-runs:n3"],
    ]);
  });
});

describe("a cluster that has lost its quorum", () => {
  const split = () => {
    const { fleet, hosts } = scene();
    hosts.component = "non-Primary";
    hosts.seqno.n2 = 130;
    return { fleet, hosts };
  };

  test("a restart stops the newest copy last, by what SQL says of it, and begins with it, by what the disks say", async () => {
    const { fleet, hosts } = split();
    await fleet.start("restart");
    await fleet.until(() => hosts.up().length === 0, "all are stopped");
    hosts.component = "Primary";
    expect((await fleet.settled()).status).toMatchObject(DONE);
    expect(hosts.begun).toEqual(["stop n1", "stop n3", "stop n2", "vouch n2", "bootstrap n2", "start n1", "start n3"]);
    expect(hosts.harm).toEqual([]);
  });

  test("a stop goes by the member that a person names, if the copies do not tell", async () => {
    const { fleet, hosts } = split();
    hosts.ids.n3 = "00000000-0000-0000-0000-000000000000";
    expect((await fleet.plan("stop")).refused).toMatchObject([{ rule: "first-unknown", override: "--leader NODE" }]);
    await fleet.start("stop", { leader: "n2" });
    expect((await fleet.settled()).status).toMatchObject(DONE);
    expect(hosts.begun).toEqual(["stop n1", "stop n3", "stop n2"]);
  });
});

test("beside a member that runs without a primary component no new cluster is begun", async () => {
  const { fleet, hosts } = scene();
  hosts.loses("n2");
  hosts.loses("n3");
  hosts.component = "non-Primary";
  const { refused } = await fleet.plan("start", { leader: "n2" });
  expect(refused.map(({ rule }) => rule)).toContain("nobody-serves");
});

test("members that are up at a start are left alone, and the others join them", async () => {
  const { fleet, hosts } = scene();
  hosts.loses("n1");
  hosts.write();
  await fleet.start("start");
  expect((await fleet.settled()).status).toMatchObject(DONE);
  expect(hosts.begun).toEqual(["start n1"]);
});

describe("a member that was left out of a bootstrap after a crash", () => {
  const WITHOUT = { without: ["n3"], leader: "n1", overrides: ["left-out-runs:n3"] };

  async function bootstrapWithout(seqno: number, left: "cleanly" | "crashed" = "crashed") {
    const { fleet, hosts } = scene();
    const run = async (...request: Parameters<typeof fleet.start>): Promise<void> => {
      await fleet.start(...request);
      expect((await fleet.settled()).status).toMatchObject(DONE);
    };
    const listRules = async (verb: string): Promise<string[]> =>
      (await fleet.plan(verb)).refused.map(({ override, rule }) => override ?? rule);
    hosts.seqno.n3 = seqno;
    hosts.loseEverything();
    hosts.left.n3 = left;
    await fleet.pass(60_000);
    await run("start", WITHOUT);
    hosts.write();
    hosts.harm.length = 0;
    return { fleet, hosts, run, listRules };
  }

  test("is refused if it has more writes, until it takes a full copy", async () => {
    const { fleet, hosts, run, listRules } = await bootstrapWithout(105);
    expect((await fleet.plan("start")).refused).toMatchObject([
      {
        override: "missed-bootstrap:n3",
        message: expect.stringContaining("at seqno 100, and a crash has left its own"),
      },
    ]);
    for (const verb of ["restart", "roll"]) expect(await listRules(verb)).toContain("missed-bootstrap:n3");
    hosts.ids.n3 = ZERO;
    await run("start");
    expect(hosts.harm).toEqual([]);
    hosts.write();
    hosts.loses("n3");
    expect(await listRules("start")).toEqual([]);
  });

  test("stays refused after a later bootstrap at a higher seqno, also while all members are stopped", async () => {
    const { run, listRules } = await bootstrapWithout(105);
    await run("restart", { without: ["n3"], overrides: ["left-out-runs:n3"] });
    expect(await listRules("start")).toEqual(["missed-bootstrap:n3"]);
    await run("stop");
    expect(await listRules("start")).toEqual(["missed-bootstrap:n3"]);
  });

  test("joins after a clean stop, unless it has a write that the bootstrap lacked", async () => {
    const { refused } = await (await bootstrapWithout(105, "cleanly")).fleet.plan("start");
    expect(refused).toMatchObject([{ message: expect.stringContaining("at seqno 100, and has seqno 105") }]);
    const { hosts, run } = await bootstrapWithout(100, "cleanly");
    await run("start");
    expect(hosts.harm).toEqual([]);
  });
});

test("two silent members that are left out each refuse a bootstrap, as one does", async () => {
  const { fleet, hosts } = scene();
  hosts.loseEverything();
  const probe = hosts.probe.bind(hosts);
  hosts.probe = async (node, name) => (node === "n1" ? await probe(node, name) : unknown("no answer"));
  await fleet.pass(60_000);
  const { refused } = await fleet.plan("start", { without: ["n2", "n3"], leader: "n1" });
  expect(refused.map(({ override }) => override)).toEqual(["left-out-runs:n2", "left-out-runs:n3"]);
});
