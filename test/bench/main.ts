/**
 * npm run bench [-- -o json] [-- --runs N]: measures Muster's overhead next to a floor from the same run. Asserts nothing about times.
 */
import { loadavg } from "node:os";
import { parseArgs } from "node:util";
import { bareFanOut, type Floors, floorsOf, measureFloors } from "./floors.ts";
import { identityCost } from "./identity-checks.ts";
import { print } from "./print.ts";
import { type Measured, machine, type Report, shapeReport } from "./report.ts";
import { type Bench, runBench } from "./run-bench.ts";
import { isUp, leads, restart } from "./runs.ts";
import { even, hostNames, lopsided, type Shape } from "./shapes.ts";
import { readRun } from "./shares.ts";
import { setStage } from "./stage.ts";

const { values } = parseArgs({
  options: {
    output: { type: "string", short: "o", default: "table" },
    runs: { type: "string", default: "0" },
    help: { type: "boolean", short: "h", default: false },
  },
});
const HELP = `npm run bench              what a step costs, beside what its parts cost alone on this machine
npm run bench -- --peers   the same restart by an ssh loop, pdsh, Ansible and Muster
npm run bench -- outage    restart and roll of real databases under writes, by Muster, a script and Ansible
npm run bench -- patch-night   how long nodes are down for real updates, with Muster and with Ansible
npm run bench -- gates     from a condition becoming true to the next command
npm run bench -- table     all figures of docs/internals/performance.md, written into it
npm run bench -- PART      some of them: console, decisions, events, growth, limits, memory, ok-to-stop, paths, scale, status, takeover

-o json prints one document instead of tables (the first two).`;

if (values.help) console.log(HELP);
else await runBench(measureAll);

async function measureAll(bench: Bench): Promise<void> {
  const loadBefore = loadavg()[0] ?? 0;
  const few = await measure(bench, 4, 1, runsOr(12), (hosts) => [even("four", hosts)]);
  const many = await measure(bench, 64, 16, runsOr(5), (hosts) => [even("even", hosts), lopsided("lopsided", hosts)]);
  bench.say("the same phases with and without asking callers who they are");
  const identity = await identityCost(runsOr(12), bench.log, bench.signal);
  const report: Report = {
    machine: machine(loadBefore),
    identity,
    floors: [few, many].map(({ agents, floors }) => ({ agents, floors })),
    shapes: [few, many].flatMap(({ floors, measured }) => measured.map((m) => shapeReport(m, floors))),
  };
  console.log(values.output === "json" ? JSON.stringify(report, null, 2) : print(report));
}

interface Stay {
  readonly agents: string;
  readonly floors: Floors;
  readonly measured: readonly Measured[];
}

/** One warm-up run for each shape, then `runs` measured ones. */
async function measure(
  { say, log, signal }: Bench,
  nodes: number,
  agentsPerProcess: number,
  runs: number,
  shapesOf: (hosts: readonly string[]) => Shape[],
): Promise<Stay> {
  const hosts = hostNames(nodes);
  const agents =
    agentsPerProcess === 1
      ? `${nodes} agents, a process each`
      : `${nodes} agents in ${Math.ceil(nodes / agentsPerProcess)} processes`;
  say(`${agents}: starting them, a controller and NATS`);
  await using stage = await setStage({ hosts, agentsPerProcess, log, signal });
  await leads(stage);
  say("measuring the floor, here and once more at the end");
  const ports = { ...stage, log, signal };
  const samples = [await measureFloors(ports)];
  const bare = [await bareFanOut(ports, 8, nodes / 4)];
  const shapes = shapesOf(hosts);
  const ran: { shape: Shape; times: Awaited<ReturnType<typeof restart>> }[] = [];
  for (const shape of shapes) {
    say(`${shape.title}: ${runs} restarts after one to warm up`);
    await stage.apply(shape.cluster, shape.nodes);
    await isUp(stage, shape.cluster);
    ran.push({ shape, times: await restart(stage, shape.cluster, runs, 1) });
  }
  samples.push(await measureFloors(ports));
  bare.push(await bareFanOut(ports, 8, nodes / 4));
  const floors = floorsOf(samples);
  const bareMs = Math.min(...bare);
  const records = await stage.finish();
  const measured = ran.map(({ shape, times }) => ({
    ...{ title: shape.title, agents, nodes, bareMs, times },
    traces: times.map(({ run }) => readRun(records, run, shape.cluster)),
  }));
  return { agents, floors, measured };
}

function runsOr(standard: number): number {
  const asked = Number(values.runs);
  return Number.isInteger(asked) && asked > 0 ? asked : standard;
}
