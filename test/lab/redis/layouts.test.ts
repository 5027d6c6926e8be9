/** What Muster makes of the usual layout, and of others. */
import { afterAll, beforeEach, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { untilPresent } from "../install-muster.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { judge, untilItWrites } from "../three-nodes/judge.ts";
import { listOptions } from "./configuration.ts";
import { database, flavor, hosts, limit, REFUSED, recreate, runMuster, runOnAll, runShell, variant } from "./scene.ts";

const usual = parse(await database.clusterFile(hosts));

async function apply(file: { options: object }): Promise<void> {
  await runOnAll(
    `echo 'pinnedOptions: ${JSON.stringify({ redis: file.options })}' >/etc/muster/agent.yaml; systemctl restart muster-agent`,
  );
  await untilPresent(hosts, ADMIN, database.nodes);
  await hosts.write(ADMIN, "/root/sessions.yaml", stringify(file));
  await runMuster("apply -f sessions.yaml");
}

beforeEach(() => recreate(), limit.timeout);
afterAll(async () => {
  await apply(usual);
  await recreate();
}, limit.timeout);

test(
  "discover, ok-to-stop and doctor read the cluster, a capture holds no password, and Redis Cluster is refused",
  limit,
  async () => {
    const options = Object.entries(listOptions(variant)).map(([name, value]) => `--option ${name}=${value}`);
    await runMuster(
      `discover redis --cluster sessions --host ${database.nodes.join(" --host ")} ${options.join(" ")} >found.yaml`,
    );
    expect(parse(await runShell(ADMIN, "cat /root/found.yaml")).nodes).toEqual(usual.nodes);
    await runMuster("ok-to-stop red-2");
    expect(await runMuster("ok-to-stop red-2 red-3", REFUSED)).toContain("Sentinels");
    await runMuster("doctor");
    await runMuster("capture sessions --to captured.yaml");
    expect(await runShell(ADMIN, "cat /root/captured.yaml; rm /root/captured.yaml")).not.toMatch(
      /secret-of|of-the-lab/,
    );

    const config = `/etc/${flavor}/${flavor}.conf`;
    const lines = `cluster-enabled yes${variant.tls ? "\\ntls-cluster yes" : ""}`;
    await runOnAll(
      `systemctl stop ${database.units.join(" ")}; sed -i '/^replicaof/d; 1i ${lines}' ${config}; systemctl start ${database.unit}`,
    );
    expect(await runMuster("stop sessions --yes", REFUSED)).toContain("Redis Cluster");
  },
);

test("with Sentinel on a host of its own, a roll and a restart lose no write", limit, async () => {
  for (const host of ["red-1", "red-2"]) await runShell(host, `systemctl stop ${flavor}-sentinel`);
  const sentinel = "lab-cli -p 26379 SENTINEL";
  await runShell(
    "red-3",
    `systemctl stop ${database.unit}; ${sentinel} SET mymaster quorum 1; ${sentinel} RESET mymaster`,
  );
  const declareServer = (host: string) => ({ [host]: { roles: ["server"], member: hosts.address(host) } });
  // Muster reads the other Sentinels from the file, which a reset does not rewrite at once.
  await runShell("red-3", `${sentinel} FLUSHCONFIG`);
  await apply({
    ...usual,
    options: { ...usual.options, sentinelHosts: `${hosts.address("red-2")} ${hosts.address("red-3")}` },
    nodes: { ...declareServer("red-1"), ...declareServer("red-2"), "red-3": { roles: ["sentinel"] } },
  });
  await runMuster("roll sessions --yes --override sentinel-majority:red-3");
  await runMuster("restart sessions --yes");
  await untilItWrites(hosts);
  expect(await database.leader(hosts)).toBe("red-2");
  expect(await judge(hosts, database)).toMatchObject({ missing: [], twice: [] });
});
