/**
 * Tries a product's procedures on its lab cluster, one after the other: undisturbed, with all of Muster upgraded in the middle, and with a host
 * that loses its power or its network. The cluster is not used again.
 */
import { setTimeout as after } from "node:timers/promises";
import type { PlanDocument } from "../../../controller/cli/output/plan/plan-document.ts";
import { VERSION } from "../../../shared/version.ts";
import type { Hosts, Place } from "../hosts.ts";
import { muster, untilPresent } from "../install-muster.ts";
import { type Fault, type Results, type Trial, trialOf } from "../report/results.ts";
import { aim, type Drawn, draw } from "./draw.ts";
import type { Drilled } from "./drilled.ts";
import { type Ended, type Meanwhile, phaseAt, runProcedure } from "./run-procedure.ts";
import { openScreen } from "./screen.ts";

export interface Drill {
  readonly drilled: Drilled;
  readonly hosts: Hosts;
  readonly place: Place;
  readonly seed: number;
  /** Installs another version of all of Muster everywhere. */
  upgrade(): Promise<void>;
  /** Called after each run: what was found by then is not lost if the rest cannot be tried. */
  keep(results: Results): void;
  say(line: string): void;
}

/** Long enough for a silent host to be noticed; see docs/internals/decisions.md. */
const SEEN_WITHIN_MS = 60_000;
/** How long a host stays away once that was seen: Muster has to wait for it. */
const AWAY_MS = 5_000;
/** Which phase the upgrade begins in: the first one after the roll call. */
const FIRST_ACTION = 1;

export async function drill({ drilled, hosts, place, seed, upgrade, keep, say }: Drill): Promise<Results> {
  const began = performance.now();
  const { admin, cluster, members, product } = drilled;
  const trials: Trial[] = [];
  let harmed = 0;
  const results = (): Results => ({
    ...{ product, database: drilled.database, judge: drilled.judge, version: VERSION, trials },
    again: `npm run lab -- test --seed ${seed}`,
    day: new Date().toISOString().slice(0, 10),
    minutes: Math.round((performance.now() - began) / 60_000),
    ...{ cutShort: true, endSeenMs: null, memory: null },
  });

  const attempt = async (line: string, besides = "", meanwhile?: Meanwhile, fault?: (run: Ended) => Fault | null) => {
    await untilPresent(hosts, admin, members);
    const ended = await runProcedure(hosts, drilled, line, meanwhile);
    const struckBy = fault?.(ended) ?? null;
    const found = (await drilled.harm(hosts, place)).slice(harmed);
    harmed += found.length;
    const harm = found.filter((each) => struckBy?.blow !== "power" || !drilled.byPowerCut?.test(each));
    const flags = line.split(" ").slice(1).join(" ");
    const trial = trialOf(ended.run, { flags, besides, harm, pauses: ended.pauses, fault: struckBy });
    trials.push(trial);
    keep(results());
    say(
      [
        product,
        line,
        besides,
        struck(trial.fault),
        trial.ended,
        `${trial.seconds} s`,
        ...new Set(ended.pauses),
        ...harm,
      ]
        .filter(Boolean)
        .join(" · "),
    );
  };

  const insist = async (line: string) => {
    await attempt(line);
    if (trials.at(-1)?.ended !== "refused") return;
    // A node whose host lost its power is still down: only a start brings it back.
    await attempt("start");
    await attempt(line);
  };

  const disturbed = async (drawn: Drawn) => {
    const { stdout } = await muster(hosts, admin, `plan ${drawn.procedure} ${cluster} -o json`);
    const target = aim(drawn, JSON.parse(stdout) as PlanDocument);
    if (!target) return await attempt(drawn.procedure);
    const { host, index } = target;
    let struckMs = 0;
    let seenMs: number | null = null;
    using screen = openScreen(hosts, admin);
    const act = async () => {
      struckMs = Date.now();
      const seen = screen.shows(new RegExp(`\\bsilent\\b.*\\b${host}\\b`), SEEN_WITHIN_MS);
      await hosts[drawn.blow === "power" ? "crash" : "cut"](host);
      seenMs = await seen;
      await after(AWAY_MS);
      await hosts[drawn.blow === "power" ? "start" : "heal"](host);
    };
    const fault = ({ run }: Ended): Fault | null =>
      struckMs === 0 ? null : { blow: drawn.blow, phase: phaseAt(run, struckMs), host, seenMs };
    await attempt(drawn.procedure, "", { index, act }, fault);
    // Given up: as the person that it was left to would do, once more.
    if (trials.at(-1)?.ended !== "done") await insist(drawn.procedure);
  };

  await attempt("stop", "every package upgraded meanwhile", { index: FIRST_ACTION, act: upgrade });
  await attempt("start");
  for (const drawn of draw(seed, product)) await disturbed(drawn);
  for (const line of drilled.further) await insist(line);
  const memory = await memoryOf(hosts, admin, members);
  const whole = { ...results(), cutShort: false, memory, endSeenMs: await endSeen(hosts, drilled) };
  keep(whole);
  return whole;
}

/** From the end of a database process to the line on the screen. */
async function endSeen(hosts: Hosts, drilled: Drilled): Promise<number | null> {
  using screen = openScreen(hosts, drilled.admin);
  // The first screen is drawn.
  await screen.shows(/./, SEEN_WITHIN_MS);
  const seen = screen.shows(/./, SEEN_WITHIN_MS);
  await drilled.kill(hosts);
  return await seen;
}

const struck = (fault: Fault | null) =>
  fault ? `${fault.blow} of ${fault.host} cut in ${fault.phase.name}, seen after ${fault.seenMs} ms` : "";

/** The most resident memory that the agents and the controller have used since they started. */
async function memoryOf(hosts: Hosts, admin: string, members: readonly string[]): Promise<Results["memory"]> {
  const peak = async (host: string, unit: string) => {
    const script = `grep VmHWM "/proc/$(systemctl show ${unit} -P MainPID)/status"`;
    return Math.round(Number((await hosts.run(host, ["sh", "-c", script])).replaceAll(/\D/g, "")) / 1024);
  };
  const agents = await Promise.all(members.map((host) => peak(host, "muster-agent")));
  return { agentMB: Math.max(...agents), controllerMB: await peak(admin, "muster-controller") };
}
