/** Faults that would keep a server or a Sentinel from starting again, or from following. */
import { beforeEach, expect, test } from "vitest";
import { expectAllChecked, expectRefusedBeforeStop } from "../three-nodes/next-start.ts";
import { restore } from "../three-nodes/shared-cluster.ts";
import { database, flavor, hosts, limit, REFUSED, runMuster, runShell, variant } from "./scene.ts";

beforeEach(() => restore(hosts, database), limit.timeout);

const append = (name: string, line: string) => ({
  cause: `echo '${line}' >>/etc/${flavor}/${name}.conf`,
  repair: `sed -i '\\|^${line}$|d' /etc/${flavor}/${name}.conf`,
});

test("a healthy cluster is not refused, and every check runs", limit, () => expectAllChecked(hosts, database));

test.for([
  { says: "argument must be a memory value", ...append(flavor, "maxmemory 1xb") },
  { says: `not readable by ${flavor}: /etc/gone.so`, ...append(flavor, "loadmodule /etc/gone.so") },
  { says: `not readable by ${flavor}: /etc/gone.conf`, ...append("sentinel", "include /etc/gone.conf") },
  { says: "No such master with specified name", ...append("sentinel", "sentinel parallel-syncs gone 1") },
])("nothing is stopped: $says", limit, (fault) =>
  expectRefusedBeforeStop(hosts, database, { host: "red-2", ...fault }),
);

test.runIf(variant.tls)("a master without masterauth is not rolled, but may be restarted", limit, async () => {
  const master = await database.leader(hosts);
  const password = await runShell(master, "lab-cli CONFIG GET masterauth | tail -n 1");
  await runShell(master, "lab-cli CONFIG SET masterauth ''");
  try {
    expect(await runMuster("roll sessions --yes", REFUSED)).toContain(`${master} could not follow a master`);
    await runMuster("plan restart sessions");
  } finally {
    await runShell(master, `lab-cli CONFIG SET masterauth ${password}`);
  }
});
