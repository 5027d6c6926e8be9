/**
 * Plays one row of the table: every choice of its pause, each in a night of its own, and then to the end. The judges are
 * the simulator's record of harm, and the planner, which must accept what the screen gives as the next step.
 */
import { renderExplain } from "../../../controller/cli/output/run/render-explain.ts";
import { describeError } from "../../../shared/text.ts";
import type { Choice } from "../../../shared/wire/generated/muster/controller/v1/Choice.ts";
import { isVerified } from "../../../shared/wire/step-states.ts";
import { Night } from "./night.ts";
import { nameRow, type Row } from "./rows.ts";

export interface Played {
  /** The plan saw the fault, so it struck right after the plan instead. */
  wasRefused: boolean;
  pauses: number;
  nights: number;
  /** What `muster why` prints at each pause, in 100 columns. */
  readonly screens: string[];
  readonly findings: string[];
}

/** A host is declared dead, its node is skipped, and each rule that this breaks is accepted. No second node is skipped. */
const MAX_CHOICES = 5;

export async function playRow(row: Row): Promise<Played> {
  const played: Played = { wasRefused: false, pauses: 0, nights: 0, screens: [], findings: [] };
  const replay = async (path: readonly Choice[]): Promise<Night> => {
    const night = await Night.open(row);
    if (!played.wasRefused) night.strike();
    const refusal = await night.begin(row.procedure);
    if (refusal !== null && played.wasRefused) throw new Error(`a healthy cluster is refused: ${refusal}`);
    if (refusal !== null) {
      played.wasRefused = true;
      return await replay(path);
    }
    if (played.wasRefused) night.strike();
    await night.settle();
    for (const choice of path) await take(night, choice);
    return night;
  };
  const judge = async (night: Night, ending: (night: Night) => Promise<void>): Promise<void> => {
    played.nights += 1;
    const failures = await ending(night).then(
      () => [],
      (error: unknown) => [describeError(error)],
    );
    const harms = await listUnnamedHarm(row, night);
    const steps = night.steps.slice(1).join("; ");
    played.findings.push(...[...failures, ...harms].map((text) => `${nameRow(row)} [${steps}]: ${text}`));
  };
  const explore = async (first: Night, path: readonly Choice[]): Promise<void> => {
    if (!first.isPaused) return await judge(first, checkCounts);
    played.pauses += 1;
    played.screens.push(renderExplain(await first.readRun(), 0, { width: 100, colour: false }));
    const unused = [first];
    const reach = async () => unused.pop() ?? (await replay(path));
    for (const choice of await listChoices(first)) {
      const isRepeat = ({ command, asks }: Choice) =>
        command === choice.command || (asks === "skip" && choice.asks === asks);
      const isNew = path.length < MAX_CHOICES && !path.some(isRepeat);
      if (changesCourse(choice) && isNew) await explore(await take(await reach(), choice), [...path, choice]);
      else for (const ending of listEndings(choice, path.length === 0)) await judge(await reach(), ending);
    }
  };
  await explore(await replay([]), []);
  return played;
}

const changesCourse = ({ asks, accept }: Choice): boolean =>
  asks === "skip" || asks === "host-dead" || accept.length > 0;

const listChoices = async (night: Night): Promise<readonly Choice[]> => (await night.readRun()).pause?.choices ?? [];

async function take(night: Night, choice: Choice): Promise<Night> {
  await night.choose(choice);
  await night.settle();
  return night;
}

/** A resume or retry is tried before the repair. At a later pause only the abort is left to try. A capture changes nothing. */
function listEndings(choice: Choice, isFirstPause: boolean): ((night: Night) => Promise<void>)[] {
  if (choice.asks === "abort")
    return (isFirstPause ? [WAY_ON, WAY_BACK] : [WAY_ON]).map((way) => (night) => abort(night, choice, way));
  return isFirstPause && choice.asks !== "" ? [async (night) => await repairAndFinish(await take(night, choice))] : [];
}

