/**
 * A finished run of 1,000 nodes on a phone and in a terminal. The API is real; the journal is written here, so its times are known.
 *
 * @module-tag long
 */
import { beforeEach, expect, test } from "vitest";
import { openSession } from "../../controller/cli/client/session.ts";
import { runCommandLine } from "../../controller/cli/command-line.ts";
import { processTerminal } from "../../controller/cli/context/terminal.ts";
import { fold } from "../../controller/cluster/run/model/evolve-run.ts";
import type { Run } from "../../controller/cluster/run/model/run.ts";
import type { RunEvent, RunEventBody } from "../../controller/cluster/run/model/run-events.ts";
import { planned, record, WALL } from "../controller/api/fake-orchestrator.ts";
import { servedEach } from "../controller/api/served.ts";
import { clusterOf } from "../support/atscale-sight.ts";
import { openBrowser, overflow, whySkipped } from "./support/browser.ts";
import { serveConsole } from "./support/serve-console.ts";

const WITHIN_MS = 240_000;
const RUN = "bi-prod.1";
const at = servedEach();

/** One node after the other: 2 s of command, 1 s of waiting, 0.1 s of checks. db-500 waits 30 s, and db-3 prints an error. */
beforeEach(() => {
  const nodes = Array.from({ length: 1_000 }, (_, i) => `db-${i}`);
  const [small, stop] = [clusterOf(), planned("stop")];
  const cluster = {
    ...small,
    nodes: small.nodes.slice(0, 1).flatMap((one) => nodes.map((name) => ({ ...one, name }))),
  };
  const plan = { ...stop, phases: stop.phases.slice(1, 2).map((phase) => ({ ...phase, nodes })) };
  const events: RunEvent[] = [];
  const add = (afterMs: number, event: RunEventBody, databaseMs = 0) =>
    events.push({ ...event, databaseMs, atMs: (events.at(-1)?.atMs ?? WALL) + afterMs });
  const asked = { who: "ann", reason: "new disks", ticket: "CHG-7", onPause: "ask" } as const;
  add(0, {
    type: "run-created",
    run: RUN,
    cluster,
    plan,
    ...asked,
    clusterText: "",
    digest: "",
    epoch: 1,
    token: 1,
  });
  add(0, { type: "phase-began", phase: 0, nodes, bound: null });
  for (const node of nodes) {
    const ended = { outcome: "exited", code: node === "db-3" ? 1 : 0 } as const;
    const waitMs = node === "db-500" ? 30_000 : 1_000;
    add(0, { type: "command-issued", id: node, phase: 0, node, action: "stop", attempt: 1 });
    add(2_000, { type: "command-ended", id: node, ended, tail: ["<b>stale</b> lock"], token: 1 });
    add(waitMs + 100, { type: "step-seen", phase: 0, node, evidence: "0 processes" }, waitMs);
  }
  add(0, { type: "phase-ended", phase: 0, token: 1 });
  add(0, { type: "run-ended", how: "done", verdict: "Stopped." });
  at.office.records = [record(fold(events) as Run)];
  at.office.logs.set(RUN, events);
});

test("muster log --timeline fits the screen, keeps the slowest node, and has every node as JSON", async () => {
  const print = async (...flags: string[]) => {
    const lines: string[] = [];
    const terminal = {
      ...processTerminal(true),
      env: {},
      out: (text: string) => void lines.push(text),
      style: () => ({ width: 60, colour: false }),
    };
    const fleet = openSession(at.served.address, undefined);
    await runCommandLine(["log", RUN, "--timeline", ...flags], terminal, (settings, command) =>
      command({ terminal, settings, fleet: async () => fleet }),
    ).finally(fleet.close);
    return lines.join("\n");
  };
  const text = await print();
  expect(text).toMatch(/^db-500 +\|#{2,3}={30,}\| +32\.1 s$/m);
  const whole = /^whole run \|(.*)\|/m.exec(text)?.[1] ?? "";
  expect(whole.replaceAll(/[^=]/g, "").length / whole.length, "short waits keep their share").toBeCloseTo(1 / 3, 1);
  expect(text).toContain("The 40 longest of 1000.");
  expect(text.split("\n").filter((line) => line.length > 60)).toEqual([]);
  expect((await print("--match", "DB-999")).match(/^db-\d+/gm)).toEqual(["db-999"]);
  const { times, rows } = JSON.parse(await print("-o", "json"));
  expect(times).toMatchObject({ commandMs: 2_000_000, databaseMs: 1_029_000, musterMs: 100_000, totalMs: 3_129_000 });
  expect(rows).toHaveLength(1_000);
});

test.skipIf(whySkipped !== "")(
  `the console finds any node and any log entry${whySkipped}`,
  { timeout: WITHIN_MS },
  async () => {
    await using browser = await openBrowser();
    const page = await browser.newPage({ viewport: { width: 320, height: 800 } });
    page.setDefaultTimeout(WITHIN_MS);
    await using served = await serveConsole(at.office);
    await page.goto(served.link(`/runs/${RUN}`));
    for (const fold of ["Timeline", "Log"]) await page.getByText(fold, { exact: true }).click();
    const timeline = page.getByRole("region", { name: "Timeline" });
    await timeline.getByText("The 12 longest of 1000 nodes.").waitFor();
    expect(await page.locator(".labelled div").allTextContents()).toEqual([
      "Started by ann",
      "Reason new disks",
      "Ticket CHG-7",
    ]);

    await timeline.getByText("db-500").click();
    await timeline.getByText("waiting for the database 30.0 s").waitFor();
    const [command, database, muster] = await timeline.locator("[open] .time-bar i").evaluateAll((spans) =>
      spans.map((span) => ({
        width: span.getBoundingClientRect().width,
        pattern: span.ownerDocument.defaultView.getComputedStyle(span).backgroundImage.split("(")[0],
      })),
    );
    expect(Number(database?.width) / Number(command?.width)).toBeCloseTo(15, 0);
    expect(new Set([command?.pattern, database?.pattern, muster?.pattern]).size).toBe(3);
    expect(await overflow(page)).toBe(0);
    await timeline.getByLabel("Find nodes").fill("db-999");
    await timeline.getByText("db-999").waitFor();

    const log = page.getByRole("region", { name: "Log" });
    await log.getByLabel("Also show phases and checks").check();
    await log.getByText("Only the newest entries").waitFor();
    await log.getByLabel("Search the log").fill("LOCK stale");
    await log.getByText("1 matching entry.").waitFor();
    expect(await log.getByRole("listitem").textContent()).toMatch(/db-3 .*<b>stale<\/b> lock/);
    await log.getByRole("searchbox").fill("");
    await log.getByRole("button", { name: "Show earlier entries" }).click();
    await log.getByText("The newest 525 of 2004 entries.").waitFor();
  },
);
