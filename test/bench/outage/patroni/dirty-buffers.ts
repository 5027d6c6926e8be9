/** Gives Patroni's leader dirty buffers, which its next shutdown must write. */
import type { Hosts } from "../../../lab/hosts.ts";
import { ask, findLeader, PATRONICTL, runAsPostgres } from "../../../lab/patroni/database.ts";
import type { Database } from "../../../lab/three-nodes/database.ts";
import { muster } from "../../../lab/three-nodes/shared-cluster.ts";
import { until } from "../../../lab/until.ts";

const WITHIN_MS = 10 * 60_000;
const PAGES_PER_GB = 131_072;
/** Nothing is written in the background. The pages are almost empty, so the WAL stays small and the replicas keep up. */
const SETTINGS = "max_wal_size=20GB checkpoint_timeout=1h bgwriter_lru_maxpages=0 autovacuum=off";

/** Until the result is disposed of. */
export async function enlargeBuffers(
  hosts: Hosts,
  { cluster, inStep }: Database,
  gb: number,
): Promise<AsyncDisposable> {
  const configure = async (settings: string, buffers: string) => {
    const flags = `${settings} shared_buffers=${buffers}`.replaceAll(/\S+/g, "-p $&");
    await runAsPostgres(hosts, "pg-1", `${PATRONICTL} edit-config --force ${flags}`);
    await muster(hosts, `restart ${cluster} --yes`, WITHIN_MS);
    await until(
      "the settings are loaded",
      WITHIN_MS,
      async () => (await ask(hosts, "show shared_buffers")) === buffers,
    );
  };
  await configure(SETTINGS, `${gb + 1}GB`);
  // One row a page.
  await ask(
    hosts,
    `drop table if exists pages; create table pages with (fillfactor = 10) as
     select 0 as n, repeat('x', 600) as filler from generate_series(1, ${gb * PAGES_PER_GB})`,
  );
  await ask(hosts, "create extension if not exists pg_buffercache");
  await until("the replicas have caught up", WITHIN_MS, () => inStep(hosts));
  return {
    [Symbol.asyncDispose]: async () => {
      await ask(hosts, "drop table pages");
      await configure(SETTINGS.replaceAll(/=\S+/g, "=null"), "32MB");
    },
  };
}

/** Returns what PostgreSQL itself counts. */
export async function dirtyBuffers(hosts: Hosts, gb: number): Promise<string> {
  // A scan of a large table would use a small ring of buffers, and write each page at once.
  await ask(hosts, "create extension if not exists pg_prewarm; select pg_prewarm('pages')");
  await ask(hosts, "update pages set n = n + 1");
  const behind =
    "select count(*) from pg_stat_replication where pg_wal_lsn_diff(pg_current_wal_lsn(), replay_lsn) < 1e5";
  await until("the replicas have caught up", WITHIN_MS, async () => (await ask(hosts, behind)) === "2");
  const pages = Number(await ask(hosts, "select count(*) from pg_buffercache where isdirty"));
  if (pages < gb * PAGES_PER_GB * 0.95) throw new Error(`only ${pages} buffers are dirty`);
  return `${await findLeader(hosts)} has ${(pages / PAGES_PER_GB).toFixed(2)} GB of dirty buffers`;
}
