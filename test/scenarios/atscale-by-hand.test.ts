/**
 * Carries out a restart of a simulated cluster with only the printed runbook: types its commands, and continues once the expected output
 * appears. Judged by the simulator's own log.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import Client from "pg/lib/client.js";
import { expect, test } from "vitest";
import { offlinePlan } from "../../controller/cli/offline/offline-plan.ts";
import { renderRunbook } from "../../controller/cli/output/plan/render-runbook.ts";
import { judge } from "../../controller/rehearsal/judge.ts";
import { freeNetwork } from "../../controller/rehearsal/network.ts";
import { sysroot } from "../../controller/simulator/files.ts";
import { startWorld } from "../../controller/simulator/products/atscale/start.ts";

const ROLES = { c1: "coordinator", e1: "engine", e2: "engine", q1: "query-engine", q2: "query-engine" } as const;
const NODES = Object.keys(ROLES);
const SPEED = 60;
/** After this, a step will not finish any more. Real time, on a busy machine. */
const WITHIN_MS = 90_000;

test("a restart by the runbook alone does no harm, and runs each command once, in the vendor's order", {
  tags: ["long"],
  timeout: 600_000,
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), "muster-by-hand-"));
  const network = await freeNetwork({ nodes: NODES.map((name) => ({ name, host: name }) as never) });
  const nodes = Object.entries(ROLES).map(([name, role]) => [name, { roles: [role], address: network.get(name) }]);
  const dir = join(folder, "world");
  const world = await startWorld({
    cluster: "by-hand",
    dir,
    speed: SPEED,
    leader: "e2",
    nodes: Object.fromEntries(nodes),
  });
  try {
    for (const block of blocksOf(printed(folder)))
      await follow(block, { dir, addressOf: (node) => network.get(node) ?? "" });
  } finally {
    await world.stop();
  }
  const { harm, commands } = await judge(dir);
  rmSync(folder, { recursive: true });
  expect(harm).toEqual([]);
  const began = commands.filter(({ event }) => event === "began").map(({ node, command }) => `${node} ${command}`);
  const stops = ["q1", "q2", "e1", "e2", "c1"].map((node) => `${node} atscale_stop`);
  const starts = ["c1", "e2", "e1", "q1", "q2"].map((node) => `${node} atscale_start`);
  expect(began.filter((line) => /_(stop|start)$/.test(line))).toEqual([...stops, ...starts]);
});

function printed(folder: string): string {
  const file = join(folder, "by-hand.yaml");
  const lines = Object.entries(ROLES).map(([name, role]) => `  ${name}: { roles: [${role}] }`);
  writeFileSync(file, ["cluster: by-hand", "product: atscale", "nodes:", ...lines, ""].join("\n"));
  const options = { overrides: [], without: [], leader: "e2" };
  const plan = offlinePlan({ verb: "restart", file, capture: null, options, byHand: true });
  return renderRunbook(plan, { width: 100, colour: false });
}

/** Steps that belong together, each with the nodes in its heading. */
function blocksOf(book: string): { nodes: string[]; lines: string[] }[] {
  const steps = book.slice(book.indexOf("\n1. "));
  return steps.split("\n\n").flatMap((text) => {
    const lines = text.split("\n").map((line) => line.trim());
    const heading = lines.findIndex((line) => line.endsWith(":"));
    if (!lines[0]?.startsWith("On ")) return [];
    const named = [
      ...lines
        .slice(0, heading + 1)
        .join(" ")
        .matchAll(/\w+/g),
    ].map(([word]) => word);
    return [{ nodes: named.filter((word) => NODES.includes(word)), lines: lines.slice(heading + 1) }];
  });
}

interface Place {
  readonly dir: string;
  readonly addressOf: (node: string) => string;
}

