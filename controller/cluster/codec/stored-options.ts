/** Converts between the options of a plan and the form that journals hold and plan ids hash, where flags stand for the origin. Pure. */

import type { Origin } from "../plan/origin.ts";
import type { PlanOptions } from "../plan/plan-types.ts";
import type { RolloutMemory } from "../plan/rollout/rollout-types.ts";
import type { TaskJob } from "../plan/tasks/task-types.ts";

interface OriginFlags {
  readonly ofHost?: true;
  readonly rebooted?: readonly string[];
  readonly warnsOfBoot?: true;
  readonly ofRestart?: true;
  readonly taskJob?: Omit<TaskJob, "job"> & { readonly order: string };
  readonly earlierTurns?: RolloutMemory;
  readonly checks?: "refuse" | "skip" | "midway";
  readonly seenOff?: readonly string[];
  readonly unattended?: true;
  readonly isShown?: true;
}

export type StoredOptions = Omit<PlanOptions, "origin"> & OriginFlags;

/** The order of the stored keys from the position of `origin` onwards. Unlisted keys follow. A plan's id depends on this order. */
const KEY_ORDER: readonly (keyof StoredOptions)[] = [
  "ofHost",
  "parallel",
  "job",
  "rebooted",
  "warnsOfBoot",
  "nodes",
  "ofRestart",
  "taskJob",
  "earlierTurns",
  "checks",
  "set",
  "seenOff",
  "withinMs",
  "unattended",
  "isShown",
];

const FLAGS: ReadonlySet<string> = new Set<keyof OriginFlags>([
  "ofHost",
  "rebooted",
  "warnsOfBoot",
  "ofRestart",
  "taskJob",
  "earlierTurns",
  "checks",
  "seenOff",
  "unattended",
  "isShown",
]);

const CHECKS_BY_OUTAGE = { begins: "refuse", continues: "midway" } as const;

export function encodeOptions(options: PlanOptions): StoredOptions {
  if (!options.origin) return options;
  const entries = Object.entries(options);
  const place = entries.findIndex(([key]) => key === "origin");
  const rank = ([key]: [string, unknown]): number => {
    const index = KEY_ORDER.indexOf(key as keyof StoredOptions);
    return index < 0 ? KEY_ORDER.length : index;
  };
  const rest = [...Object.entries(encodeOrigin(options.origin)), ...entries.slice(place + 1)];
  return Object.fromEntries([...entries.slice(0, place), ...rest.sort((a, b) => rank(a) - rank(b))]) as StoredOptions;
}

export function decodeOptions(stored: StoredOptions): PlanOptions {
  const entries = Object.entries(stored).map(([key, value]) =>
    FLAGS.has(key) ? ["origin", decodeOrigin(stored)] : [key, value],
  );
  return Object.fromEntries(entries);
}

function encodeOrigin(origin: Origin): OriginFlags {
  const ofOutage = origin.outage && { checks: CHECKS_BY_OUTAGE[origin.outage] };
  if (origin.is === "unattended") return { ...ofOutage, unattended: true, ...(origin.isShown && { isShown: true }) };
  const { is, outage: _, taskJob, ...others } = origin;
  const flags = { ...others, ...(taskJob && { taskJob: encodeTaskJob(taskJob) }) };
  if (is === "deadline-step") return { ...flags, checks: "skip" };
  return {
    ...flags,
    ...ofOutage,
    ...(is === "host-step" && { ofHost: true }),
    ...(is === "restart-step" && { ofRestart: true }),
  };
}

function decodeOrigin(stored: StoredOptions): Origin {
  const { ofHost, ofRestart, unattended, isShown, checks, taskJob, earlierTurns, warnsOfBoot, rebooted, seenOff } =
    stored;
  const outage = checks === "refuse" ? "begins" : checks === "midway" ? "continues" : undefined;
  if (unattended) return { is: "unattended", ...(outage && { outage }), ...(isShown && { isShown }) };
  const step = {
    ...(taskJob && { taskJob: decodeTaskJob(taskJob) }),
    ...(earlierTurns && { earlierTurns }),
    ...(warnsOfBoot && { warnsOfBoot }),
  };
  if (checks === "skip") return { is: "deadline-step", ...step, ...(seenOff && { seenOff }) };
  if (ofHost) return { is: "host-step", ...step, ...(outage && { outage }), ...(rebooted && { rebooted }) };
  return { is: ofRestart ? "restart-step" : "cluster-step", ...step, ...(outage && { outage }) };
}

type StoredTaskJob = NonNullable<OriginFlags["taskJob"]>;

const encodeTaskJob = ({ job, ...rest }: TaskJob): StoredTaskJob => ({ order: job, ...rest });
const decodeTaskJob = ({ order, ...rest }: StoredTaskJob): TaskJob => ({ job: order, ...rest });
