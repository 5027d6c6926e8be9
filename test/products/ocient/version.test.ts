import { expect, test } from "vitest";
import type { Reading } from "../../../controller/cluster/observations/observation-reader.ts";
import { readRelease } from "../../../controller/cluster/plan/pending-restart.ts";
import { loadBundled } from "../../simulation/products/model.ts";

const definition = loadBundled("ocient");
const node = { name: "db-7", host: "db-7", roles: ["sql"], id: null, port: null, member: null };
const listing = { rows: ["admin0", "sql0"].map((name, i) => ({ name, software_version: `25.0.${i}` })) };

function readVersion(values: Record<string, object>, baseline = {}) {
  const readObservation = (_node: string, probe: string): Reading =>
    values[probe]
      ? { seen: true, value: values[probe], id: probe, ageMs: 0 }
      : { seen: false, why: "unknown", reason: "no answer" };
  const cluster = {
    name: "wh",
    product: "ocient",
    needs: [],
    fileDigest: "",
    nodes: [node],
    options: { statistics: true },
  };
  return readRelease({ cluster, definition, readObservation, baseline: { [node.name]: baseline } }, node)?.version;
}

test("a node that is named unlike its host is found by the name that it tells, or told before its stop", () => {
  const sysconfig = { status: 200, json: { node_name: "sql0", failed_roles: [] } };
  expect(readVersion({ listing, sysconfig })).toBe("25.0.1");
  expect(readVersion({ listing }, { name: "sql0" })).toBe("25.0.1");
  expect(readVersion({ listing })).toBeUndefined();
});