/** All lines on one node, then on the next. */
async function follow({ nodes, lines }: { nodes: string[]; lines: string[] }, place: Place): Promise<void> {
  for (const node of nodes) {
    const checks: (() => Promise<boolean>)[] = [];
    for (const [i, line] of lines.entries()) {
      if (lines[i - 1] === "RUN") await typed(line, node, place);
      if (!line.startsWith("must show: ")) continue;
      const asked = lines[i - 1] ?? "";
      const wanted = [line.slice("must show: ".length), lines[i + 1] ?? ""].join(" ");
      checks.push(async () => shows(await typed(asked, node, place), wanted, node));
    }
    // Checks that must be repeated later are all done once more.
    for (const round of ["first", "again"])
      for (const check of checks) await until(check, `${node}, ${round}: ${lines.join("\n")}`);
  }
}

async function until(check: () => Promise<boolean>, what: string): Promise<void> {
  const end = Date.now() + WITHIN_MS;
  while (!(await check())) {
    if (Date.now() > end) throw new Error(`not seen: ${what}`);
    await sleep(100);
  }
}

/** On the simulated host: its files are below a folder, its ports at an address, and everything belongs to the current user. */
function typed(line: string, node: string, { dir, addressOf }: Place): Promise<string> {
  if (/\bpsql\b/.test(line)) return asked(line, addressOf(node));
  const here = line
    .replace(/^sudo (-i?u \w+ |runuser -l .* -- \w+ sh )?/, "")
    .replaceAll("/opt/atscale", `${sysroot(dir, node)}/opt/atscale`)
    .replace("pgrep -u atscale", "pgrep")
    .replace("127.0.0.1", addressOf(node))
    .replace(/'(sport .*)'/, `'( $1 ) and src ${addressOf(node)}'`);
  return new Promise((resolve) => {
    execFile("/bin/sh", ["-c", `exec ${here}`], { timeout: 20_000 }, (_, stdout) => resolve(stdout));
  });
}

interface Asking {
  on(event: "error", ignore: () => void): void;
  connect(): Promise<void>;
  query(statement: string): Promise<{ readonly rows: readonly object[] }>;
  end(): Promise<void>;
}

/** What psql would show, which need not be installed here. Nothing while the server does not answer. */
async function asked(line: string, host: string): Promise<string> {
  const [, port, user, database, statement] = /-p (\d+) -U (\w+) -d (\w+) -c "(.+)"$/.exec(line) ?? [];
  const client: Asking = new Client({ host, port: Number(port), user, database, connectionTimeoutMillis: 5_000 });
  client.on("error", () => {});
  try {
    await client.connect();
    return JSON.stringify((await client.query(statement ?? "")).rows);
  } catch {
    return "";
  } finally {
    await client.end();
  }
}

/** How a reader understands these words. */
function shows(output: string, wanted: string, node: string): boolean {
  const lines = output.split("\n").filter((line) => line !== "");
  const row = lines.find((line) => line.startsWith(`| ${node} `)) ?? "";
  if (wanted.startsWith("no service is RUNNING")) return !/ (RUNNING|STARTING|STOPPING|BACKOFF|UNKNOWN)\b/.test(output);
  if (wanted.startsWith("nothing")) return lines.length === 0;
  if (wanted.startsWith("OK")) return output.includes("OK");
  if (wanted.startsWith("design center OK")) return output.includes("design center OK");
  if (wanted.startsWith("the status is good")) return output.includes('"status":"good"');
  if (wanted.startsWith("every service that ran"))
    return lines.length > 0 && lines.every((line) => / RUNNING .*uptime (\d+ days?, )?(?!0:00:)/.test(line));
  if (wanted.startsWith("one Leader, running"))
    return /\| Leader +\| running/.test(output) && /\| (Leader|Replica) +\| (running|streaming)/.test(row);
  if (wanted.startsWith("recovery is false, or the receiver is streaming"))
    return /"recovery":false|"receiver":"streaming"/.test(output);
  const leader = /^(\w+) is Leader/.exec(wanted)?.[1];
  if (leader)
    return new RegExp(`^\\| ${leader} .*\\| Leader `, "m").test(output) && !output.includes("Maintenance mode: on");
  throw new Error(`nobody knows how to see: ${wanted}`);
}
