/** One seeded trial: the cluster changes before or during a run, and the simulated world judges what Muster did and said. */
import { openCli } from "../../scenarios/drain/virtual-cli.ts";
import { Fleet } from "../cases/fleet.ts";
import { type Dice, dice } from "../kernel/dice.ts";
import { writeCluster } from "../products/model.ts";
import { DRIFTING, DriftingCluster, type DriftingProduct, type Layout, NEWCOMER } from "./drifting-cluster.ts";

export type DriftBug = "trusts-the-file" | "searches-no-host";

const OVERRIDES = "--override undeclared-node --override not-a-member --override role-mismatch";
/** A probe that began before the change may arrive this much later. So may the command that was decided before an observation. */
const TRANSIT_MS = 2_000;

export async function openDrifting(product: DriftingProduct, bug?: DriftBug) {
  const { definition, layout } = DRIFTING[product];
  const used = bug === "trusts-the-file" ? { ...definition, layout: undefined } : definition;
  const fleet = new Fleet(
    used,
    writeCluster("db", product, layout),
    (site) => new DriftingCluster(product, site),
    true,
  );
  if (bug === "searches-no-host") fleet.hosts.findServers = () => [];
  const cli = await openCli(fleet);
  const read = async (line: string) => JSON.parse((await cli.muster(`${line} -o json`)).out);
  return { ...cli, read, world: fleet.hosts };
}

function drawChange(random: Dice, product: DriftingProduct) {
  const { layout, spare } = DRIFTING[product];
  const [node, otherRole] = random.pick(Object.entries(spare));
  const { [node]: roles = [], ...rest } = layout;
  const { l3 = [], ...withoutThird } = layout;
  const changes: Record<string, Layout> = {
    none: layout,
    added: { ...layout, [NEWCOMER]: roles },
    removed: rest,
    replaced: { ...rest, [NEWCOMER]: roles },
    role: { ...layout, [node]: [otherRole] },
    ...(product === "singlestore" && { group: { ...withoutThird, l3 } }),
  };
  const [kind, after] = random.pick(Object.entries(changes));
  return { kind, node, after };
}

export async function playDrift(seed: number, bug?: DriftBug) {
  const random = dice(seed);
  const product = random.pick(Object.keys(DRIFTING) as DriftingProduct[]);
  const { fleet, world, muster, pass, read } = await openDrifting(product, bug);
  const { kind, node, after } = drawChange(random, product);
  const verb = random.pick(["stop", ...DRIFTING[product].lines]);
  const waiver = verb === "stop" ? random.pick(["", "", ` ${OVERRIDES}`, " --within 20m"]) : "";
  const line = `${verb} db --yes --detach${waiver}`;
  const isDuring = random.chance(0.5);
  if (random.chance(0.25)) world.strangers.add(node);
  const settle = async () => {
    if (fleet.log.length > 0) await fleet.settled();
    await pass(10_000);
  };
  /** Returns when Muster could first know of the change. */
  const changeDuringRun = async () => {
    await pass(random.between(0, verb.startsWith("roll") ? 200_000 : 8_000));
    const hasPaused = random.chance(0.5) && (await muster("pause db")).exit === 0;
    // A product changes its members only while it serves, and not a node that is in the middle of a command.
    const [teller = "", listing] = DRIFTING[product].listing;
    const needed = product === "singlestore" ? Object.keys(world.layout) : [teller, node];
    const isBusy = (name: string) =>
      world.members.begun.some((one) => one.node === name && !/snapshot/i.test(one.command));
    const changedMs = fleet.clock.nowMs;
    if (needed.every((name) => world.isRunning(name) && !isBusy(name))) world.change(after);
    await pass(hasPaused ? 7_000 : 0);
    if (hasPaused) await muster("resume db");
    await settle();
    const observation = fleet.delivered.find(
      ({ atMs, observation: { probe, yields } }) =>
        atMs > changedMs + TRANSIT_MS && probe === listing && yields.result === "seen",
    );
    return world.layout === after ? (observation?.atMs ?? Number.POSITIVE_INFINITY) + TRANSIT_MS : 0;
  };

  if (!isDuring) world.change(after);
  const { exit } = await muster(line);
  if (waiver.includes("within")) await pass(3_000);
  const observedMs = isDuring ? await changeDuringRun() : await settle().then(() => 0);

  const violations = waiver ? [] : world.harms.filter(({ atMs }) => atMs > observedMs).map(({ message }) => message);
  const checkVerdicts = async () => {
    const { runs } = await read("runs");
    const running = world.listRunning().filter((name) => name !== NEWCOMER || Number.isFinite(observedMs));
    const safe = runs.filter(
      (run: { safeToPowerOff: boolean; sentence: string }) => run.safeToPowerOff || run.sentence.includes("SAFE TO"),
    );
    if (safe.length > 0 && running.length > 0)
      violations.push(`${safe[0].id} says safe to power off, and ${running} run`);
    return safe.length > 0;
  };
  const wasSafe = await checkVerdicts();
  const state = fleet.log.length === 0 ? "refused" : fleet.run.status.is;
  if (verb === "stop" && state === "ended") {
    // The same command again, when the product can no longer be asked.
    await muster(line);
    await settle();
    await checkVerdicts();
  }
  if (waiver.includes("within") && exit === 3) violations.push("a stop with a deadline was refused");
  const hasChanged = world.layout !== DRIFTING[product].layout;
  if (!hasChanged && (state !== "ended" || (verb === "stop" && wasSafe === world.strangers.size > 0)))
    violations.push(`nothing has changed, and the run is ${state}: ${fleet.sentence}`);
  const about = `seed ${seed}, ${product}, ${kind} ${node} ${isDuring ? "during" : "before"} ${line}`;
  return {
    outcome: `${hasChanged ? kind : "none"} ${state}`,
    violations: violations.map((text) => `${about}: ${text}`),
  };
}
