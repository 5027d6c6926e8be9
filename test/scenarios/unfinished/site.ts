/** A small simulated cluster `db` with tasks and patches, on the real command line. */

import { expect, onTestFinished } from "vitest";
import { Fleet } from "../../simulation/cases/fleet.ts";
import { stageSharedHosts } from "../../simulation/cases/patch-desk.ts";
import { DRIFTING, type DriftingProduct } from "../../simulation/drift/drifting-cluster.ts";
import { SiteTasks } from "../../simulation/hosts/site-tasks.ts";
import { loadBundled, writeCluster } from "../../simulation/products/model.ts";
import type { ModelHosts } from "../../simulation/products/model-hosts.ts";
import type { Stage } from "../../simulation/stage.ts";
import { modelFleet, openCli, wrapStage } from "../drain/virtual-cli.ts";

const FOUR_LEAVES = { l1: ["leaf"], l2: ["leaf"], l3: ["leaf"], l4: ["leaf"] };

function buildFleet(product: DriftingProduct | "patroni", faults: string[]): Fleet {
  if (product === "patroni")
    return modelFleet(
      loadBundled(product),
      writeCluster("db", product, { a: ["member"], b: ["member"], c: ["member"] }),
    );
  const { definition, layout, build } = DRIFTING[product];
  const isSingleStore = product === "singlestore";
  const nodes = isSingleStore ? { m1: ["master-aggregator"], c1: ["child-aggregator"], ...FOUR_LEAVES } : layout;
  const fleet = new Fleet(definition, writeCluster("db", product, nodes), (site) => build(site, "up"), true);
  for (const fault of [...faults, ...(isSingleStore ? ["*:slow-recovery=8"] : [])]) fleet.hosts.fault(fault);
  return fleet;
}

export interface SiteSetup {
  readonly product?: DriftingProduct | "patroni";
  readonly tasks?: Record<string, object>;
  readonly autostart?: boolean;
  readonly faults?: string[];
  readonly prepare?: (stage: Stage) => void;
}

export async function buildSite({
  product = "patroni",
  tasks = { change: {} },
  autostart,
  faults = [],
  prepare,
}: SiteSetup = {}) {
  const fleet = buildFleet(product, faults);
  fleet.hosts.runOnHost = async () => 0;
  prepare?.(fleet.stage);
  const site = await attachSite(fleet, tasks);
  if (autostart) await site.apply(`${fleet.stage.scene.text}autostart: true\n`);
  await site.pass(autostart ? 40_000 : 5_000);
  return site;
}

/** The test fails at any harm that the model records. */
export async function openSite(setup: SiteSetup = {}) {
  const site = await buildSite(setup);
  onTestFinished(() => expect([...site.stage.world.harms, ...site.stage.witness.faults]).toEqual([]));
  return site;
}

/** Patroni `db` and an etcd `keys` on the same three hosts. */
export async function openSharedSite(
  tasks: Record<string, object> = { change: {} },
  needs: string[] = [],
  prepare?: SiteSetup["prepare"],
) {
  const hosts = ["a", "b", "c"];
  const { world, ran } = await stageSharedHosts(
    [
      { name: "keys", product: "etcd", hosts },
      { name: "db", product: "patroni", hosts, needs },
    ],
    1,
    prepare,
  );
  return { ...(await attachSite(wrapStage(world.stage), tasks)), world, ran };
}

export async function attachSite(fleet: ReturnType<typeof wrapStage>, written: Record<string, object>) {
  const cli = await openCli(fleet);
  const { stage } = fleet;
  const tasks = new SiteTasks(stage, written);
  const isMoving = () => {
    const runs = cli
      .office()
      .openRuns(null)
      .map(({ run }) => run);
    if (runs.length > 0) return runs.some(({ status }) => status.is !== "paused");
    return cli
      .office()
      .jobs.all()
      .some(({ status }) => status.is === "running");
  };
  const settle = () => fleet.until(() => !isMoving(), "all work pauses or ends");
  const begin = (line: string) => cli.exits(130, `${line} --yes --detach`);
  return {
    ...cli,
    stage,
    tasks,
    begin,
    settle,
    isMoving,
    /** Nobody watches it, which is several times faster. */
    carryOut: (line: string) => begin(line).then(settle),
    setFault: (fault: string, isOn = true) => void (stage.world as ModelHosts<never>).fault(fault, isOn),
    until: (condition: () => boolean) => fleet.until(condition, String(condition)),
    listRunning: () => Object.keys(stage.scene.hosts).filter((node) => stage.world.isRunning?.(node)),
    /** The task that begins as number `count` exits with 1. */
    failTask(count: number) {
      tasks.perform = () => Number(tasks.begun.length === count);
    },
    /** From a backup that has every event. */
    async restore() {
      const { controller } = fleet;
      controller.stop();
      stage.witness.noteRestore();
      controller.restore = { id: "r1", who: "ann", takenMs: 0, epoch: 1 };
      controller.start();
      await stage.pass(40_000);
    },
    async cutPower(hosts = [...stage.hosts.keys()], thenMs = 180_000) {
      for (const host of hosts) stage.hosts.get(host)?.losePower();
      await cli.pass(thenMs);
    },
  };
}

export const hang = () => new Promise<number>(() => {});
