/**
 * Carries out a restart of a simulated cluster with only the printed runbook: types its commands, and continues once the expected output
 * appears. Judged by the simulator's own log.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import Client from "pg/lib/client.js";
import { expect, test } from "vitest";
import { offlinePlan } from "../../controller/cli/offline/offline-plan.ts";
import { renderRunbook } from "../../controller/cli/output/plan/render-runbook.ts";
import { judge } from "../../controller/rehearsal/judge.ts";
import { freeNetwork } from "../../controller/rehearsal/network.ts";
import { sysroot } from "../../controller/rehearsal/simulator/files.ts";
import { startWorld } from "../../controller/rehearsal/simulator/products/atscale/start.ts";
import { followRunbook, type Typed } from "../support/follow-runbook.ts";

const ROLES = { c1: "coordinator", e1: "engine", e2: "engine", q1: "query-engine", q2: "query-engine" } as const;
const NODES = Object.keys(ROLES);
const SPEED = 60;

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
    const place = { dir, addressOf: (node: string) => network.get(node) ?? "" };
    const type = (node: string, line: string) => typed(line, node, place);
    expect(await followRunbook(printed(folder), { nodes: NODES, speed: SPEED, type })).toEqual([]);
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

interface Place {
  readonly dir: string;
  readonly addressOf: (node: string) => string;
}

/** On the simulated host: its files are below a folder, its ports at an address, and everything belongs to the current user. */
function typed(line: string, node: string, { dir, addressOf }: Place): Promise<Typed> {
  if (/\bpsql\b/.test(line)) return asked(line, addressOf(node)).then((output) => ({ exitCode: 0, output }));
  const here = line
    .replace(/^sudo (-i?u \w+ |runuser -l .* -- \w+ sh )?/, "")
    .replaceAll("/opt/atscale", `${sysroot(dir, node)}/opt/atscale`)
    .replace("-user atscale", `-user ${userInfo().uid}`)
    .replace("pgrep -u atscale", "pgrep")
    .replace("127.0.0.1", addressOf(node))
    .replace(/'(sport .*)'/, `'( $1 ) and src ${addressOf(node)}'`);
  return new Promise((resolve) => {
    execFile("/bin/sh", ["-c", `exec ${here}`], { timeout: 20_000 }, (error, stdout, stderr) =>
      resolve({ exitCode: error ? 1 : 0, output: (stdout + stderr).replaceAll(sysroot(dir, node), "") }),
    );
  });
}

interface Asking {
  on(event: "error", ignore: () => void): void;
  connect(): Promise<void>;
  query(statement: string): Promise<{ readonly rows: readonly { recovery: boolean; receiver: string | null }[] }>;
  end(): Promise<void>;
}

/** What psql would show, which need not be installed here. Nothing while the server does not answer. */
async function asked(line: string, host: string): Promise<string> {
  const [, port, user, database, statement] = /-p (\d+) -U (\w+) -d (\w+) -c "(.+)"$/.exec(line) ?? [];
  const client: Asking = new Client({ host, port: Number(port), user, database, connectionTimeoutMillis: 5_000 });
  client.on("error", () => {});
  try {
    await client.connect();
    const { rows } = await client.query(statement ?? "");
    return rows.map(({ recovery, receiver }) => ` ${recovery ? "t" : "f"} | ${receiver ?? ""}`).join("\n");
  } catch {
    return "";
  } finally {
    await client.end();
  }
}
