import { expect, test } from "vitest";
import { readCluster } from "../../../shared/cluster/load-cluster.ts";
import { missingKeys } from "../../../shared/cluster/missing-keys.ts";
import { readDefinition } from "../../../shared/definition/load-definition.ts";
import { readReleased } from "../../support/released-definitions.ts";

const etcd = readReleased("etcd");

function problemsOf(change: (definition: string) => string, node: string): string[] {
  const changed = change(etcd);
  expect(changed).not.toBe(etcd);
  const definition = readDefinition("product.yaml", changed);
  const text = `cluster: kv\nproduct: etcd\nnodes:\n  n1: { roles: [member], member: a, id: b, port: 1 }\n  n2: ${node}`;
  const read = readCluster("kv.yaml", text, new Map([["etcd", definition]]));
  return missingKeys("kv.yaml", text, read.cluster, read.definition).map((p) => `${p.line}: ${p.message} | ${p.fix}`);
}

test.each([
  ["member", 'stop, "{member}"]', "action stop"],
  ["id", 'stop, "{id}"]', "action stop"],
])("a node without the %s that a command reads is refused before it looks like a silent agent", (key, word, by) => {
  const change = (text: string) => text.replace('stop, "{unit}"]', word);
  expect(problemsOf(change, "{ roles: [member], member: b, id: c }")).toEqual([]);
  expect(problemsOf(change, "{ roles: [member] }")).toEqual([
    expect.stringContaining(`5: node n2 has no ${key}, and the ${by} of etcd reads {${key}} | write `),
  ]);
});

test("so is one without the port that a probe reads", () => {
  const change = (text: string) => text.replace("{clientPort}/health", "{port}/health");
  expect(problemsOf(change, "{ roles: [member], port: 9 }")).toEqual([]);
  expect(problemsOf(change, "{ roles: [member] }")).toEqual([expect.stringContaining("the probe health of etcd")]);
});

test("a placeholder that the probe itself fills needs nothing from the file", () => {
  const change = (text: string) =>
    text.replace(
      "probes:\n",
      'probes:\n  own: { given: { id: { probe: unit, is: unit.unit } }, http: "http://{address}:{clientPort}/{id}" }\n',
    );
  expect(problemsOf(change, "{ roles: [member] }")).toEqual([]);
});
