/** What else may run on the hosts of a cluster: clients, and servers in containers. */
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { judge, untilItWrites } from "../three-nodes/judge.ts";
import { muster, planOfStart, restore, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { readVariant } from "../variant.ts";
import { selectPaths } from "./configuration.ts";
import { findLeader, LONG, patroni } from "./database.ts";
import { MEMBERS, SCOPE } from "./hosts.ts";

const variant = readVariant();
const database = patroni(variant);
const hosts = sharedCluster(database);
const { programs, data } = selectPaths(variant);
/** Against hanging. */
const limit = { timeout: 15 * 60_000 };

beforeEach(() => restore(hosts, database), limit.timeout);

async function run(verb: string): Promise<void> {
  const { exitCode, stdout, stderr } = await muster(hosts, `${verb} ${SCOPE} --yes`, limit.timeout);
  expect(exitCode, stdout + stderr).toBe(0);
}

/** Resolves to a function that ends it. */
async function startInBackground(host: string, unit: string, line: string): Promise<() => Promise<unknown>> {
  await hosts.run(host, ["systemd-run", "--collect", `--unit=${unit}`, "sh", "-ec", line], LONG);
  const end = () => hosts.exec(host, ["systemctl", "stop", unit], LONG);
  onTestFinished(async () => void (await end()), limit.timeout);
  return end;
}

const findPid = (host: string, ...words: string[]) =>
  until(`${words.join(" ")} runs on ${host}`, LONG.deadlineMs, async () =>
    (await hosts.exec(host, ["pgrep", "--oldest", ...words])).stdout.trim(),
  );

test("a roll finishes with a psql open on every host", limit, async () => {
  for (const host of MEMBERS)
    await startInBackground(host, "session", `sleep infinity | runuser -u postgres ${programs}/psql`);
  const listSessions = () => Promise.all(MEMBERS.map((host) => findPid(host, "--full", `^${programs}/psql$`)));
  const listServers = () => Promise.all(MEMBERS.map((host) => findPid(host, "--exact", "postgres")));
  const [sessions, servers] = [await listSessions(), await listServers()];
  await run("roll");
  expect(await listSessions()).toEqual(sessions);
  expect((await listServers()).filter((pid, index) => pid === servers[index])).toEqual([]);
  await untilItWrites(hosts);
  expect(await judge(hosts, database)).toMatchObject({ missing: [], twice: [] });
});

test("a server in a container is named if it uses the node's data, and else does not count", limit, async () => {
  const leader = await findLeader(hosts);
  const host = MEMBERS.find((member) => member !== leader) ?? "";
  const readNode = async () => (await planOfStart(hosts, database)).nodes.find(({ node }) => node === host);
  const startContainer = (unit: string, prepare: string) =>
    startInBackground(
      host,
      unit,
      `exec unshare --mount --net --pid --fork --mount-proc sh -ec 'mount -t tmpfs none /run/postgresql; ${prepare}
      exec setpriv --reuid postgres --regid postgres --init-groups ${programs}/postgres -D /mnt -c cluster_name=${unit}'`,
    );
  await startContainer(
    "unrelated",
    `mount -t tmpfs none /mnt; chown postgres /mnt; runuser -u postgres -- ${programs}/initdb --no-sync /mnt`,
  );
  await findPid(host, "--full", "^postgres: unrelated: checkpointer");
  await run("stop");

  // It is a replica, so it writes nothing that the others lack.
  const end = await startContainer("related", `mount --bind ${data} /mnt`);
  const pid = await findPid(host, "--full", `^${programs}/postgres .*=related`);
  await findPid(host, "--full", "^postgres: related: checkpointer");
  const seen = await readNode();
  expect(seen?.isNow).not.toBe("stopped");
  expect(JSON.stringify(seen)).toContain(`pid ${pid}`);
  await end();
  await until(`${host} is stopped again`, LONG.deadlineMs, async () => (await readNode())?.isNow === "stopped");
  await run("start");
});
