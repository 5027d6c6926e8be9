/** What the agents cost while nothing happens, and how soon `muster status -w` shows that a process was killed. */
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { execa } from "execa";
import { IDLE_HEARTBEAT_MS } from "../../../agent/report/heartbeat.ts";
import { CLUSTER, HOSTS, ROLES } from "../../lab/atscale/hosts.ts";
import type { Hosts } from "../../lab/hosts.ts";
import { muster } from "../../lab/install-muster.ts";
import { MEMBERS, SCOPE } from "../../lab/patroni/hosts.ts";
import { until } from "../../lab/until.ts";
import { figures } from "../figures.ts";
import { markdownTable } from "../table/markdown.ts";

const UP_WITHIN_MS = 5 * 60_000;
const NOTICED_WITHIN_MS = 60_000;
/** An agent probes again for this long after a change. */
const SETTLE_MS = 10_000;

interface RestingLab {
  readonly cluster: string;
  /** By host. */
  readonly roles: Readonly<Record<string, string>>;
  /** For `pgrep -f`: a process that the product starts again by itself. */
  readonly victim: string;
  /** The hosts on which it may be killed. */
  listTargets(hosts: Hosts): Promise<readonly string[]>;
}

export const RESTING_LABS: Readonly<Record<string, RestingLab>> = {
  patroni: {
    cluster: SCOPE,
    roles: Object.fromEntries(MEMBERS.map((host) => [host, "member"])),
    victim: "bin/postgres -[D]",
    listTargets: async (hosts) => {
      const found = await Promise.all(MEMBERS.map((host) => hosts.exec(host, ["pgrep", "-f", "walreceive[r]"])));
      return MEMBERS.filter((_, index) => found[index]?.exitCode === 0);
    },
  },
  atscale: { cluster: CLUSTER, roles: ROLES, victim: "service[.]py egress", listTargets: async () => HOSTS },
};

interface Usage {
  /** Of one core, for the agent's whole unit. */
  readonly cpuPercent: number;
  /** Processes and threads of the whole host, and so also those that a server starts to answer a probe. */
  readonly tasksPerMinute: number;
  readonly memoryMb: number;
}

export interface RestSample extends Partial<Usage> {
  readonly resting: string;
  readonly host: string;
  readonly noticedMs?: number;
}

export async function* measureRest(
  hosts: Hosts,
  product: string,
  admin: string,
  rounds: number,
): AsyncGenerator<RestSample> {
  const lab = RESTING_LABS[product];
  if (!lab) throw new TypeError(`${product} is not measured at rest`);
  const describe = (host: string): RestSample => ({ resting: `${product} ${lab.roles[host]}`, host });
  const awaitUp = () =>
    until(`${lab.cluster} is up`, UP_WITHIN_MS, async () => {
      const { stdout } = await muster(hosts, admin, `status ${lab.cluster} -o json`);
      return JSON.parse(stdout || "{}").clusters?.[0]?.state === "up";
    });
  await awaitUp();
  await sleep(SETTLE_MS);
  for (let round = 0; round < rounds; round += 1)
    yield* await Promise.all(
      Object.keys(lab.roles).map(async (host) => ({ ...describe(host), ...(await measureUsage(hosts, host)) })),
    );
  const targets = await lab.listTargets(hosts);
  using status = watchStatus(hosts, admin, lab.cluster);
  await until("the status is shown", NOTICED_WITHIN_MS, async () => status.isShown());
  for (let round = 0; round < Math.ceil(rounds / targets.length); round += 1) {
    if (round > 0) await awaitUp();
    for (const host of targets) {
      // Past the look that follows a change, and not in step with any interval.
      await sleep(3_000 + Math.random() * 1_000);
      const killedMs = Number(await hosts.run(host, ["sh", "-ec", KILL, "sh", lab.victim]));
      const seenMs = await until(`${host} is not up`, NOTICED_WITHIN_MS, async () =>
        status.falls.find((atMs) => atMs > killedMs),
      );
      yield { ...describe(host), noticedMs: seenMs - killedMs };
    }
  }
}

const KILL = 'pid=$(pgrep -of "$1"); date +%s%3N; kill -KILL $pid';

/** Between its two readings it starts one process. */
const READ_USAGE = `pid=$(systemctl show muster-agent -P MainPID)
count() {
  read -r _ usec </sys/fs/cgroup/system.slice/muster-agent.service/cpu.stat
  read -r _ _ _ _ last </proc/loadavg
}
count; began=$usec first=$last; sleep "$1"; count
echo $((usec - began)) $((last - first - 1)) $(awk '/^VmRSS/ { print $2 }' /proc/$pid/status)`;

/** Over one interval of heartbeats, in which every periodic probe runs once. */
async function measureUsage(hosts: Hosts, host: string): Promise<Usage> {
  const seconds = IDLE_HEARTBEAT_MS / 1000;
  const printed = await hosts.run(host, ["bash", "-ec", READ_USAGE, "bash", `${seconds}`], {
    deadlineMs: 2 * IDLE_HEARTBEAT_MS,
  });
  const [usec = Number.NaN, tasks = Number.NaN, kb = Number.NaN] = printed.split(" ").map(Number);
  return { cpuPercent: usec / seconds / 10_000, tasksPerMinute: (tasks * 60) / seconds, memoryMb: kb / 1024 };
}

interface WatchedStatus extends Disposable {
  /** When the number of nodes that are up fell. */
  readonly falls: readonly number[];
  isShown(): boolean;
}

/** Of the whole fleet, because naming a cluster has it probed. */
function watchStatus(hosts: Hosts, admin: string, cluster: string): WatchedStatus {
  const [file = "", ...args] = hosts.entering(admin);
  const following = execa(file, [...args, "muster", "status", "-w"], { reject: false, detached: true });
  const falls: number[] = [];
  let up = -1;
  createInterface({ input: following.stdout }).on("line", (line) => {
    const shown = line.startsWith(`${cluster} `) && / (\d+)\/\d+ /.exec(line);
    if (!shown) return;
    if (Number(shown[1]) < up) falls.push(Date.now());
    up = Number(shown[1]);
  });
  return {
    falls,
    isShown: () => up >= 0,
    [Symbol.dispose]: () => void (following.pid && process.kill(-following.pid)),
  };
}

/** Medians. The mean also counts work that is rarer than a round. */
export function formatRest(samples: readonly RestSample[]): string {
  const rows = [...Map.groupBy(samples, ({ resting }) => resting)].map(([name, own]) => {
    const list = (key: keyof Usage | "noticedMs"): number[] => own.flatMap((one) => one[key] ?? []);
    const median = (values: number[], digits: number): string =>
      values.length > 0 ? figures(values).p50.toFixed(digits) : "";
    const cpu = list("cpuPercent");
    const mean = cpu.reduce((sum, one) => sum + one, 0) / cpu.length;
    return [
      name,
      `${median(cpu, 2)} (${mean.toFixed(2)})`,
      median(list("tasksPerMinute"), 0),
      median(list("memoryMb"), 1),
      median(list("noticedMs"), 0),
    ];
  });
  return markdownTable(
    ["at rest", "% of a core (mean)", "host's new processes and threads a minute", "MB", "a kill is shown after ms"],
    rows,
  );
}
