/** A real Prometheus judges the roll of a real controller. */
import { expect, test } from "vitest";
import { connectSiteChecks } from "../../controller/runtime/site-checks/ask-site.ts";
import { findTool } from "../support/monitoring-tools.ts";
import { startPrometheus } from "../support/prometheus.ts";
import { rehearsed } from "../support/rehearsed.ts";
import { WH_PAIR } from "./singlestore-clusters.ts";

const program = findTool("prometheus", "MUSTER_PROMETHEUS", "site checks, tried at a real Prometheus");
const SLOW = { skip: program === null, timeout: 300_000 };
const ask = async (url: string, query?: string) =>
  (await connectSiteChecks({ shop: { url, query, waits: 0 } })("shop", "wh-pair")).failure;

test("only a 2xx, or samples that are all true, pass a site check", SLOW, async () => {
  await using prometheus = await startPrometheus(program ?? "", () => "");
  const { url } = prometheus;
  await expect.poll(() => ask(`${url}/-/ready`), { timeout: 60_000 }).toBeNull();
  expect(await ask(`${url}/no-such-page`)).toContain("404");
  for (const query of ["1", "vector(2) > 1", "1/0"]) expect(await ask(url, query)).toBeNull();
  expect(await ask(url, "vector(1) > bool 2")).toBe("the query returns 0");
  expect(await ask(url, "0/0")).toBe("the query returns NaN");
  expect(await ask(url, "misspelt < 1")).toBe("the query returns no sample");
  expect(await ask(url, "up[1m]")).toContain("neither an instant vector nor a scalar");
  expect(await ask(url, "up <")).toContain("parse error");
});

test("errors at the site pause a roll, and so does the absence of Prometheus", {
  ...SLOW,
  tags: ["long"],
}, async () => {
  let errors = 7;
  await using prometheus = await startPrometheus(program ?? "", () => `errors{cluster="wh-pair"} ${errors}\n`);
  const shop = { url: prometheus.url, query: 'errors{cluster="{cluster}"} < bool 1', waits: "1s" };
  const text = `${WH_PAIR}rollout: { checks: [shop] }\n`;
  await using scene = await rehearsed({ text, settings: { checks: { shop } } });
  const listStops = async () => (await scene.begun()).filter((command) => command.includes("stop-node"));
  const poll = () => expect.poll(() => ask(shop.url, shop.query), { timeout: 60_000 });
  await poll().toContain("returns 0");
  await scene.begin("roll");
  expect((await scene.settled()).pause?.reason).toContain(
    'shop does not pass: the query returns 0 for {cluster="wh-pair"',
  );
  expect(await listStops()).toEqual([]);

  errors = 0;
  await poll().toBeNull();
  await scene.resume();
  await scene.until("the first node stops", async () => (await listStops()).length > 0);
  await prometheus.stop();
  expect((await scene.settled()).pause).toMatchObject({
    rule: "site-check",
    reason: expect.stringContaining("ECONNREFUSED"),
  });
  expect(await listStops()).toHaveLength(1);

  await scene.resume(["site-check:shop"]);
  expect((await scene.settled()).state).toBe("done");
});
