import { expect, test } from "vitest";
import { ClusterRegistry } from "../../../controller/store/cluster-registry.ts";
import { silentLogger } from "../../../shared/log.ts";
import { onlyInstalled } from "../../../shared/products/available-definitions.ts";
import { loadBundled } from "../../simulation/products/model.ts";

test("the clusters of a host follow each change of their files", () => {
  const definitions = new Map([["etcd", loadBundled("etcd")]]);
  const held = onlyInstalled(definitions);
  const registry = new ClusterRegistry({
    definitions,
    held,
    log: silentLogger(),
    inUse: () => null,
    without: () => [],
  });
  const declare = (name: string, host: string, role = "member") => {
    const text = `cluster: ${name}\nproduct: etcd\nnodes: { ${host}: { roles: [${role}] } }`;
    registry.add(name, { file: "c.yaml", text, version: 1 });
  };
  const list = () => [registry.listOn("h1"), registry.listOn("h2")];
  declare("b", "h1");
  declare("a", "h1");
  expect(list()).toEqual([["a", "b"], []]);
  declare("b", "h2");
  declare("a", "h2", "no-such-role");
  expect(list()).toEqual([["a"], ["b"]]);
  registry.delete("b");
  expect(list()).toEqual([["a"], []]);
});
