import { describe, expect, it } from "vitest";
import { captureReader } from "../../../../controller/cluster/plan/capture-reader.ts";
import { BUNDLED_PRODUCTS } from "../../../../shared/config/parts.ts";
import { loadProducts } from "../../../../shared/products/load-products.ts";

const atscale = loadProducts([BUNDLED_PRODUCTS]).definitions.get("atscale");
if (!atscale) throw new TypeError("AtScale's definition comes with Muster");

const sightOf = (probes: Record<string, string>) => {
  const outputs = Object.fromEntries(
    Object.entries(probes).map(([probe, stdout]) => [probe, { exit: 0, stdout, stderr: "" }]),
  );
  return captureReader({ cluster: "c", taken: "now", nodes: { n: outputs } }, atscale);
};

describe("observations from a capture", () => {
  it("are parsed from recorded output, without an age", () => {
    const reading = sightOf({ services: "engine RUNNING pid 7, uptime 0:01:38\n" })("n", "services");
    expect(reading).toMatchObject({
      seen: true,
      ageMs: null,
      value: { supervisor: "up", services: [{ name: "engine", pid: 7 }] },
    });
  });

  it("count as not probed if the node or probe was not recorded", () => {
    const readObservation = sightOf({ services: "" });
    for (const [node, probe] of [
      ["n", "postgres"],
      ["other", "services"],
      ["constructor", "services"],
      ["n", "toString"],
    ] as const)
      expect(readObservation(node, probe)).toMatchObject({ seen: false, why: "not-looked" });
  });

  it("are unknown, with the parser's reason, if the output cannot be parsed", () => {
    expect(sightOf({ postgres: "Traceback (most recent call last):" })("n", "postgres")).toMatchObject({
      seen: false,
      why: "unknown",
      reason: expect.stringContaining("Traceback"),
    });
  });

  it("of ports, pings and processes are the JSON of their value", () => {
    const readObservation = sightOf({
      ports: '{"ports":[{"port":10500,"state":"closed"}]}',
      ping: "OK",
      processes: "[]",
    });
    expect(readObservation("n", "ports")).toMatchObject({
      seen: true,
      value: { ports: [{ port: 10500, state: "closed" }] },
    });
    expect(readObservation("n", "ping")).toMatchObject({ seen: false, why: "unknown" });
    expect(readObservation("n", "processes")).toMatchObject({ seen: false, why: "unknown" });
  });
});
