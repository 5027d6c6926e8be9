/** A change by drawn tasks, of which one fails, hangs, starts the server or makes it crash. A person then finishes the job or undoes it. */

import { describeUndo } from "../../../controller/api/handlers/follow-up-handler.ts";
import { SiteTasks } from "../hosts/site-tasks.ts";
import { judgeTrials, listTakenDown } from "../judge/trials.ts";
import { type Dice, dice } from "../kernel/dice.ts";
import { AnyHosts } from "../products/any-product.ts";
import type { ProductModel } from "../products/model.ts";
import { type Simulated, type SimulateOptions, summarizeStage } from "../simulate.ts";
import { RolloutDesk, VERBS, type Verb } from "./rollout-desk.ts";

const MOMENTS = { before: "prepare", whileDown: "change", after: "verify" };
const FAULTS = ["none", "fails", "hangs", "starts the server", "is fatal"] as const;

function drawJob(draw: Dice, product: string) {
  const fault = draw.pick(FAULTS);
  const faulty = fault === "fails" || fault === "hangs" ? draw.pick(Object.values(MOMENTS)) : "change";
  const moments = Object.entries(MOMENTS).filter(([, name]) => name === faulty || draw.chance(0.5));
  const verb = draw.pick(VERBS);
  return {
    ...{ fault, faulty, verb },
    names: moments.map(([, name]) => name),
    once: ["prepare", "verify"].filter((name) => name !== faulty && draw.chance(0.3)),
    /** How many nodes take the change well before the fault. A restart has only one turn, and only the first turn of a role has a soak. */
    spared: verb === "restart" || fault === "is fatal" ? 0 : draw.below(2),
    isUndone: fault === "is fatal" || draw.chance(0.5),
    options: {
      ...Object.fromEntries(moments),
      // A leaf that the task has started attaches itself, and nobody has rebalanced it. The pause would name this override.
      overrides: product === "singlestore" && fault === "starts the server" ? ["partitions-balanced"] : [],

      byGroup: product === "singlestore" && verb !== "restart" && draw.chance(0.5),
    },
    /** Of a server that the task has started. */
    isStoppedAgain: draw.chance(0.5),
  };
}
type Job = ReturnType<typeof drawJob>;

async function startServer({ world, stage }: RolloutDesk, node: string): Promise<void> {
  const { procedures, actions } = stage.model.definition;
  const phases = procedures.roll && "phases" in procedures.roll ? procedures.roll.phases : [];
  const action = phases.find((phase) => actions[phase.do] && /^(start|join)/.test(phase.do))?.do ?? "start";
  const id = stage.scene.declared.nodes.find(({ name }) => name === node)?.id;
  await world.run(node, action, id ? ["/usr/bin/memsqlctl", action, "--memsql-id", id, "--yes"] : undefined);
  await stage.clock.sleep(20_000);
}

/** Judges order and once by what the hosts ran. `retried`: the one that a person has repeated. */
function judgeTasks({ stage, nodes }: RolloutDesk, { begun, changes }: SiteTasks, job: Job, retried: string): void {
  const fault = (text: string) => stage.witness.fault(text);
  for (const [line, same] of Map.groupBy(begun, (one) => one.replace(/ \w+$/, ""))) {
    if (same.length > (line === retried ? 2 : 1)) fault(`once: ${line} ran ${same.length} times`);
    for (const one of same) if (/change up|task.(prepare|verify) down/.test(one)) fault(`order: ${one}`);
  }
  for (const name of job.names) {
    const having = nodes.filter((node) => changes.has(`${node} ${name}`));
    const wanted = job.isUndone && job.fault !== "none" ? 0 : job.once.includes(name) ? 1 : nodes.length;
    if (having.length !== wanted) fault(`${name} is on ${having.length} nodes, not on ${wanted}`);
  }
}

/** A package's script, Puppet or a boot could start the unit at any time until its task has succeeded. */
function judgeHold({ stage }: RolloutDesk, node: string, when: string): void {
  if (!stage.hosts.get(stage.scene.hosts[node] ?? "")?.units.holds.blocks(node))
    stage.witness.fault(`hold: the unit of ${node} could be started ${when}`);
}

const listHolds = ({ stage }: RolloutDesk): string[] =>
  [...stage.hosts.values()].flatMap(({ units }) => units.holds.list().map((id) => `hold: ${id} was never lifted`));

