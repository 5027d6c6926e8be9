/** Drains with real daemons, NATS and certificates: two clusters on three hosts. Judged by the record that the product's commands write. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { neededProgram } from "../../controller/rehearsal/programs.ts";
import { runMuster } from "../security/command-line.ts";
import { PATIENTLY, PRODUCT, TestFleet } from "../security/fleet.ts";
import { ask } from "../support/http-client.ts";

const HOSTS = ["h1", "h2", "h3"];
const ROLLING = `${PRODUCT}  roll:
    each: { on: all }
    phases:
      - { phase: Stop, on: all, do: stop, requires: [floor], within: 1m, why: test }
      - { phase: Start, on: all, do: start, within: 1m, why: test }
requirements:
  floor: { of: all, show: up, enough: majority, self: down, says: a majority, passesWhen: more are up }
`.replaceAll(
  /\[(rm|touch),[^\]]+\]/g,
  (_, tool) => `[sh, -c, 'cd "$0" && ${tool} "$1" && echo ${tool} "$1" >> record', "{root}", "{node}"]`,
);

let fleet: TestFleet;
const path = (name: string) => join(fleet.dir, name);
const muster = (line: string, exit = 0) => runMuster(fleet, line, { exit });
const post = (user: string, route: string, body: object) =>
  ask(`https://${fleet.addressOf("c1-http")}/v1/${route}`, { method: "POST", body, as: fleet.certificateOf(user) });

function takeRecord(): string[] {
  const lines = readFileSync(path("world/record"), "utf8").trim().split("\n");
  writeFileSync(path("world/record"), "");
  return lines;
}

beforeAll(async () => {
  fleet = await TestFleet.create(HOSTS);
  writeFileSync(path("products/door/product.yaml"), ROLLING);
  await fleet.enrol("user", "ann", { role: "operator", clusters: ["shop", "web"] });
  await fleet.enrol("user", "bob", { role: "operator", clusters: ["shop"] });
  await fleet.enrol("user", "eve", { role: "viewer", clusters: null });
  await fleet.startNats();
  await Promise.all([fleet.startController(), ...HOSTS.map((host) => fleet.startAgent(host))]);
});
afterAll(() => fleet?.remove());

test("a drained host survives a killed controller and a restore from a backup", async () => {
  await muster("host drain h1 --yes --wait 1m --job kernel");
  writeFileSync(path("world/n-h1"), "");
  await fleet.stop("c1");
  await fleet.startController();
  await muster(`backup ${path("backup")}`);
  await fleet.stop("c1");
  await fleet.stopNats();
  for (const name of ["jetstream", "c1"]) rmSync(path(name), { recursive: true });
  await execa`${process.execPath} ${neededProgram("controller/main.ts")} restore ${path("backup")} --config ${path("c1.yaml")}`;
  await fleet.startNats();
  await fleet.startController();
  await vi.waitFor(() => muster("plan stop shop"), PATIENTLY);
  expect(await muster("host drain h2 --yes", 3)).toContain("n-h1: drained, counted as down");
  await muster("host return h1 --yes --wait 1m --job kernel");
  expect(takeRecord()).toEqual(["rm n-h1"]);
});

test("over HTTP it takes an operator of every cluster on the host; dependents stop first and start last", async () => {
  const nodes = Object.fromEntries(HOSTS.map((host) => [`w-${host}`, { host, roles: ["main"] }]));
  for (const node of Object.keys(nodes)) writeFileSync(path(`world/${node}`), "");
  const web = { cluster: "web", product: "door", needs: ["shop"], nodes, options: { root: path("world") } };
  await fleet.root().call("Apply", { file: "web.yaml", text: JSON.stringify(web), who: "root" });
  for (const verb of ["drain", "return"]) {
    const request = { verb, options: { hosts: ["h2"], job: "http" } };
    const plan = (await post("eve", "orders/plans", { ...request, waitSeconds: 60 })).body.id;
    for (const user of ["eve", "bob"]) expect((await post(user, "orders", { ...request, plan })).status).toBe(403);
    await muster(`watch ${(await post("ann", "orders", { ...request, plan })).body.id}`);
  }
  expect(takeRecord()).toEqual(["rm w-h2", "rm n-h2", "touch n-h2", "touch w-h2"]);
});

test("four jobs at once, two of them for one host, take turns", async () => {
  const patch = async (host: string, job: number) => {
    await muster(`host drain ${host} --yes --wait 3m --job job-${job}`);
    expect(HOSTS.filter((one) => !fleet.isUp(one))).toEqual([host]);
    await muster(`host return ${host} --yes --wait 3m --job job-${job}`);
  };
  await Promise.all([...HOSTS, "h1"].map(patch));
  expect(takeRecord().join()).toMatch(/^(?:rm w-(h\d),rm n-\1,touch n-\1,touch w-\1,?){4}$/);
});

test("a return is rehearsed after its drain", async () => {
  const file = join(import.meta.dirname, "../../docs/examples/etcd-lab.yaml");
  const { stdout } =
    await execa`${process.execPath} ${neededProgram("controller/cli/main.ts")} rehearse return -f ${file} --hosts etcd-2 -o json`;
  const commands = ["stop", "start"].map((command) => ({ node: "etcd-2", command }));
  expect(JSON.parse(stdout)).toMatchObject({ result: "done", commands, harm: [] });
});
