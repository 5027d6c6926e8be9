/** Members that run and do not serve, a server that its unit left behind, and an arbitrator. */
import { afterEach, beforeEach, expect, test } from "vitest";
import { CLIENT } from "../three-nodes/database.ts";
import { planOfStart, restore } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { CLUSTER, NODES, PROVIDER_TLS } from "./configuration.ts";
import { LONG, query } from "./database.ts";
import { database, expectNoHarm, hosts, limit, REFUSED, runMuster, runShell, variant, WITHIN_MS } from "./scene.ts";

beforeEach(() => restore(hosts, database), WITHIN_MS);
afterEach(expectNoHarm, WITHIN_MS);

const waitForStatus = (host: string, name: string, value: string): Promise<unknown> =>
  until(`${name} is ${value}`, LONG.deadlineMs, async () =>
    (await query(hosts, host, `show status like '${name}'`)).endsWith(`\t${value}`),
  );

/** Unlike a pulled cable, it leaves the agent reachable. */
const changeRoutes = (verb: "add" | "del"): string =>
  ["gal-1", "gal-2"].map((peer) => `ip route ${verb} blackhole ${hosts.address(peer)}`).join("; ");
const rejectQueries = (which: string): string => `mariadb --skip-ssl -e 'set global wsrep_reject_queries = ${which}'`;

test.for([
  ["rejects queries", rejectQueries("ALL"), rejectQueries("NONE")],
  ["has no quorum", changeRoutes("add"), changeRoutes("del")],
] as const)("a member that %s is not up, and refuses the roll of another", limit, async ([cause, fault, remedy]) => {
  await runShell("gal-3", fault);
  try {
    await until("it refuses a client", LONG.deadlineMs, () =>
      query(hosts, "gal-3", "select max(number) from shop.writes").then(
        () => false,
        () => true,
      ),
    );
    expect(await runMuster("plan roll shop --nodes gal-1 -o wide", REFUSED)).toContain("others-synced");
    expect(await runMuster("status shop")).toMatch(new RegExp(`2/3.*${cause}`));
  } finally {
    await runShell("gal-3", remedy);
    await waitForStatus("gal-3", "wsrep_local_state_comment", "Synced");
  }
});

test("a server left by a failed unit is not stopped, and the advised command ends it", limit, async () => {
  const dropIn = "/run/systemd/system/mariadb.service.d/short.conf";
  await hosts.write("gal-3", dropIn, "[Service]\nTimeoutStopSec=1\n");
  const pid = await runShell("gal-3", "systemctl daemon-reload; systemctl show mariadb -p MainPID --value");
  // The signal that systemd sends to stop it has no effect, as on a server that waits for its cluster.
  await runShell("gal-3", `echo KillSignal=SIGWINCH >>${dropIn}; systemctl daemon-reload; systemctl stop mariadb`);
  await runShell("gal-3", `rm ${dropIn}; systemctl daemon-reload; systemctl is-failed mariadb; test -e /proc/${pid}`);
  expect(await runMuster("plan stop shop", REFUSED)).toContain("gal-3 still runs");
  const [advice = "false"] = /systemctl kill -s KILL \w+/.exec(await runMuster("plan start shop", REFUSED)) ?? [];
  await runShell("gal-3", `${advice}; while test -e /proc/${pid}; do sleep 1; done`);
  await runMuster("start shop --yes");
});

test("a cluster with a named arbitrator is up, and restarts", limit, async () => {
  const address = `gcomm://${NODES.map((node) => `${hosts.address(node)}:4567`).join(",")}`;
  await hosts.run(CLIENT, [
    ...["systemd-run", "--collect", "--unit=witness", "--property=KillSignal=SIGINT"],
    ...["garbd", "--name=a-witness", `--group=${CLUSTER}`, `--address=${address}`],
    ...(variant.tls ? [`--options=${PROVIDER_TLS}`] : []),
  ]);
  try {
    await waitForStatus("gal-1", "wsrep_cluster_size", "4");
    await runMuster("plan roll shop");
    await runMuster("status shop --check");
    expect(await runMuster("restart shop --yes")).toContain("a-witness, which Muster assumes is an arbitrator");
    await runShell(CLIENT, "systemctl restart witness");
    await waitForStatus("gal-1", "wsrep_cluster_size", "4");
  } finally {
    await hosts.exec(CLIENT, ["systemctl", "stop", "witness"], LONG);
  }
});

test("units that started at boot and found no cluster leave copies that are not taken for old", limit, async () => {
  await runMuster("stop shop --yes");
  await Promise.all(
    NODES.map(async (host) => {
      await hosts.reboot(host);
      // As an enabled unit does. It gives up after pc.wait_prim_timeout.
      await runShell(host, "! systemctl start mariadb");
    }),
  );
  expect((await planOfStart(hosts, database)).refused).toEqual([]);
  await runMuster("start shop --yes");
});
