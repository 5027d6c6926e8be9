/** Muster's own time for each step of a restart, from its timeline. For the labs that have no script to compare with. */
import type { LabCluster } from "../../lab/clusters.ts";
import type { Hosts } from "../../lab/hosts.ts";
import { muster } from "../../lab/install-muster.ts";
import { until } from "../../lab/until.ts";
import { figures } from "../figures.ts";
import { markdownTable } from "../table/markdown.ts";

const RUN_WITHIN_MS = 30 * 60_000;
const UP_WITHIN_MS = 5 * 60_000;

export interface OwnTime {
  readonly product: string;
  /** Its commands. The time of phases that only check is shared among them. */
  readonly steps: number;
  readonly totalMs: number;
  readonly musterMs: number;
  readonly timeline: unknown;
}

export async function measureOwnTime(hosts: Hosts, product: string, { admin }: LabCluster): Promise<OwnTime> {
  const ask = async (line: string) => {
    const { exitCode, stdout, stderr } = await muster(hosts, admin, `${line} -o json`, RUN_WITHIN_MS);
    if (exitCode !== 0) throw new Error(`muster ${line}: ${stdout}\n${stderr}`);
    return JSON.parse(stdout);
  };
  const [{ name }] = (await ask("status")).clusters;
  // AtScale's nodes count as up only after a minute.
  const isAllowed = async () => (await muster(hosts, admin, `plan restart ${name}`)).exitCode === 0;
  await until(`${name} may be restarted`, UP_WITHIN_MS, isAllowed);
  await ask(`restart ${name} --yes`);
  const [{ events }, timeline] = [await ask(`log ${name}`), await ask(`log ${name} --timeline`)];
  const steps = events.filter(({ type }: { type: string }) => type === "command").length;
  return { product, steps, totalMs: timeline.times.totalMs, musterMs: timeline.times.musterMs, timeline };
}

export function formatOwnTimes(samples: readonly OwnTime[]): string {
  const rows = [...Map.groupBy(samples, ({ product }) => product)].map(([product, own]) => {
    const median = (read: (one: OwnTime) => number) => figures(own.map(read)).p50;
    const seconds = [
      median((one) => one.totalMs),
      median((one) => one.musterMs),
      median((one) => one.musterMs / one.steps),
    ];
    return [product, `${own.length}`, `${median((one) => one.steps)}`, ...seconds.map((ms) => (ms / 1000).toFixed(2))];
  });
  return markdownTable(["", "rounds", "steps", "total s", "Muster's own s", "for a step"], rows);
}
