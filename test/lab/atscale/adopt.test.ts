import { expect, test } from "vitest";
import { expectDone, readoptCluster } from "../adopt.ts";
import { waitUntilWhole } from "../power/configure.ts";
import { readVariant } from "../variant.ts";
import { ADMIN, CLUSTER, HOSTS, ROLES } from "./hosts.ts";
import { countWrites } from "./seen.ts";
import { restore, sharedCluster } from "./shared-cluster.ts";
import { commandsSince } from "./vendor.ts";

const hosts = sharedCluster();

// With TLS a person must name the certificates, which no host shows.
test.skipIf(readVariant().tls)(
  "the site is discovered, stopped, started and restarted, and no row is lost",
  { timeout: 30 * 60_000 },
  async ({ task }) => {
    await restore(hosts);
    const began = Date.now() / 1000;
    await readoptCluster(hosts, { admin: ADMIN, cluster: CLUSTER, product: "atscale", roles: ROLES }, async () => {
      await waitUntilWhole(hosts);
      for (const verb of ["stop", "start", "restart"]) await expectDone(hosts, ADMIN, `${verb} --all --yes`);
      console.log(await expectDone(hosts, ADMIN, "runs"));
    });
    const commands = (await commandsSince(hosts, began)).map(({ host, name }) => `${host} ${name}`);
    expect(commands.toSorted()).toEqual(
      HOSTS.flatMap((host) => ["start", "start", "stop", "stop"].map((verb) => `${host} atscale_${verb}`)),
    );
    expect((await countWrites(hosts, task)).missing).toBe(0);
  },
);
