/**
 * `npm run bench -- console`: how soon the pages of a cluster with 1,000 nodes and of its run can be used, beside an empty page in the same browser.
 * The API's answers are fixed, so that only the page is measured.
 */

import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { fileURLToPath } from "node:url";
import { type Browser, chromium } from "playwright-core";
import { readPages } from "../../controller/api/http/pages.ts";
import { sumSpans } from "../../shared/timeline/spans.ts";
import { FLEET_TYPES, type FleetMethod } from "../../shared/wire/fleet-client.ts";
import { normalizeMessage } from "../../shared/wire/load-proto.ts";

const NODES = 1_000;
const ROUNDS = 7;
const pages = readPages(fileURLToPath(new URL("../../controller/console/built", import.meta.url)));

/** The API gives every field that an answer leaves out its default, and the pages rely on that. */
const completeAnswer = (method: FleetMethod, answer: object): object =>
  normalizeMessage(FLEET_TYPES[method].resolvedResponseType, answer);

const step = (n: number) => ({
  ...{ node: `db-${n}`, state: "looking", says: "3 processes left, port 10520 open", lookAgeMs: 900 },
  ...{ command: "", outcome: "", progress: "" },
});
const phase = (index: number, state: string, counts: object, steps: object[]) => ({
  ...{ index, state, counts, steps, name: `Phase ${index}`, part: "stop", action: "stop", within: "10m", gate: null },
  ...{ elapsedMs: 60_000, usualMs: -1, endedMs: 0 },
});
/** As the API answers `steps=exceptions`: counts, and at most 20 nodes of a phase. */
const run = completeAnswer("GetRun", {
  ...{ id: "big.1", cluster: "big", product: "atscale", title: "AtScale", verb: "stop", state: "running", who: "ann" },
  ...{ reason: "", ticket: "", startedMs: Date.now(), endedMs: 0, elapsedMs: 60_000, leftMs: -1, events: 4_000 },
  ...{ sentence: "Waiting for db-1.", verdict: "", bindings: [], debts: [], refused: [], hindrances: [], usual: null },
  phases: [
    phase(0, "done", { seen: NODES }, []),
    phase(
      1,
      "begun",
      { seen: NODES - 20, looking: 20 },
      Array.from({ length: 20 }, (_, n) => step(n + 1)),
    ),
    phase(2, "ahead", { ahead: NODES }, []),
  ],
});
const cluster = {
  ...{ name: "big", title: "AtScale", product: "atscale", state: "up", up: NODES, declared: NODES, run: "" },
  ...{ quorums: [], bindings: [], debts: [] },
  nodes: Array.from({ length: NODES }, (_, n) => ({
    ...{ node: `db-${n}`, host: `db-${n}`, roles: ["engine"], state: "up", ageMs: 900, bindings: [] },
    evidence: "12 services running, port 10520 open",
  })),
};
const spans = [{ kind: "command", fromMs: 0, toMs: 60_000, phase: 1 }] as const;
const bar = { spans, times: sumSpans(spans) };
const rows = cluster.nodes.slice(0, 12).map(({ node }) => ({ ...bar, name: node }));
const timeline = completeAnswer("GetTimeline", { ...bar, rows, totalRows: NODES });
const tiers = [{ name: "Engines", mode: "serial", nodes: cluster.nodes.map(({ node }) => node) }];
const picture = { tiers, bindings: [], quorums: [], notes: [], proxies: [], needs: [], neededBy: [], run: null };
const status = completeAnswer("GetStatus", { picture, clusters: [cluster] });
const session = { name: "ann", role: "operator", clusters: [], controller: "bench", leads: true, leader: "" };

const server = createServer((request, response) => {
  const path = new URL(request.url ?? "/", "http://bench").pathname;
  if (path === "/empty")
    return void response.setHeader("content-type", "text/html").end("<!doctype html><h1>Empty</h1>");
  if (path === "/v1/session") return json(response, session);
  if (path === "/v1/products") return json(response, { products: [] });
  if (path === "/v1/runs" || path === "/v1/orders") return json(response, { runs: [] });
  if (path.endsWith("/timeline")) return json(response, timeline);
  if (path === "/v1/events") return stream(response, "status", status);
  if (path.endsWith("/events")) return stream(response, "run", run);
  if (path.startsWith("/v1/")) return json(response, run);
  const file = pages(path);
  response.writeHead(file ? 200 : 404, { "content-type": file?.type ?? "text/plain" }).end(file?.bytes);
});
await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
const browser = await chromium.launch({ executablePath: process.env.MUSTER_BROWSER ?? "chromium" });
try {
  // The first page also starts the browser's own processes.
  await msUntil(browser, "/empty", "h1");
  const [empty, ofRun, ofCluster] = [[], [], []] as [number[], number[], number[]];
  for (let round = 0; round < ROUNDS; round += 1) {
    empty.push(await msUntil(browser, "/empty", "h1"));
    ofRun.push(await msUntil(browser, "/runs/big.1", "a[href='/runs/big.1/1/db-20']"));
    ofCluster.push(await msUntil(browser, "/clusters/big", "table[aria-label=nodes] tbody:first-of-type"));
  }
  console.log(
    `With ${NODES} nodes a run can be used after ${median(ofRun)} ms, a cluster after ${median(ofCluster)} ms; an empty page after ${median(empty)} ms`,
  );
} finally {
  await browser.close();
  server.closeAllConnections();
  server.close();
}

/** With nothing in the browser's cache. */
async function msUntil(browser: Browser, path: string, selector: string): Promise<number> {
  const context = await browser.newContext();
  const page = await context.newPage();
  const began = performance.now();
  await page.goto(origin + path, { waitUntil: "commit" });
  await page.locator(selector).waitFor();
  const ms = performance.now() - began;
  await context.close();
  return ms;
}

function json(response: ServerResponse, body: object): void {
  response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(body));
}

function stream(response: ServerResponse, event: string, data: object): void {
  response.writeHead(200, { "content-type": "text/event-stream" });
  response.write(`event: ${event}\ndata: ${JSON.stringify(data)}\n\n`);
}

function median(values: readonly number[]): number {
  return Math.round(values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0);
}
