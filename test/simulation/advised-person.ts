/** A person who reads only what the command line prints, and types the first advice until the status is green. Judges promise 14. */

import { attentionNow } from "../../controller/api/messages/status-message.ts";
import { isUnattendedRequest } from "../../controller/cluster/plan/origin.ts";
import type { Stage } from "./stage.ts";

export interface Typed {
  readonly exit: number;
  readonly screen: string;
}

/** A site in front of which that person sits. */
export interface Desk {
  readonly stage: Stage;
  /** Types a command that changes nothing. */
  read(line: string): Promise<Typed>;
  type(line: string, user: string): Promise<Typed>;
  settle(): Promise<unknown>;
  pass(ms: number): Promise<unknown>;
  listRunning(): readonly string[];
  /** Does what this screen asks a person to do without Muster. Returns what that was. */
  workByHand(screen: string): Promise<string | undefined>;
  /** Called before the advice is typed. The function that it returns says what to do if the screen has been overtaken meanwhile. */
  watchScreen?(advice: string, screen: string): (result: Typed) => "wait" | "read again" | undefined;
  /** Whether new work may have paused although nothing was wrong with the advice. */
  excusePause?(work: string, advice: string, screen: string): boolean;
}

export interface Followed {
  /** Every command that was typed. */
  readonly typed: string[];
  /** The rules that had to be overridden, and the work that had to be done by hand. */
  readonly helps: string[];
  /** The first advice that was refused, futile or harmful. */
  readonly findings: string[];
}

/** Such advice wastes time, and does no harm. */
export const FUTILE = /^(\d+ )?(futile advice|refused advice|endless advice|endless wait): /;

const MAX_SCREENS = 90;
export const REFUSED = 3;
export const WAIT_MS = 30_000;
/** Autostart, and a database that heals itself, need a few of these. */
const MAX_WAITS = 20;
const ONLY_SHOWS =
  /^(why|watch|status|tasks \S+$|runs|plan|doctor|hosts|log|capture|approvals|products|ups$|nodes)|--dry-run/;
const ASKS_TO_WAIT = /^(watch|runs|tasks \S+$|doctor|hosts|products|ups$|nodes)/;
/** No command makes a battery larger. */
const SMALL_BATTERY = /\n +The battery does not cover.*(\n +(muster ups|\().*)*/;
const PAUSED = 5;
const REFUSAL = /REFUSED by .*/;
const AWAITS_GO_AHEAD = /^ {2}1 go ahead +muster resume /m;
const PLANS = /^(start|stop|restart|roll|patch|resume|host (drain|return))/;

/** The commands that a pause offers. */
export const listChoices = (screen: string): string[] =>
  [...(screen.split(/^Choose.*$/m)[1] ?? "").matchAll(/(?: {3})muster (.+)$/gm)].map(([, line = ""]) => line);

/** Adds a reason, and answers the question in advance. */
export function completeAdvice(advice: string): string {
  const line = advice.replace('"..."', "advised");
  if (PLANS.test(line)) return `${line} --yes --detach`;
  return /^approve| --undo$/.test(line) ? `${line} --yes` : line;
}

/** Of a pause the first choice that changes something or leads to another pause; otherwise the line `Next`, or the command under the first alarm. */
export function readAdvice(screen: string): string | undefined {
  const choices = listChoices(screen);
  const alarms = screen.split("Needs a person")[1] ?? "";
  return (
    choices.find((line) => line.startsWith("why ") || !ONLY_SHOWS.test(line)) ??
    /^Next +muster (.+)$/m.exec(screen)?.[1] ??
    /^ {2}run +muster (.+?) --plan /m.exec(screen)?.[1] ??
    / {2}muster (?!docs )(.+)$/m.exec(alarms)?.[1]
  );
}

/** Where the work is done by hand, the words name what follows: the plan that was refused, or the start of a side if no node runs. */
function readCommandInWords(screen: string): string | undefined {
  if (!/^(nodes|hosts)/.test(readAdvice(screen) ?? "")) return undefined;
  const text = screen.replaceAll(/\s+/g, " ");
  const side = /start of yours: [^(]+\(muster (plan start (\S+)[^)]+)\)/.exec(text);
  const isDown = text.startsWith("START ") || new RegExp(`^${side?.[2]} .* stopped +0/`, "m").test(screen);
  const ofSide = isDown ? side : null;
  if (!ofSide) return /Then see the plan \(muster ([^)]+)\)/.exec(text)?.[1];
  // In the model, every follower has the writes of both sides.
  const follower = /(\S+) would start first, and it is unknown which leader/.exec(REFUSAL.exec(text)?.[0] ?? "")?.[1];
  // Where copies are read only after the start, the plan asks to give up the other side by name.
  const [, uncompared] = /--override (\w+-uncompared:\S+)/.exec(text) ?? [];
  const overrides = [follower && `two-leaders:${follower}`, uncompared].filter(Boolean);
  return [ofSide[1], ...overrides].join(" --override ");
}

