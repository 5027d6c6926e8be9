/**
 * Simulates one seed: a cluster, controllers, a procedure, and a storm of faults. Then the faults end, and people follow the listed choices
 * until the run has ended. Reports every violated invariant.
 */

import { GO_AHEAD, type Life } from "../../controller/run/model/run.ts";
import type { RunEvent } from "../../controller/run/model/run-events.ts";
import { attend, type Mode } from "./attendant.ts";
import { type Blow, CALM, clear, drawWeather, moveLeadInRoll, ROUGH, type Storm } from "./blows.ts";
import { bugs } from "./bugs/bugs.ts";
import type { Flaws } from "./bugs/flaws.ts";
import { DiskFaults } from "./disk-faults.ts";
import type { GrantedExcuse } from "./excuses/catalogue.ts";
import { judgeAttendance } from "./judge/attendance.ts";
import { judgeEnd } from "./judge/end.ts";
import { judgeSnapshots } from "./judge/snapshots.ts";
import { type Dice, dice } from "./kernel/dice.ts";
import { Operator } from "./operator.ts";
import type { ProductModel } from "./products/model.ts";
import { armRecoveryFaults } from "./recovery-faults.ts";
import { Stage } from "./stage.ts";
import { upgradeInTime } from "./upgrades.ts";

export interface Simulated {
  readonly seed: number;
  readonly product: string;
  /** Every violated invariant; empty if there are none. */
  readonly faults: readonly string[];
  readonly excuses: readonly GrantedExcuse[];
  readonly runs: number;
  /** Runs that ended done, and commands that hosts started. */
  readonly done: number;
  readonly commands: number;
  readonly hasFailedTrial?: boolean;
}

export interface SimulateOptions {
  readonly flaws?: Flaws;
  readonly tell?: (line: string) => void;
  /** Hosts and controllers are upgraded and downgraded meanwhile. The rest of the seed's storm stays as it is without. */
  readonly upgrades?: boolean;
  /** Of the first run. `drawn`: one storm in eight is manual, and one stepwise. */
  readonly mode?: Mode | "drawn";
  /** For power cuts: every cluster has autostart. */
  readonly autostart?: boolean;
}

/** After the faults end, a run must end within this time, however often it pauses. */
const SETTLES_WITHIN_MS = 8 * 60 * 60_000;
const ROUNDS = 40;

export async function simulate(seed: number, model: ProductModel, options: SimulateOptions = {}): Promise<Simulated> {
  const draw = dice(seed);
  const scene = model.draw(draw.fork());
  const controllers = draw.pick([1, 2, 2, 3]);
  const stage = new Stage({
    model,
    scene,
    dice: draw.fork(),
    controllers,
    looksOnBeat: draw.chance(0.15),
    ...options,
  });
  const paces = dice(-seed);
  for (const host of stage.hosts.values()) host.watchFloorMs = paces.chance(0.1) ? 0 : paces.pick([1_000, 1_000, null]);
  const operator = new Operator(stage, draw.fork());
  stage.say(`seed ${seed}: ${scene.verb} of ${Object.keys(scene.hosts).join(" ")}, ${controllers} controllers`);
  await stage.someoneLeads();
  await operator.apply(scene.text);
  const person = dice(seed ^ 0x5eed);
  const mode = options.mode === "drawn" ? (["manual", "step"] as const)[person.below(8)] : options.mode;
  const dismiss = mode && attend(stage, person);
  const first = await operator.start(scene.verb, scene.leader, [], mode);
  if (first.is !== "done" || first.value.refused.length > 0)
    stage.witness.fault(`the first plan was refused: ${JSON.stringify(first)}`);
  if (options.upgrades) upgradeInTime(stage, dice(~seed));
  const storm: Storm = { stage, dice: draw.fork(), operator, rough: false };
  moveLeadInRoll(storm, paces.fork());
  const { disks } = stage.world;
  const diskFaults = disks && scene.verb !== "start" && draw.chance(0.35) ? new DiskFaults(storm, disks) : null;
  // Damaged volumes are found by what a finished stop recorded, so they come with calm faults only.
  const finishRun = async (): Promise<void> => {
    await blowOver(storm, draw, diskFaults === null && draw.chance(0.6));
    clear(stage);
    stage.say("the weather clears");
    await toItsEnd(storm);
  };
  if (!diskFaults && paces.chance(0.25)) await abortWhileOwing(storm);
  await finishRun();
  if (diskFaults) await diskFaults.startCluster(finishRun);
  else if (operator.aborted || draw.chance(0.15)) await again(storm, draw);
  // An idle leader needs a moment to notice a loss.
  if (stage.nats.losses > 0) await stage.clock.until(() => stage.leader?.findUnrestored() === null, 60_000);
  dismiss?.();
  judgeAttendance(stage.witness);
  judgeEnd(storm);
  await judgeSnapshots(stage);
  if (options.tell) stage.say(stage.world.summary?.() ?? "");
  return await summarizeStage(stage, seed);
}

