/**
 * Converts between the events that the code works with and those that journals hold. Only this folder knows the stored form, and what
 * earlier releases wrote. It lies below the store because plan ids hash that form too. Pure.
 *
 * Journals of earlier releases lack these fields, which therefore stay optional:
 * - of a plan: `rollCall`, `overrides`, `identities`, `changes`, `rollout.isTrial`, and a binding's `rows` and `about`;
 * - of a phase: `prescribedMs`, `enough`, `given`, `follows`; of tasks: `undoDigest`, and a job's `nodes` and `skipped`;
 * - of a run's events: `databaseMs`, `seenIn`, `options`, `boot`, `remedy.says`, `who` and `said` of a pause, and all but the verdict of its end;
 * - of a job's events: `runsBefore`, `who` and `said` of a pause, `powerObstacles`, `account`;
 * - of other events: `ended` of lifted holds, the edits of nodes in an applied file, and the details of a stop by the UPS.
 */

import type { PlannedPhase } from "../plan/plan-types.ts";
import { decodeOptions, encodeOptions } from "./stored-options.ts";
import { decodePhase, decodePlan, encodePhase, encodePlan, type StoredPhase } from "./stored-plan.ts";

type Fields = Readonly<Record<string, unknown>>;

interface StoredField {
  /** The field's name in the journal. The default is its name in the code. */
  readonly name?: string;
  readonly encode?: (value: never) => unknown;
  readonly decode?: (stored: never) => unknown;
}

/** How fields are stored, keyed by their names in the code. Other fields are stored as they are. */
type StoredFields = Readonly<Record<string, StoredField>>;

const STEP_FIELDS: StoredFields = { batch: { name: "unit" } };

/** Converts a job's steps to the stored form, which the id of the job's plan hashes. */
export const encodeSteps = (steps: readonly object[]): object[] => steps.map((step) => encodeFields(step, STEP_FIELDS));

const OPTIONS: StoredField = { encode: encodeOptions, decode: decodeOptions };

/** The fields that need conversion, by type of event. */
const EVENT_FIELDS: Readonly<Record<string, StoredFields>> = {
  "run-created": { plan: { encode: encodePlan, decode: decodePlan }, options: OPTIONS, parentJob: { name: "order" } },
  "turns-replanned": {
    phases: {
      encode: (phases: readonly PlannedPhase[]) => phases.map(encodePhase),
      decode: (phases: readonly StoredPhase[]) => phases.map(decodePhase),
    },
  },
  "run-ended": { keepsDesiredState: { name: "keepsWanted" } },
  "order-created": {
    job: { name: "order" },
    options: OPTIONS,
    steps: {
      encode: encodeSteps,
      decode: (steps: readonly object[]) => steps.map((step) => decodeFields(step, STEP_FIELDS)),
    },
  },
  "nodes-released": { job: { name: "order" } },
  "ups-stop-decided": { afterJob: { name: "afterOrder" } },
  "ups-start-decided": { afterJob: { name: "afterOrder" } },
};

/** Stored types that are read as `order-created`. Their separate names keep a controller without that feature from leading. */
const JOB_TYPES = /^(host|asking|task|window|deadline|power|download|timed)-order-created$/;
/** Events that a journal may contain before a run, only to keep a controller without that feature from leading. They record nothing. */
const ANNOUNCEMENTS = /^(attended-run|rollout|tasks|changes)-announced$/;

export function encodeEvent(event: object): object {
  const { type, steps, options } = event as {
    readonly type: string;
    readonly steps?: readonly Fields[];
    readonly options?: Fields;
  };
  const stored = encodeFields(event, EVENT_FIELDS[type]);
  // A controller of 0.6 would not wait for the time.
  if (type === "order-created" && options?.at) return { ...stored, type: "timed-order-created" };
  // A controller of 0.6 would take a download for a run, and could not finish the job.
  const hasDownload = type === "order-created" && steps?.some(({ verb }) => verb === "download");
  return hasDownload ? { ...stored, type: "download-order-created" } : stored;
}

/** Converts a stored event to the form that the code uses. An event of an unknown type is returned as it is. */
export function decodeEvent(stored: unknown): unknown {
  const { type } = (stored ?? {}) as Fields;
  if (typeof type !== "string") return stored;
  const event = stored as Fields;
  if (ANNOUNCEMENTS.test(type)) return { ...event, ignorable: true };
  if (JOB_TYPES.test(type)) return decodeEvent({ ...event, type: "order-created" });
  return decodeFields(event, EVENT_FIELDS[type]);
}

function encodeFields(value: object, fields: StoredFields | undefined): object {
  if (!fields) return value;
  return mapEntries(value, (key, one) => {
    const { name = key, encode } = fields[key] ?? {};
    return [name, encode ? encode(one as never) : one];
  });
}

function decodeFields(stored: object, fields: StoredFields | undefined): object {
  if (!fields) return stored;
  return mapEntries(stored, (name, one) => {
    const key = Object.keys(fields).find((candidate) => fields[candidate]?.name === name) ?? name;
    const decode = fields[key]?.decode;
    return [key, decode ? decode(one as never) : one];
  });
}

/** Converts each field of an object. It keeps their order, and leaves out undefined fields, as JSON does. */
const mapEntries = (value: object, convert: (key: string, one: unknown) => [string, unknown]): object =>
  Object.fromEntries(Object.entries(value).flatMap(([key, one]) => (one === undefined ? [] : [convert(key, one)])));
