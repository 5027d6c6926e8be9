/** The definition's hand-over under writes, disturbed right before one of its commands. */
import { beforeEach, expect, test } from "vitest";
import { readCluster } from "../../../shared/cluster/load-cluster.ts";
import { BUNDLED_PRODUCTS } from "../../../shared/config/parts.ts";
import { withOptions } from "../../../shared/definition/with-options.ts";
import { loadProducts } from "../../../shared/products/load-products.ts";
import type { Finished } from "../hosts.ts";
import { untilItWrites } from "../three-nodes/judge.ts";
import { countLost, database, hosts, limit, recreate, runShell } from "./scene.ts";

const { definitions } = loadProducts([BUNDLED_PRODUCTS]);
const { cluster, definition } = readCluster("lab.yaml", await database.clusterFile(hosts), definitions);

async function handOver(command: string, disturbance: string): Promise<Finished> {
  const { run = [], env = {}, secrets = {} } = definition.actions["hand-over"] ?? {};
  const wrapper = `#!/bin/sh\ncase "$*" in *"${command}"*) (${disturbance}) >/dev/null ;; esac\nexec ${cluster.options.cli} "$@"\n`;
  await hosts.write("red-1", "/root/cli", wrapper, "755");
  const fill = (template: string) => withOptions(template, { ...cluster.options, cli: "/root/cli" });
  const variables = Object.entries(env).map(([name, value]) => `${name}=${fill(value)}`);
  for (const [name, file] of Object.entries(secrets))
    if (fill(file)) variables.push(`${name}=${await hosts.run("red-1", ["cat", fill(file)])}`);
  const words = [
    "systemd-run",
    "--scope",
    "--collect",
    "--unit=hand-over",
    "env",
    ...variables,
    "sh",
    "/root/hand-over",
  ];
  await hosts.write("red-1", "/root/hand-over", run[2] ?? "");
  return await hosts.exec("red-1", words, { deadlineMs: limit.timeout });
}

async function expectMaster(name: RegExp): Promise<void> {
  await untilItWrites(hosts);
  expect(await countLost()).toBe(0);
  expect(await database.leader(hosts)).toMatch(name);
}

beforeEach(() => recreate(), limit.timeout);

const CUT = `ip route add blackhole ${hosts.address("red-3")}; lab-cli INCR missed`;
const HEAL = `ip route del blackhole ${hosts.address("red-3")}`;

test("a pause that ends early loses no write", limit, async () => {
  expect(await handOver("REPLICAOF 127", "lab-cli CLIENT UNPAUSE; sleep 1")).toMatchObject({ exitCode: 0 });
  await expectMaster(/red-[23]/);
});

test.each([
  ["before the pause", "CLIENT PAUSE", CUT],
  ["after a pause that ended early", "REPLICAOF 127", `lab-cli CLIENT UNPAUSE; ${CUT}`],
])("if a replica falls behind %s, the master stays and takes writes again", limit, async (_, command, disturbance) => {
  const ended = await handOver(command, disturbance);
  await runShell("red-1", HEAL);
  expect(ended).toMatchObject({ exitCode: 1, stderr: expect.stringContaining("It is still the master") });
  await expectMaster(/red-1/);
});

test("if the command is killed halfway, Sentinel completes the hand-over", limit, async () => {
  expect((await handOver("FAILOVER", "systemctl kill -s KILL hand-over.scope")).exitCode).not.toBe(0);
  await expectMaster(/red-[23]/);
});
