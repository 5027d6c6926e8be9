/**
 * `npm run demo`: shows the wrong way, Muster's way, and what the simulator recorded of both; with `--all`, three products in one order.
 * Exits with 0 only if everything holds.
 */
import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { stopOnSignals } from "../../controller/cli/rehearsal/run-rehearsal.ts";
import type { WorldSummary } from "../../controller/rehearsal/simulator/products/atscale/world/summary.ts";
import { readState } from "../../controller/rehearsal/simulator/records.ts";
import { type StageOptions, setStage } from "../../controller/rehearsal/stage.ts";
import { loadCluster } from "../../shared/cluster/load-cluster.ts";
import { BUNDLED_PRODUCTS } from "../../shared/config/parts.ts";
import { silentLogger } from "../../shared/log.ts";
import { loadProducts } from "../../shared/products/load-products.ts";
import { allThree } from "./all.ts";
import { musterWay } from "./muster-way.ts";
import { heading, say } from "./screen.ts";
import { verdict } from "./verdict.ts";
import { wrongWay } from "./wrong-way.ts";

/** Together they keep the demo well under a minute; the second is slow enough to follow. */
const WRONG_WAY_SPEED = 60;
const MUSTER_SPEED = 20;
const LEADER = "bi-02";
const FILE = fileURLToPath(new URL("../../docs/examples/bi-prod.yaml", import.meta.url));

const stopping = stopOnSignals();
const { signal } = stopping;
const dir = await mkdtemp(join(tmpdir(), "muster-demo-"));
try {
  process.exitCode = process.argv.includes("--all") ? conclude(await allThree(signal)) : await demo();
} catch (error) {
  if (!signal.aborted) throw error;
  await rm(dir, { recursive: true, force: true });
  say(`\nThe demo was ${(signal.reason as Error).message}.`);
  process.exitCode = 130;
} finally {
  stopping.forget();
}

function staged(): StageOptions {
  const { cluster, definition, text } = loadCluster(FILE, loadProducts([BUNDLED_PRODUCTS]).definitions);
  const common = {
    cluster,
    definition,
    text,
    start: "up",
    seed: 1,
    faults: [],
    boundNodes: { leader: LEADER },
  } as const;
  return { ...common, speed: MUSTER_SPEED, log: silentLogger(), signal };
}

async function demo(): Promise<number> {
  const options = staged();
  const { cluster } = options;
  // Set up in the background while the wrong way is shown.
  const setting = setStage(options);
  setting.catch(() => undefined);
  const wrongDir = join(dir, "wrong-way");
  await mkdir(wrongDir);
  try {
    heading(1, 3, "The wrong way: a shell script that stops the leader first", WRONG_WAY_SPEED);
    const wrong = await wrongWay({ cluster, leader: LEADER, speed: WRONG_WAY_SPEED, dir: wrongDir, signal });
    heading(2, 3, "Muster: the same restart, of docs/examples/bi-prod.yaml, on a fresh cluster", MUSTER_SPEED);
    const stage = await setting;
    const muster = await musterWay({ stage, cluster, leader: LEADER, keepIn: join(dir, "muster"), signal });
    signal.throwIfAborted();
    heading(3, 3, "The verdict", MUSTER_SPEED);
    const state = readState<WorldSummary>(muster.evidence.dir);
    const problems = verdict({ cluster, leader: LEADER, wrong, muster, state });
    return conclude(problems);
  } finally {
    await rm(join(wrongDir, "world"), { recursive: true, force: true });
    await setting.then(
      (stage) => stage[Symbol.asyncDispose](),
      () => undefined,
    );
  }
}

function conclude(problems: readonly string[]): number {
  say("");
  for (const problem of problems) say(`DOES NOT HOLD  ${problem}`);
  if (problems.length === 0) say("Now yours:  postgres_nodes | npm run -s muster -- parse atscale postgres");
  return problems.length === 0 ? 0 : 1;
}