export async function summarizeStage(stage: Stage, seed: number): Promise<Simulated> {
  const runs = stage.witness.logs.all().length;
  const isDone = (event: RunEvent) => event.type === "run-ended" && event.how === "done";
  const done = stage.witness.logs.all().filter((log) => log.events().some(isDone)).length;
  // A simulation uses only ticks and promises: between two of them, signals and timers of the process are handled.
  await new Promise((resolve) => setImmediate(resolve));
  return {
    seed,
    product: stage.model.name,
    faults: stage.witness.faults,
    excuses: stage.witness.excuses,
    runs,
    done,
    commands: stage.witness.starts.length,
  };
}

/** The first storm, up to this seed, in which the deliberate bug breaks a promise. */
export async function catchBug(bug: string, model: ProductModel, lastSeed: number): Promise<Simulated | null> {
  const flaws = bugs[bug];
  if (!flaws) throw new TypeError(`no bug ${bug}`);
  for (let seed = 1; seed <= lastSeed; seed += 1) {
    const storm = await simulate(seed, model, { flaws });
    if (storm.faults.length > 0) return storm;
  }
  return null;
}

export async function blowOver(storm: Storm, draw: Dice, mayBeRough: boolean): Promise<void> {
  const { stage, dice: chance, operator } = storm;
  stage.network.weather = drawWeather(draw);
  armRecoveryFaults(storm, mayBeRough);
  if (draw.chance(0.4)) await forceRecovery(storm, mayBeRough);
  for (let blows = draw.below(6); blows > 0 && stage.witness.faults.length === 0; blows -= 1) {
    await stage.clock.until(() => operator.open === null && operator.run?.life.is === "ended", chance.below(30_000));
    if (operator.run?.life.is === "ended") return;
    const rough = mayBeRough && chance.chance(0.5);
    const [name, blow] = chance.pick(Object.entries(rough ? ROUGH : CALM) as [string, Blow][]);
    stage.say(name);
    storm.rough ||= rough;
    await blow(storm);
  }
}

/** An abort at a random time almost never meets a debt. */
async function abortWhileOwing({ stage, operator }: Storm): Promise<void> {
  const { actions } = stage.model.definition;
  if (!operator.open?.run.plan.phases.some(({ action }) => actions[action]?.owes !== undefined)) return;
  const owes = () => (stage.world.switchedOff?.().length ?? 0) > 0;
  await stage.clock.until(owes, 60_000);
  if (owes()) await operator.ask({ do: "abort", who: "a person of the storm", reason: "enough" });
}

async function forceRecovery(storm: Storm, rough: boolean): Promise<void> {
  const { stage, dice: chance } = storm;
  await stage.pass(chance.below(15_000));
  const name = rough ? "NATS loses its tail" : "a controller is killed";
  stage.say(name);
  storm.rough ||= rough;
  await (rough ? ROUGH : CALM)[name]?.(storm);
  await stage.pass(chance.between(10_000, 25_000));
}

/** The attendant gives the go-ahead. */
const needsOperator = (life: Life | undefined): boolean =>
  !life || life.is === "ended" || (life.is === "paused" && life.rule !== GO_AHEAD);

/** People respond to each pause until the run has ended. */
export async function toItsEnd({ stage, operator, dice: chance }: Storm): Promise<void> {
  const endMs = stage.clock.nowMs + SETTLES_WITHIN_MS;
  for (let round = 0; round < ROUNDS && stage.clock.nowMs < endMs; round += 1) {
    if (stage.witness.faults.length > 0) return;
    const settled = () =>
      stage.witness.faults.length > 0 || (stage.leader !== null && needsOperator(operator.open?.run.life));
    await stage.clock.until(settled, endMs - stage.clock.nowMs);
    if (operator.run === null || operator.run.life.is === "ended") break;
    await stage.pass(chance.below(20_000));
    await operator.choose(true, round);
  }
  const { run } = operator;
  if (run === null) {
    // The stream lost even its beginning, and no leading controller has it in a file.
    if (stage.leader === null) stage.witness.fault("liveness: in fair weather nobody leads");
  } else if (run.life.is !== "ended")
    stage.witness.fault(`liveness: ${run.id} is ${run.life.is} in fair weather: ${operator.sentence}`);
}

/** The next procedure after an abort, or another one after a finished run. */
async function again(storm: Storm, draw: Dice): Promise<void> {
  const { stage, operator } = storm;
  const verb = draw.pick(["stop", "start", "restart"]);
  await stage.pass(draw.below(60_000));
  const answer = await operator.start(verb, null);
  if (answer.is === "done" && answer.value.refused.length === 0) await toItsEnd(storm);
  else if (answer.is === "done") stage.say(answer.value.refused.map((one) => `${one.rule}: ${one.message}`).join("; "));
}
