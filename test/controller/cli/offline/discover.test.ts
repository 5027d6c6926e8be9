/** `muster discover` in a rehearsal writes a cluster file equivalent to the one that the rehearsal was created from. */
import { readFile } from "node:fs/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { readCluster } from "../../../../shared/cluster/load-cluster.ts";
import { BUNDLED_PRODUCTS } from "../../../../shared/config/parts.ts";
import { loadProducts } from "../../../../shared/products/load-products.ts";
import { eventually, type Rehearsed, rehearsed } from "../../../support/rehearsed.ts";
import { EXAMPLE } from "../support/captures.ts";
import { muster } from "../support/run-cli.ts";

const { definitions } = loadProducts([BUNDLED_PRODUCTS]);
const text = await readFile(EXAMPLE, "utf8");

/** bi-03 has another name in the product's own listing, which matches no host; bi-05 does not answer. */
const CLUSTER = text.replace("bi-03: { roles: [engine] }", "bi-03: { roles: [engine], member: pg-b }");

let on: Rehearsed;
beforeAll(async () => {
  on = await rehearsed({ text: CLUSTER, faults: ["bi-05:supervisor-denied"] });
  await eventually("every agent is heard", async () => {
    const { hosts } = await on.call<{ hosts: { state: string }[] }>("listHosts", {});
    return hosts.length === 5 && hosts.every(({ state }) => state === "PRESENT");
  });
}, 120_000);
afterAll(() => on?.[Symbol.asyncDispose]());

const discover = (...args: string[]) => muster(["discover", ...args, "--controller", on.stage.address]);
const hosts = ["bi-01", "bi-02", "bi-03", "bi-04", "bi-05"].flatMap((host) => ["--host", host]);

test("writes the roles that it sees, members without a host, and why a host is left out", async () => {
  const { stdout, stderr, exit } = await discover("atscale", "--cluster", "bi-prod", ...hosts, "--host", "bi-09");
  expect(exit).toBe(1);
  expect(stderr).toMatch(/ bi-09: its agent has never reported$/m);
  const { cluster } = readCluster("found.yaml", stdout, definitions);
  const declared = readCluster("given.yaml", CLUSTER, definitions).cluster;
  const known = ({ name, roles, host }: (typeof declared.nodes)[number]) => ({ name, roles, host });
  expect(cluster.nodes.map(known)).toEqual(declared.nodes.filter(({ name }) => name !== "bi-05").map(known));
  expect(stdout).toMatch(/^# INCOMPLETE: pg-b is a member, and was not seen running/m);
  expect(stdout).toMatch(/^# bi-05: unknown whether it is coordinator, .*: .*denied/m);
  expect(stdout).toMatch(/^# bi-09: its agent has never reported$/m);
});

test("reports no product and no proxy that it has not seen on a host", { tags: ["long"] }, async () => {
  const { stdout, stderr } = await discover("--host", "bi-01", "--host", "bi-02");
  const named = [...definitions.keys()].filter((product) => `${stdout}${stderr}`.toLowerCase().includes(product));
  expect(named, `${stdout}${stderr}`).toEqual(["atscale"]);
});

test("leaves the hosts of known clusters alone unless they are named, and names their clusters", {
  tags: ["long"],
}, async () => {
  const { stdout, stderr, exit } = await discover("atscale");
  expect(exit).toBe(1);
  expect(stdout).toMatch(/^# bi-02: it already belongs to cluster bi-prod$/m);
  expect(stderr).toContain("No host shows atscale");
});

test("an option is checked as in a cluster file, and the product must exist", { tags: ["long"] }, async () => {
  expect(await discover("atscale", "--option", "root=nowhere")).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining("option root"),
  });
  expect(await discover("oracle")).toMatchObject({ exit: 2, stderr: expect.stringContaining('no product "oracle"') });
});

test("leaves nothing behind: no agent keeps probing the provisional nodes", { tags: ["long"] }, async () => {
  await discover("atscale", ...hosts);
  for (const host of ["bi-01", "bi-05"]) {
    const known = JSON.parse(await readFile(`${on.stage.dir}/agents/${host}/nodes.json`, "utf8")) as {
      nodes: { cluster: string }[];
    };
    expect(known.nodes.map(({ cluster }) => cluster)).toEqual(["bi-prod"]);
  }
});