async function repairAndFinish(night: Night): Promise<void> {
  if (night.isPaused) await night.repair();
  for (const asks of ["resume", "retry", "abort"]) {
    const choice = (await listChoices(night)).find((one) => one.asks === asks && !changesCourse(one));
    if (choice) await (asks === "abort" ? abort(night, choice, WAY_ON) : take(night, choice));
  }
}

/** A person reads the verdict before typing the next command. */
const READING_MS = 30_000;
/** Positions among the next steps of a verdict. */
const WAY_ON = 0;
const WAY_BACK = 1;
/** A start of what is down, and then what is left. */
const MAX_STEPS = 3;

/** The fault is repaired only if a screen asks for that, or a command hangs until then. */
async function abort(night: Night, choice: Choice, way: number): Promise<void> {
  await night.choose(choice);
  if (choice.follows.includes("Remove the cause") || night.fleet.run.open.size > 0) await night.repair();
  await night.settle();
  await checkCounts(night);
  for (let typed = 0; ; typed++) {
    await night.fleet.pass(READING_MS);
    if ((await night.readNextSteps())[0]?.needs) await night.repairAll();
    const steps = await night.readNextSteps();
    // A person does not take a second way of which the screen says that it is refused.
    const step = steps[typed === 0 && !steps[way]?.needs ? way : WAY_ON];
    if (!step) return;
    if (step.needs || typed === MAX_STEPS) throw new Error(`no next step leads on: ${step.command} (${step.says})`);
    const refusal = await night.begin(step.command.replace("muster ", ""));
    if (refusal !== null) throw new Error(`the printed next step is ${refusal}`);
    await night.settle();
    if (night.isPaused) await night.startNamedServices();
    if (night.isPaused) throw new Error(`the printed next step does not finish: ${night.fleet.sentence}`);
  }
}

/** After its skip a node is verified nowhere, and the verdict names it. */
async function checkCounts(night: Night): Promise<void> {
  const { phases, verdict } = await night.readRun();
  for (const event of night.fleet.events()) {
    if (event.type !== "skipped") continue;
    const steps = phases.flatMap((phase) => phase.steps).filter(({ node }) => node === event.node);
    const at = steps.findIndex(({ state }) => state === "skipped");
    const isAdmitted = new RegExp(
      `(NOT VERIFIED on|without|not verified:) [\\w, ]*${event.node}|${event.node}[\\w, ]* skipped`,
    );
    if (at < 0 || steps.slice(at).some(isVerified) || !isAdmitted.test(verdict))
      throw new Error(`${event.node} was skipped, and counts as verified: ${verdict}`);
  }
}

/** By fault: the harm that no probe can see coming. */
const UNFORESEEABLE: Readonly<Record<string, string>> = {
  // A stopped node does not tell its role.
  "master-moved": "master-started-before-children",
  // The first leaf is healthy and attached when it crashes.
  "crashes-later": "failover",
  // systemd shows that a unit has used up its starts only after it has refused one.
  "start-limit": "start-limited",
};

/** Harm that no choice has named, unless the fault does the same to that node while Muster does nothing. */
async function listUnnamedHarm(row: Row, night: Night): Promise<string[]> {
  // A failover takes a moment.
  await night.fleet.pass(60_000);
  const { harms } = night.fleet.hosts;
  // The first crash of a healthy leaf comes just after the other group was stopped. The plan of --by-group warns of exactly that.
  const isWarnedOf =
    row.fault === "crash-loop" && row.procedure.includes("--by-group") && harms[0]?.harm === "database-offline";
  const unnamed = harms
    .slice(isWarnedOf ? 1 : 0)
    .filter(({ harm }) => !night.named.has(harm) && UNFORESEEABLE[row.fault] !== harm);
  if (unnamed.length === 0) return [];
  const control = await Night.open(row);
  control.strike();
  await control.fleet.pass(2 * 60_000);
  await control.repair();
  return unnamed
    .filter(({ harm, node }) => !control.fleet.hosts.harms.some((own) => own.harm === harm && own.node === node))
    .map(({ harm, message }) => `unnamed harm ${harm}: ${message}`);
}
