import { expect, test } from "vitest";
import { sequencePatch } from "../../../../controller/jobs/patch/sequence-patch.ts";
import { readCluster } from "../../../../shared/cluster/load-cluster.ts";
import { loadBundled, writeCluster } from "../../../simulation/products/model.ts";

test("no host of a group is patched beside one of Muster's own", () => {
  const hosts = ["a", "b", "c"];
  const text = writeCluster("db", "etcd", { a: ["member"], b: ["member"], c: ["member"] });
  const { cluster } = readCluster("db.yaml", text, new Map([["etcd", loadBundled("etcd")]]));
  const steps = sequencePatch({
    hosts,
    clusters: [{ cluster, mode: "roll", hosts, leaderHost: null, isNoticed: false }],
    needs: new Map(),
    reboot: "never",
    controlHosts: new Set(["a"]),
    groups: new Map([["group 1", hosts]]),
  });
  const name = (index: number): string => `${steps[index]?.verb} ${steps[index]?.host}`;
  expect(steps.map(({ after }, i) => `${name(i)} after ${after.map(name).join(" and ")}`).slice(1)).toEqual([
    "patch b after drain a, b, c",
    "patch c after drain a, b, c",
    "patch a after patch b and patch c",
    "return a, b, c after patch a",
  ]);
});