/** The alarms that are about a job. Only their advice may take a node down, or change one. */
const OF_JOB = /paused|^change-|^trial-|^approval-|^cluster-stopped$|^ups-/;
const TAKES_DOWN = /^(stop|kill|quiesce|leave|forbid-restart|detach|reboot)/;

class Finding extends Error {}

export async function followAdvice(desk: Desk): Promise<Followed> {
  const person = new Person(desk);
  const { typed, helps } = person;
  try {
    let screen: string | null = "";
    for (let screens = 0; screen !== null && desk.stage.witness.faults.length === 0; screens += 1) {
      if (screens > MAX_SCREENS) throw new Finding(`endless advice: ${screen}`);
      screen = await person.answer(screen);
    }
    return { typed, helps, findings: [] };
  } catch (error) {
    if (!(error instanceof Finding)) throw error;
    return { typed, helps, findings: [error.message] };
  }
}

class Person {
  readonly typed: string[] = [];
  readonly helps: string[] = [];
  readonly #desk: Desk;
  readonly #tried = new Set<string>();
  #waits = 0;

  constructor(desk: Desk) {
    this.#desk = desk;
  }

  /** Returns the next screen. Null once the status is green. */
  async answer(screen: string): Promise<string | null> {
    const desk = this.#desk;
    const advice = readCommandInWords(screen) ?? readAdvice(screen);
    if (advice === undefined) {
      await desk.settle();
      const status = await desk.read("status --check");
      const shown = status.screen.replace(SMALL_BATTERY, "");
      // Nothing needs a person while autostart is at work.
      if (/Muster is planning/.test(shown)) return await this.#wait(shown);
      if (status.exit === 0 || /Needs a person(?!\n +\S)/.test(shown)) return null;
      return readAdvice(shown) ? shown : await this.#wait(shown);
    }
    if (await this.#workByHand(screen)) return "";
    if (ASKS_TO_WAIT.test(advice)) return await this.#wait(screen);
    if (!ONLY_SHOWS.test(advice)) return await this.#act(advice, screen);
    const shown = await desk.read(advice);
    if (shown.exit === REFUSED && (await this.#workByHand(shown.screen))) return "";
    // Such a screen says what it waits for.
    const next = readAdvice(shown.screen);
    return next === undefined || next === advice ? await this.#wait(screen + shown.screen) : shown.screen;
  }

  async #workByHand(screen: string): Promise<boolean> {
    const help = await this.#desk.workByHand(screen);
    if (help) this.helps.push(help);
    return help !== undefined;
  }

  async #act(advice: string, screen: string): Promise<string> {
    const desk = this.#desk;
    const situation = `${advice} ${describeWorld(desk)} ${/^PAUSED.*\n(.*\n.*)/m.exec(screen)?.[1]}`;
    this.helps.push(...[...advice.matchAll(/--override ([\w-]+)/g)].map(([, rule]) => `override ${rule}`));
    const before = listWork(desk);
    const judgeWay = watchWay(desk, advice, screen);
    const judgeScreen = desk.watchScreen?.(advice, screen);
    this.typed.push(completeAdvice(advice));
    const result = await desk.type(completeAdvice(advice), advice.startsWith("approve") ? "bob" : "ann");
    const instead = judgeScreen?.(result);
    if (instead) return instead === "wait" ? await this.#wait(screen) : "";
    // An undo cannot be detached, so that of a stepwise run returns at its first go-ahead.
    const isStepwise = result.exit === PAUSED && AWAITS_GO_AHEAD.test(result.screen);
    if (result.exit !== 0 && result.exit !== 130 && !isStepwise)
      throw new Finding(`refused advice: muster ${advice}\n${screen}\n${result.screen}`);
    // With `--detach`, a resume ends after its first stage.
    const attempt = `${situation} ${/^Resuming .*/m.exec(result.screen)}`;
    if (this.#tried.has(attempt)) throw new Finding(`futile advice: muster ${advice} is advised again\n${screen}`);
    this.#tried.add(attempt);
    const begun = listWork(desk).filter((id) => !before.includes(id));
    await desk.settle();
    judgeWay(begun);
    // Nothing disturbs the site any more, so a new plan may pause only to ask for an override.
    for (const id of begun.filter((one) => isPaused(desk, one))) {
      const after = (await desk.read(`why ${id}`)).screen;
      if (desk.excusePause?.(id, advice, after)) continue;
      if (/^PAUSED/m.test(after) && !readAdvice(after)?.includes("--override"))
        throw new Finding(`futile advice: muster ${advice} paused\n${screen}\n${after}`);
    }
    return "";
  }

  async #wait(screen: string): Promise<string> {
    this.#waits += 1;
    if (this.#waits > MAX_WAITS) throw new Finding(`endless wait: ${screen}`);
    await this.#desk.pass(WAIT_MS);
    return "";
  }
}

/** Returns the judge of what the hosts run for the work that this advice begins. Nodes that run without a leader serve nobody. */
function watchWay({ stage, listRunning }: Desk, advice: string, screen: string): (begun: readonly string[]) => void {
  const { leader, witness } = stage;
  const alarms = leader?.office ? attentionNow(leader.office, leader.process.clock.wall()) : [];
  const isOfJob =
    alarms.some(({ reason = "", message = "" }) => OF_JOB.test(reason) || / runs? after the stop /.test(message)) ||
    /leaderless|without a leader/.test(screen);
  const [running, sent] = [listRunning(), witness.starts.length];
  return (begun) => {
    const runs = (stage.leader?.office?.runs(null) ?? []).filter(({ id, parentJob }) =>
      begun.includes(parentJob?.id ?? id),
    );
    for (const { id } of isOfJob ? [] : witness.starts.slice(sent)) {
      const [run = "", , node = "", action = ""] = id.split("/");
      const isHarm = (TAKES_DOWN.test(action) && running.includes(node)) || action.startsWith("task.");
      if (isHarm && runs.some((one) => one.id === run))
        throw new Finding(
          `harmful advice: muster ${advice} ran ${action} on ${node}, which no alarm was about\n${screen}`,
        );
    }
  };
}

/** People's orders, and their runs that belong to none. */
const listWork = ({ stage: { leader } }: Desk): string[] => [
  ...(leader?.office?.jobs.all() ?? []).flatMap(({ id, options }) => (isUnattendedRequest(options) ? [] : id)),
  ...(leader?.office?.runs(null) ?? []).flatMap(({ id, parentJob }) => (parentJob ? [] : id)),
];

const isPaused = ({ stage: { leader } }: Desk, work: string): boolean =>
  leader?.office?.jobs.find(work)?.status.is === "paused" ||
  leader?.office
    ?.runs(null)
    .some(({ id, parentJob, status }) => (id === work || parentJob?.id === work) && status.is === "paused") === true;

/** Advice that is repeated while this is the same has done nothing. */
function describeWorld({ stage: { world, witness, leader }, listRunning }: Desk): string {
  const office = leader?.office;
  const owed = office?.clusters().map(({ cluster }) => office.readClusterRecord(cluster.name).debts.length);
  const drained = office?.drainedHosts("").size;
  return JSON.stringify([
    listRunning(),
    owed,
    drained,
    world.switchedOff?.(),
    witness.starts.length,
    witness.findOpenRun()?.name,
  ]);
}