async function answerPause(desk: RolloutDesk, job: Job, node: string): Promise<string[]> {
  const { run, definition } = desk.operator.open ?? {};
  if (run?.life.is !== "paused" || !definition) return [`no pause, although the task ${job.fault}`];
  if (job.isUndone) {
    const undo = describeUndo(desk.office, run);
    await desk.abortAll();
    return await desk.type(undo?.verb as Verb, { undo: undo?.job ?? "", overrides: job.options.overrides });
  }
  if (job.fault === "starts the server" && !job.isStoppedAgain)
    await desk.operator.ask({ do: "resume", who: "ann", accept: [`task-started-node:${node}`] });
  else await desk.takeFirstChoice();
  return [];
}

export async function simulateTasks(
  seed: number,
  model: ProductModel,
  options: SimulateOptions = {},
): Promise<Simulated> {
  const draw = dice(seed * 37 + model.name.charCodeAt(0) + model.name.length);
  const desk = new RolloutDesk(model, options);
  const { stage, world } = desk;
  const job = drawJob(draw, model.name);
  const isGeneric = stage.world instanceof AnyHosts;
  const canary = job.verb === "restart" || draw.chance(0.5);
  const hasSoak = job.fault === "is fatal" || draw.chance(0.3);
  if (isGeneric) Object.assign(world.world.setup, { hasCanary: canary });
  stage.say(`seed ${seed}: ${JSON.stringify(job)}`);
  const tasks = new SiteTasks(
    stage,
    Object.fromEntries(job.names.map((name) => [name, { within: "2m", once: job.once.includes(name) }])),
  );
  const hang = Promise.withResolvers<void>();
  const failure = { node: "", allowed: [] as string[], begun: 0 };
  let count = 0;
  tasks.perform = async (node, action) => {
    if (draw.chance(0.15)) desk.restartController();
    if (draw.chance(0.15)) stage.hosts.get(stage.scene.hosts[node] ?? "")?.killAgent();
    if (action.endsWith(".change")) judgeHold(desk, node, `during ${action}`);
    if (action === "undo.change") world.fault(`${node}:crashes-later`, false);
    if (action !== `task.${job.faulty}` || count++ !== job.spared) return 0;
    Object.assign(failure, { node, allowed: listTakenDown(stage), begun: tasks.begun.length });
    if (job.fault === "hangs") await hang.promise;
    if (job.fault === "starts the server") await startServer(desk, node);
    if (job.fault === "is fatal") world.fault(`${node}:crashes-later`);
    return job.fault === "fails" ? 1 : 0;
  };
  await desk.desk.apply(
    `${stage.scene.text}rollout: ${JSON.stringify({ canary, ...(hasSoak && { soak: isGeneric ? "45s" : "4m" }) })}\n`,
  );
  // The vendor's stop kills a Foundation node under the queries that the scene begins with.
  await stage.pass(model.name === "ocient" && job.verb === "restart" ? 240_000 : 5_000);
  const left = await desk.type(job.verb, job.options);
  await desk.settle(0);
  if (job.fault !== "none") {
    if (draw.chance(0.5)) await desk.operator.ask({ do: "resume", who: "ann", accept: [] }).then(() => desk.settle(0));
    judgeTrials(stage, failure.allowed);
    left.push(
      ...tasks.begun
        .slice(failure.begun)
        .flatMap((one) => (one.startsWith(`${failure.node} `) ? [] : `trial: ${one} after the fault`)),
    );
    if (job.faulty === "change" && (job.fault === "fails" || job.fault === "hangs"))
      judgeHold(desk, failure.node, "while its task is unfinished");
    hang.resolve();
    await stage.pass(5_000);
    left.push(...(await answerPause(desk, job, failure.node)));
  }
  await desk.settle(30_000);
  left.push(
    ...listHolds(desk),
    ...desk.listAlarms(),
    ...desk.nodes.flatMap((node) => (desk.isRunning(node) ? [] : `${node} is down`)),
  );
  if (left.length > 0)
    stage.witness.fault(`${job.verb}, ${job.faulty} ${job.fault}${job.isUndone ? ", undone" : ""}: ${left.join("; ")}`);
  else judgeTasks(desk, tasks, job, job.fault === "fails" && !job.isUndone ? `${failure.node} task.${job.faulty}` : "");
  desk.judgeHarms(job.fault === "is fatal" ? failure.node : null);
  return await summarizeStage(stage, seed);
}
