/** Agents still probe a cluster that the leader's journal lacks. */
import { expect, test } from "vitest";
import { attentionNow, statusView } from "../../../controller/api/messages/status-message.ts";
import { writeSharedCluster } from "../../simulation/cases/shared-hosts.ts";
import { openSite } from "../jobs/power/ups/site.ts";

async function openWithMissing(cluster: string) {
  const site = await openSite({ armed: false });
  await site.stage.pass(35_000);
  expect(attentionNow(site.office(), 0)).toEqual([]);
  const { nodes } = site.stage.hosts.get("d") ?? expect.unreachable();
  nodes.set(`${cluster}/app-d`, { ...(nodes.get("app/app-d") ?? expect.unreachable()), cluster });
  await site.stage.pass(35_000);
  return { ...site, nodes };
}

test("the alarm names the hosts, and ends when the file is applied", async () => {
  const { office, desk } = await openWithMissing("shop");
  const alarm = { cluster: "shop", reason: "cluster-missing", message: expect.stringContaining("probe it on d,") };
  expect(attentionNow(office(), 0)).toMatchObject([alarm]);
  expect(statusView(office(), "", 0).attention).toMatchObject([alarm]);
  await desk.apply(writeSharedCluster({ name: "app", product: "etcd", hosts: ["d"] }).replace("app", "shop"));
  expect(office().listMissingClusters().size).toBe(0);
});

test("a removal ends the alarm, and the agents forget the cluster", async () => {
  const { office, desk, stage, nodes } = await openWithMissing("shop");
  await desk.call((leader) => leader.removeCluster("shop", "ann", "retired"));
  expect(attentionNow(office(), 0)).toEqual([]);
  await stage.pass(35_000);
  expect([...nodes.keys()]).toEqual(["app/app-d"]);
});

test("what is no name of a cluster never gets into a suggested command", async () => {
  const { office } = await openWithMissing("two words");
  expect(attentionNow(office(), 0)).toEqual([]);
});
