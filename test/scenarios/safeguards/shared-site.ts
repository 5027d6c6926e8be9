/** Clusters on shared hosts, whose units may depend on each other as under systemd. */
import { expect, onTestFinished } from "vitest";
import type { LinkedUnit, UnitLink } from "../../../agent/systemd/read-dependents.ts";
import { rehearsedDefinition } from "../../../controller/rehearsal/simulator/any-product/rehearsed-definition.ts";
import { readDefinition } from "../../../shared/definition/load-definition.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { stageSharedHosts } from "../../simulation/cases/patch-desk.ts";
import { type SharedCluster, writeSharedCluster } from "../../simulation/cases/shared-hosts.ts";
import { loadBundled } from "../../simulation/products/model.ts";
import { openCli, wrapStage } from "../drain/virtual-cli.ts";

/** The generic model has no probe of a unit, by which Muster knows that a stop stops one. */
function addUnitProbe(product: string): Definition {
  const written = loadBundled(product);
  const model = rehearsedDefinition(written);
  const probes = { ...Reflect.get(model, "probes"), unit: { unit: "{unit}", beats: false, verbs: ["checks"] } };
  return readDefinition(written.file, JSON.stringify({ ...model, probes }));
}

export const HOSTS = ["a", "b", "c"];
export const KEYS: SharedCluster = { name: "keys", product: "etcd", hosts: HOSTS, definition: addUnitProbe("etcd") };
export const DB: SharedCluster = { name: "db", product: "patroni", hosts: HOSTS, needs: ["keys"] };
export const REQUIRES: UnitLink = { stopped: "etcd.service", dependent: "patroni.service", setting: "Requires" };

export async function openSharedHosts(clusters: readonly SharedCluster[] = [KEYS, DB]) {
  const { world, ran } = await stageSharedHosts(clusters);
  const { stage } = world;
  const cli = await openCli(wrapStage(stage));
  for (const cluster of clusters) await cli.apply(writeSharedCluster(cluster));
  await cli.pass(5_000);
  onTestFinished(() => expect(stage.witness.faults).toEqual([]));
  const nodes = Object.keys(stage.scene.hosts);
  /** Calls the handler whenever a host runs this action for a node of the cluster. */
  const onCommand = (wanted: string, cluster: string, handle: (host: string) => void): void => {
    const before = world.onCommand;
    world.onCommand = (host, action, node) => {
      before(host, action, node);
      if (action === wanted && (node === null || world.findClusterOf(node) === cluster)) handle(host);
    };
  };
  return {
    ...{ ...cli, world, stage, ran, onCommand },
    listDown: (cluster: string): string[] =>
      nodes.filter((node) => world.findClusterOf(node) === cluster && !world.isUp(node)),
    listStops: (cluster: string): string[] => ran.filter((line) => line.startsWith(`stop ${cluster}-`)),
    /** The stop of `keys` stops `db` on each host. systemd reports these links as the reason. */
    linkUnits(links: readonly UnitLink[]): void {
      onCommand("stop", "keys", (host) => world.stopByHand(`db-${host}`));
      for (const [name, host] of stage.hosts) {
        const describe = (id: string): [string, LinkedUnit] => {
          const isActive = id !== "patroni.service" || !world.isStopped(`db-${name}`);
          return [id, { id, isActive, links: links.filter(({ stopped }) => stopped === id) }];
        };
        host.readUnitGraph = () =>
          new Map(links.flatMap(({ stopped, dependent }) => [stopped, dependent]).map(describe));
      }
    },
  };
}
