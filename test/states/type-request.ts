/** A person who reads the plan of a request, adds the overrides that its refusals name, types it, and waits for its end. */

import type { RiskWarning } from "../../controller/cluster/plan/plan-types.ts";
import type { Harm } from "../simulation/products/model.ts";
import { LONGEST_WAIT_MS } from "../simulation/products/shorten-waits.ts";
import { LAYOUTS } from "./layouts.ts";
import type { StateSite } from "./state-site.ts";

export interface Refusal {
  readonly rule: string;
  readonly message: string;
  readonly passesWhen: string;
  readonly risk?: string;
  readonly override: string | null;
}

export interface AcceptedPlan {
  /** The request with its overrides. */
  readonly line: string;
  readonly warnings: readonly string[];
  readonly risks?: readonly RiskWarning[];
  readonly overridden: readonly Refusal[];
}

export interface Ending {
  /** `waiting`: it still waited when every healthy step would have ended. */
  readonly is: "ended" | "refused" | "paused" | "waiting";
  /** Of a pause. */
  readonly rule?: string;
  /** Of a pause: how long nothing had happened before it. */
  readonly waitedMs?: number;
  readonly says: string;
  readonly commands: readonly string[];
  readonly harms: readonly Harm[];
}

/** An override may uncover a further refusal. */
const MAX_ROUNDS = 5;
/** What a last command causes is over within this. */
const AFTERMATH_MS = 10_000;
/** The same for a last reboot. */
const BOOT_MS = 30_000;
const [BAD_USAGE, REFUSED] = [2, 3];

/** Null if the request stays refused. Changes nothing. */
export async function readPlan(site: StateSite, request: string): Promise<AcceptedPlan | null> {
  const overridden: Refusal[] = [];
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    const line = [request, ...new Set(overridden.map((one) => fillOverride(site, request, one)))].join(" ");
    const { exit, out, err } = await site.muster(`${formatDryRun(line)} -o json`);
    if (exit === BAD_USAGE && round === 0) return null;
    if (exit !== 0 && exit !== REFUSED) throw new Error(`the plan of ${line} exited with ${exit}: ${out}${err}`);
    const plan: unknown = JSON.parse(out);
    if (exit === 0)
      return {
        line,
        warnings: collectLists<string>(plan, "warnings"),
        risks: collectLists<RiskWarning>(plan, "risks"),
        overridden,
      };
    const refused = collectLists<Refusal>(plan, "refused");
    if (refused.length === 0 || refused.some(({ override }) => !override)) return null;
    overridden.push(...refused);
  }
  return null;
}

/** For `--leader NODE`: the node that the refusal suggests, or else the newest copy that takes part. */
function fillOverride({ state, stage }: StateSite, request: string, { override, passesWhen }: Refusal): string {
  const leaders = LAYOUTS[state.product].listLeaders?.(stage.world) ?? [];
  const suggested = leaders.find((node) => passesWhen.includes(`--leader ${node}`));
  const leftOut = /--without (\S+)/.exec(request)?.[1]?.split(",") ?? [];
  return (override ?? "").replace("NODE", suggested ?? leaders.find((node) => !leftOut.includes(node)) ?? "");
}

export function formatDryRun(line: string): string {
  if (line.startsWith("host ")) return `${line} --dry-run`;
  return `plan ${line.replace(/^quiesce db/, "quiesce db --nodes")}`;
}

/** The plan of an order contains those of its clusters. */
function collectLists<T>(json: unknown, key: string): T[] {
  if (typeof json !== "object" || json === null) return [];
  return Object.entries(json).flatMap(([name, value]) =>
    name === key && Array.isArray(value) ? value : collectLists<T>(value, key),
  );
}

export async function typeRequest(site: StateSite, line: string): Promise<Ending> {
  const sentBefore = site.commands().length;
  const { exit, out, err } = await site.muster(`${line} --yes --detach`);
  if (![0, REFUSED, 130].includes(exit)) throw new Error(`${line} exited with ${exit}: ${out}${err}`);
  const ending = exit === REFUSED ? { is: "refused" as const, says: out + err } : await awaitEnding(site);
  const commands = site.commands().slice(sentBefore);
  if (commands.length > 0) await site.pass(site.state.unitsEnabled ? BOOT_MS : AFTERMATH_MS);
  return { ...ending, commands, harms: site.listHarms() };
}

/** Waiting out a deadline of an hour would take most of the table's time, so a wait ends once it is longer than any healthy step. */
export async function awaitEnding(site: StateSite): Promise<Omit<Ending, "commands" | "harms">> {
  const { clock, witness } = site.stage;
  let progressMs = clock.nowMs;
  witness.onEvent.add((_log, _n, { type }) => {
    if (type === "phase-ended") progressMs = clock.nowMs;
  });
  const measureWait = () => clock.nowMs - Math.max(progressMs, witness.starts.at(-1)?.atMs ?? 0);
  await site.until(() => {
    if (site.isRecovering()) progressMs = clock.nowMs;
    return !site.isMoving() || measureWait() > LONGEST_WAIT_MS;
  });
  const [open] = site.office().openRuns(null);
  if (site.isMoving()) return { is: "waiting", says: open?.sentence ?? describeOrder(site) };
  const lives = [
    open?.run.status,
    ...site
      .office()
      .jobs.all()
      .map(({ status }) => status),
  ];
  const pause = lives.find((status) => status?.is === "paused");
  if (!pause) return { is: "ended", says: "" };
  return { is: "paused", rule: pause.rule, waitedMs: measureWait(), says: pause.reason };
}

/** An order says what holds it up only once it has paused. */
function describeOrder(site: StateSite): string {
  const step = site
    .office()
    .jobs.all()
    .find(({ status }) => status.is === "running")
    ?.steps.find(({ state }) => state === "ahead" || state === "open");
  return `The order waits before its step ${[step?.verb, step?.host].filter(Boolean).join(" on ")}.`;
}
