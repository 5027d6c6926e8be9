/**
 * The log of one run with a pause, an override, a cancelled query and a controller's death, from its journalled events.
 */
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { openApi } from "../../../../../controller/api/api-server.ts";
import { type FleetSession, openSession } from "../../../../../controller/cli/client/session.ts";
import { renderLogMarkdown } from "../../../../../controller/cli/output/log/log-markdown.ts";
import type { Log } from "../../../../../controller/cli/output/log/log-rows.ts";
import { logDocument, renderLog } from "../../../../../controller/cli/output/log/render-log.ts";
import { ENTRY_TYPES } from "../../../../../controller/cluster/run/log/log-entry.ts";
import { runLog } from "../../../../../controller/cluster/run/log/run-log.ts";
import { silentLogger } from "../../../../../shared/log.ts";
import { OC_SMALL } from "../../../../scenarios/ocient-clusters.ts";
import { type OcientScene, ocientScene } from "../../../../simulation/cases/scenes.ts";
import { ocient } from "../../../../simulation/products/ocient.ts";
import { temporarySocket } from "../../../../support/temporary-socket.ts";
import { FakeOffice } from "../../../api/fake-orchestrator.ts";

let scene: OcientScene;
let log: Log;
let session: FleetSession;
const stop = new AbortController();

beforeAll(async () => {
  scene = ocientScene({ text: OC_SMALL });
  const { fleet, hosts } = scene;
  await fleet.start("quiesce", { nodes: ["f-2"] });
  await fleet.settled();
  hosts.fault("f-1:query-holds");
  await fleet.start("quiesce", { nodes: ["f-1"], overrides: ["segments-whole:f-1"] });
  await fleet.until(() => fleet.sentence.includes("blocked by"), "what blocks it is told");
  await fleet.ask({ do: "pause", who: "ann@desk", reason: "the \u001b[31mreport | must <b>end</b>\nfirst" });
  await fleet.pass(300_000);
  fleet.takeOver();
  await fleet.pass(10_000);
  await fleet.ask({ do: "resume", who: "bob@desk", accept: ["onHeld=cancel"] });
  await fleet.settled();
  const orchestrator = new FakeOffice();
  orchestrator.records = [{ run: fleet.run, sentence: "", definition: ocient }];
  orchestrator.logs.set(fleet.run.id, fleet.stage.witness.logs.of(fleet.run.id).events());
  // Any controller can answer, not only the leader.
  orchestrator.lead = { leads: false, leader: null };
  const options = { listen: temporarySocket(), fleet: null, natsServers: [], log: silentLogger(), signal: stop.signal };
  const api = await openApi(options);
  api.begin(orchestrator);
  session = openSession(api.address, undefined);
  log = await session.call("GetLog", { run: "oc-small" });
}, 120_000);

afterAll(() => {
  session.close();
  stop.abort();
});

describe("muster log", () => {
  test("names the gate where a node was seen without evidence", () => {
    const { stage, run } = scene.fleet;
    const events = stage.witness.logs.of(run.id).events();
    const bare = events.map((event) => (event.type === "step-seen" ? { ...event, evidence: "" } : event));
    const seen = runLog(bare, () => null).filter(({ type }) => type === "seen");
    expect(seen.at(-1)?.says).toBe(`seen: ${run.plan.phases.at(-1)?.gate.condition}`);
  });

  test("lists who decided what, in order and in their words", () => {
    const people = log.entries.filter(({ who }) => who !== "").map(({ type, who }) => `${type} ${who}`);
    expect(people).toEqual(["requested a test", "paused ann@desk", "takeover m1", "resumed bob@desk"]);
    const [asked, paused, , resumed] = log.entries.filter(({ who }) => who !== "");
    expect(asked?.accepted).toEqual([expect.stringMatching(/^segments-whole:f-1: f-1 needs every segment INTACT/)]);
    expect(paused?.reason).toBe("the report | must <b>end</b>\nfirst");
    expect(resumed?.accepted).toEqual(["onHeld=cancel"]);
  });

  test("lists each command that the hosts recorded: node, exact command line, duration and result", () => {
    const commands = log.entries.flatMap(({ node, command }) => (command ? [{ node, ...command }] : []));
    expect(commands.map(({ node, action }) => `${node} ${action}`)).toEqual(["f-1 quiesce", "s-1 cancel-query"]);
    expect(scene.begun().slice(1)).toHaveLength(commands.length);
    for (const { outcome, exit, tookMs } of commands) {
      expect({ outcome, exit }).toEqual({ outcome: "exited", exit: 0 });
      expect(tookMs).toBeGreaterThan(0);
    }
    const id = scene.begun().at(-1)?.split(" ").at(-1) ?? "?";
    expect(commands[1]?.argv.join(" ")).toContain(id);
  });

  test("names the cancelled query with its user, how long it had run by then, and its SQL", () => {
    const [cancelled] = log.entries.filter(({ type }) => type === "remedy");
    expect(cancelled?.held[0]?.says).toMatch(/report@system, 00:05:\d\d: "SELECT region/);
    expect(cancelled?.says).toContain(cancelled?.held[0]?.says ?? "?");
  });

  test("has a page's entries once each, whatever the page size", async () => {
    const pages: Log["entries"] = [];
    while (pages.length < log.total)
      pages.push(...(await session.call("GetLog", { run: "oc-small", skip: pages.length, limit: 3 })).entries);
    expect(pages).toEqual(log.entries);
  });
});

test("every type of event is documented", () => {
  const page = readFileSync(new URL("../../../../../docs/reference.md", import.meta.url), "utf8");
  expect([...page.matchAll(/^\| `([a-z-]+)` +\| [^|]*\|$/gm)].map(([, type]) => type)).toEqual(
    expect.arrayContaining([...ENTRY_TYPES]),
  );
});

describe("its formats", () => {
  test("a screen has no escape of another host, and fits at any width", () => {
    for (const width of [100, 80, 40]) {
      const text = renderLog(log, { width, colour: false });
      expect(text).not.toContain("\u001b");
      for (const line of text.split("\n")) expect(line.length, line).toBeLessThanOrEqual(width);
    }
  });

  test("Markdown has a summary on top and tables of which every row has as many cells as its header", () => {
    const text = renderLogMarkdown(log);
    expect(text).toMatch(/^## oc-small\.2: quiesce oc-small, done\n\n\| Summary \|/);
    expect(text).toContain("the report \\| must &lt;b>end&lt;/b> first");
    for (const table of text.split("\n\n").filter((block) => block.startsWith("|"))) {
      const cells = table.split("\n").map((line) => line.replaceAll(/\\./g, "").split("|").length);
      expect(new Set(cells).size, table).toBe(1);
    }
  });

  test("JSON has typed events with the same keys each, and times that programs read", () => {
    const { run, events } = JSON.parse(JSON.stringify(logDocument(log)));
    expect(run).toBe("oc-small.2");
    expect(new Set(events.map((event: object) => Object.keys(event).join())).size).toBe(1);
    for (const { at, type } of events) {
      expect(new Date(at).toISOString()).toBe(at);
      expect(ENTRY_TYPES).toContain(type);
    }
  });
});
