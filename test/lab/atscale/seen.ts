/**
 * The state of databases and hosts, determined without Muster.
 */
import type { Hosts } from "../hosts.ts";
import { until } from "../until.ts";
import { ACKNOWLEDGED } from "./first-start.ts";
import { CLIENT, ENGINES, HOSTS, type Host, qualified } from "./hosts.ts";

const LEADER = `host=${ENGINES.map(qualified).join(",")} port=10520 user=postgres password=postgres dbname=postgres target_session_attrs=read-write`;
const SAMPLER = new URL("on-hosts/samples.py", import.meta.url).pathname;

export interface Acknowledged {
  /** Seconds since 1970. */
  readonly at: number;
  readonly row: string;
}

/** Every row that Postgres has acknowledged to its client. */
export async function acknowledged(hosts: Hosts): Promise<Acknowledged[]> {
  const notes = await hosts.run(CLIENT, ["cat", ACKNOWLEDGED]);
  return notes.split("\n").map((line) => {
    const [at, row = ""] = line.split(" ");
    return { at: Number(at), row };
  });
}

/** Those missing from the current leader's table. */
export async function missingRows(hosts: Hosts): Promise<string[]> {
  // Read the acknowledged rows first: rows written meanwhile are then only in the table.
  const promised = await acknowledged(hosts);
  const there = new Set((await hosts.run(CLIENT, ["psql", LEADER, "-Atc", "select id from rows"])).split("\n"));
  // A later row can take the id of a lost one, so each id in the table accounts for one acknowledgement only.
  return promised.map(({ row }) => row).filter((row) => !there.delete(row));
}

/** Waits for one more write, and records the figures for the lab's report. */
export async function countWrites(
  hosts: Hosts,
  task: { readonly meta: object },
): Promise<{ acknowledged: number; missing: number }> {
  const since = Date.now() / 1000;
  await until("a write is acknowledged", 60_000, async () => (await acknowledged(hosts)).some(({ at }) => at > since));
  const writes = { acknowledged: (await acknowledged(hosts)).length, missing: (await missingRows(hosts)).length };
  Object.assign(task.meta, { writes });
  console.log(`${writes.acknowledged} writes acknowledged, ${writes.missing} missing`);
  return writes;
}

export async function runsPostgres(hosts: Hosts, host: Host): Promise<boolean> {
  return (await hosts.exec(host, ["pgrep", "-x", "postgres"])).exitCode === 0;
}

/** Per host: all processes in this many samples that belong to the service account or use anything under /opt/atscale. */
export async function processesOver(
  hosts: Hosts,
  samples: number,
  everySeconds: number,
): Promise<Record<Host, string[]>> {
  const deadlineMs = (samples * everySeconds + 60) * 1000;
  const found = await Promise.all(
    HOSTS.map(async (host) => {
      await hosts.copy(SAMPLER, host, "/root/samples.py");
      const said = await hosts.run(host, ["python3", "/root/samples.py", `${samples}`, `${everySeconds}`], {
        deadlineMs,
      });
      return [host, said.split("\n").filter(Boolean)] as const;
    }),
  );
  return Object.fromEntries(found) as Record<Host, string[]>;
}

/** AtScale's and Postgres's ports that are open, as HOST:PORT. */
export async function openPorts(hosts: Hosts): Promise<string[]> {
  const found = await Promise.all(
    HOSTS.map(async (host) => {
      const listening = await hosts.run(host, ["ss", "-ltnH"]);
      return ["10500", "10502", "10520"]
        .filter((port) => listening.includes(`:${port} `))
        .map((port) => `${host}:${port}`);
    }),
  );
  return found.flat();
}
