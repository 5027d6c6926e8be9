/**
 * The order of a RabbitMQ cluster. Judged by a model that waits as RabbitMQ does: a node comes up only with one that ran when it went down, and
 * gives up after five minutes.
 */

import { expect, test } from "vitest";
import { readStatus } from "../../../shared/products/rabbitmq/parsers/status.ts";
import { ScriptedHosts, scriptScene } from "../../simulation/cases/scripted.ts";
import { loadBundled } from "../../simulation/products/model.ts";
import { listPlannedTurns } from "../../support/list-turns.ts";
import { print } from "./support.ts";

const GIVES_UP_MS = 5 * 60_000;
const PROCESSES = [
  { pid: 100, name: "beam.smp", contains: { server: true } },
  { pid: 90, name: "epmd", contains: { server: false } },
];

class RabbitMq extends ScriptedHosts {
  /** By node: who ran when it went down. */
  readonly saw: Record<string, readonly string[]> = {};

  protected async act(action: string, node: string): Promise<number> {
    if (action === "stop") this.loses(node);
    if (action === "start") await this.#boot(node);
    return action === "start" && !this.isUp(node) ? 1 : 0;
  }

  /** Together: all that run go down in the same moment. */
  loses(...nodes: string[]) {
    const ran = this.up();
    for (const node of nodes) Object.assign(this.saw, { [node]: ran });
    for (const node of nodes) this.units[node] = "inactive";
  }

  async #boot(node: string) {
    this.units[node] = "activating";
    const isThere = (name: string) => this.isUp(name) || this.units[name] === "activating";
    for (let waited = 0; waited < GIVES_UP_MS; waited += 1_000) {
      if (this.up().length > 0 || (this.saw[node] ?? []).every(isThere)) {
        this.units[node] = "active";
        return;
      }
      await this.clock.sleep(1_000);
    }
    this.units[node] = "failed";
  }

  protected show(probe: string, node: string): unknown {
    const names = (list: readonly string[]) => list.map((name) => `rabbit@${name}`);
    if (probe === "ports") return this.ports(node, 5672, 25672);
    if (probe === "processes") return { processes: this.isUp(node) ? PROCESSES : [] };
    if (probe === "cluster" && this.isUp(node)) {
      const status = readStatus(print({ disk_nodes: names(this.names), running_nodes: names(this.up()) }));
      return status.ok ? status.value : undefined;
    }
    // How an agent reads these from files: disks.test.ts.
    const list = (nodes: readonly string[]) => ({ exists: true, lastAt: 0, line: `[${names(nodes).join(",")}].` });
    if (probe === "folders") return { nodes: [{ name: `rabbit@${node}`, booted: 1, forced: false }] };
    if (probe === "flags") return { exists: true, lastAt: null };
    if (probe === "members") return list(this.names);
    if (probe === "left") return list(this.saw[node] ?? this.up());
    return undefined;
  }
}

const scene = () => scriptScene(loadBundled("rabbitmq"), RabbitMq);
const DONE = { is: "ended", how: "done" };

test("a restart stops one by one and starts all together: they wait for the last by themselves", async () => {
  const { fleet, hosts } = scene();
  await fleet.start("restart");
  expect((await fleet.settled()).status).toMatchObject(DONE);
  expect(hosts.begun.slice(0, 3)).toEqual(["stop n1", "stop n2", "stop n3"]);
  expect(hosts.begun.slice(3).toSorted()).toEqual(["start n1", "start n2", "start n3"]);
});

test("after a loss of power all start together, and nobody has to be named", async () => {
  const { fleet, hosts } = scene();
  hosts.loses("n2");
  hosts.loses("n1", "n3");
  await fleet.start("start");
  expect((await fleet.settled()).status).toMatchObject(DONE);
  expect(hosts.up()).toEqual(["n1", "n2", "n3"]);
});

test("a start without the member that was stopped last is refused, and one without another is not", async () => {
  const { fleet, hosts } = scene();
  for (const node of ["n1", "n3", "n2"]) hosts.loses(node);
  const [refused] = (await fleet.plan("start", { without: ["n2"] })).refused;
  expect(refused).toMatchObject({ rule: "awaited", override: "awaited:n2" });
  expect(refused?.message).toContain("n2 is left out, and was still running when each of the others stopped");
  await fleet.start("start", { without: ["n1"] });
  expect((await fleet.settled()).status).toMatchObject(DONE);
  expect(hosts.up()).toEqual(["n2", "n3"]);
});

test("the member that was stopped last can start alone", async () => {
  const { fleet, hosts } = scene();
  for (const node of ["n1", "n2", "n3"]) hosts.loses(node);
  await fleet.start("start", { without: ["n1", "n2"] });
  expect((await fleet.settled()).status).toMatchObject(DONE);
  expect(hosts.up()).toEqual(["n3"]);
});

test("a roll waits for the copies of every queue before each stop", async () => {
  const { fleet, hosts } = scene();
  await fleet.start("roll");
  expect((await fleet.settled()).status).toMatchObject(DONE);
  expect(hosts.begun).toEqual(
    ["n1", "n2", "n3"].flatMap((node) => [`await-copies ${node}`, `stop ${node}`, `start ${node}`]),
  );
});

test("a member that is down goes first, and no roll passes it over", async () => {
  const { fleet, hosts } = scene();
  hosts.loses("n3");
  expect(listPlannedTurns(await fleet.plan("roll"))[0]).toBe("n3");
  const { refused } = await fleet.plan("roll", { nodes: ["n1", "n2"] });
  expect(refused.map(({ rule }) => rule)).toContain("others-up");
});
