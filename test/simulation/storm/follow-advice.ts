/** A person who reads only what the command line prints, and types the first advice until the status is green. Judges promise 14. */

import { isRecovered } from "../../../controller/simulator/products/singlestore/world/cluster.ts";
import { SingleStoreHosts } from "../products/singlestore.ts";
import type { StormSite } from "./storm-site.ts";

const MOST_SCREENS = 90;
const REFUSED = 3;
const WAIT_MS = 30_000;
/** Autostart, and a database that heals itself, need a few of these. */
const MOST_WAITS = 20;
export const ONLY_SHOWS =
  /^(why|watch|status|tasks \S+$|runs|plan|doctor|hosts|log|capture|approvals|products|ups$|nodes)|--dry-run/;
const ASKS_TO_WAIT = /^(watch|runs|tasks \S+$|doctor|hosts|products|ups$|nodes)/;
/** No command makes a battery larger. */
const SMALL_BATTERY = /\n +The battery does not cover.*(\n +(muster ups|\().*)*/;
const PAUSED = 5;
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

/** Returns the rules that had to be overridden, and the work that had to be done by hand. */
export async function followAdvice(site: StormSite): Promise<string[]> {
  const person = new Person(site);
  // Agents reconnect, and report what has changed.
  await site.pass(Math.max(0, Math.max(site.calmSinceMs, site.world.bootedMs) + WAIT_MS - site.stage.clock.nowMs));
  let screen: string | null = "";
  for (let screens = 0; screen !== null && !site.hasFailed; screens += 1) {
    if (screens > MOST_SCREENS) site.fault(`endless advice: ${screen}`);
    screen = await person.answer(screen);
  }
  return person.helps;
}

class Person {
  readonly helps: string[] = [];
  readonly #site: StormSite;
  readonly #tried = new Set<string>();
  #waits = 0;

  constructor(site: StormSite) {
    this.#site = site;
  }

  /** Returns the next screen. Null once the status is green. */
  async answer(screen: string): Promise<string | null> {
    const site = this.#site;
    const advice = readAdvice(screen);
    if (advice === undefined) {
      await site.settle();
      const status = await site.read("status --check");
      const shown = status.screen.replace(SMALL_BATTERY, "");
      if (status.exit === 0 || /Needs a person(?!\n +\S)/.test(shown)) return null;
      return readAdvice(shown) ? shown : await this.#wait(shown);
    }
    if (await this.#workByHand(screen)) return "";
    if (ASKS_TO_WAIT.test(advice)) return await this.#wait(screen);
    if (!ONLY_SHOWS.test(advice)) return await this.#act(advice, screen);
    const shown = await site.read(advice);
    if (shown.exit === REFUSED && (await this.#workByHand(shown.screen))) return "";
    // Such a screen says what it waits for.
    const next = readAdvice(shown.screen);
    return next === undefined || next === advice ? await this.#wait(screen + shown.screen) : shown.screen;
  }

  async #workByHand(screen: string): Promise<boolean> {
    for (const feature of this.#site.features) {
      const help = await feature.workByHand?.(screen);
      if (!help) continue;
      this.#site.say(help);
      this.helps.push(help);
      return true;
    }
    return false;
  }

  async #act(advice: string, screen: string): Promise<string> {
    const site = this.#site;
    const situation = `${advice} ${describeWorld(site)} ${/^PAUSED.*\n(.*\n.*)/m.exec(screen)?.[1]}`;
    this.helps.push(...[...advice.matchAll(/--override ([\w-]+)/g)].map(([, rule]) => `override ${rule}`));
    const before = listWork(site);
    const wasInWindow = site.isInWindow();
    const wasOnItsWay = showsMovingNode(site, screen);
    const result = await site.type(completeAdvice(advice), advice.startsWith("approve") ? "bob" : "ann");
    const mayHaveClosed = (wasInWindow && !site.isInWindow()) || result.screen.includes("may outlast the window");
    const hasWindowClosed = mayHaveClosed && /REFUSED by 1 rule.*\n {2}window /.test(result.screen);
    // An approval lapses if the plan has changed since the request.
    const hasLapsed =
      (result.exit === 130 || /the plan is \w+ now/.test(result.screen)) &&
      /muster approve \S+ +# exit 3$/.test(site.story.at(-1) ?? "");
    const hasMoved = result.exit === REFUSED && wasOnItsWay;
    if (hasWindowClosed || hasLapsed || hasMoved) {
      site.stage.witness.excuse("advice-overtaken", { node: site.main.name, run: null, cause: advice });
      return hasWindowClosed || hasLapsed ? "" : await this.#wait(screen);
    }
    // An undo cannot be detached, so that of a stepwise run returns at its first go-ahead.
    const isStepwise = result.exit === PAUSED && AWAITS_GO_AHEAD.test(result.screen);
    if (result.exit !== 0 && result.exit !== 130 && !isStepwise)
      site.fault(`refused advice: muster ${advice}\n${screen}\n${result.screen}`);
    // With `--detach`, a resume ends after its first stage.
    const attempt = `${situation} ${/^Resuming .*/m.exec(result.screen)}`;
    if (this.#tried.has(attempt)) site.fault(`futile advice: muster ${advice} is advised again\n${screen}`);
    this.#tried.add(attempt);
    const begun = listWork(site).filter((id) => !before.includes(id));
    await site.settle();
    // Nothing disturbs the site any more, so a new plan may pause only to ask for an override.
    for (const id of begun.filter((one) => isPaused(site, one))) {
      const after = (await site.read(`why ${id}`)).screen;
      const run = site.office?.openRuns(null).find((one) => [one.run.id, one.run.order?.id].includes(id))?.run;
      if (
        run?.plan.tasks?.some(({ moment }) => moment === "byTask") &&
        !run.cluster.nodes.every(({ name }) => site.world.isRunning(name))
      )
        site.stage.witness.excuse("tool-left-nodes-down", { node: run.cluster.name, run: id, cause: advice });
      else if (/^PAUSED/m.test(after) && !readAdvice(after)?.includes("--override") && !hasOutlastedWindow(after))
        site.fault(`futile advice: muster ${advice} paused\n${screen}\n${after}`);
    }
    return "";
  }

  async #wait(screen: string): Promise<string> {
    this.#waits += 1;
    if (this.#waits > MOST_WAITS) this.#site.fault(`endless wait: ${screen}`);
    await this.#site.pass(WAIT_MS);
    return "";
  }
}

/** A node starts by itself, has recovered since its last probe, or has not yet finished a recent start or stop. The next plan may see it in another state. */
function showsMovingNode({ stage: { witness, clock }, world }: StormSite, screen: string): boolean {
  const isUnfinished = ({ id, atMs }: (typeof witness.starts)[number]): boolean => {
    const [, , node, action = ""] = id.split("/");
    // The screen itself may be a heartbeat old.
    return (
      clock.nowMs - atMs < 2 * WAIT_MS && /^(start|stop)/.test(action) && screen.includes(`${node} is only partly up`)
    );
  };
  const hasRecovered = (node: string): boolean => {
    const hosts = world.findCluster(node).world;
    const wasRecovering = new RegExp(` ${node} is only partly up .*recovering`).test(screen);
    return wasRecovering && hosts instanceof SingleStoreHosts && isRecovered(hosts.world, node);
  };
  // An agent's first heartbeat may come before the node's unit has started it.
  const hasStartedAtBoot = (node: string): boolean =>
    clock.nowMs - world.bootedMs < 2 * WAIT_MS &&
    world.startsAtBoot(node) &&
    world.isRunning(node) &&
    screen.includes(` ${node} is stopped`);
  const hasChanged = world.listNodes().some((node) => hasRecovered(node) || hasStartedAtBoot(node));
  return / {2}starting {2}/.test(screen) || hasChanged || witness.starts.some(isUnfinished);
}

/** The window has closed after some of the work was done. */
const hasOutlastedWindow = (screen: string): boolean =>
  screen.includes("Resume when the next window opens") && / {2}done {2}/.test(screen);

/** People's orders, and their runs that belong to none. */
const listWork = ({ office }: StormSite): string[] => [
  ...(office?.orders.all() ?? []).flatMap(({ id, options }) => (options.unattended ? [] : id)),
  ...(office?.runs(null) ?? []).flatMap(({ id, order }) => (order ? [] : id)),
];

const isPaused = ({ office }: StormSite, work: string): boolean =>
  office?.orders.find(work)?.life.is === "paused" ||
  office?.runs(null).some(({ id, order, life }) => (id === work || order?.id === work) && life.is === "paused") ===
    true;

/** Advice that is repeated while this is the same has done nothing. */
function describeWorld({ world, office, stage: { witness } }: StormSite): string {
  const running = world.listNodes().filter(world.isRunning);
  const debts = world.clusters.map(({ name }) => office?.facts(name).debts.length);
  return JSON.stringify([running, debts, world.switchedOff(), witness.starts.length, witness.findOpenRun()?.name]);
}
