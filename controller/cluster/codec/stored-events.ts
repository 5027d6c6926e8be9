/**
 * Converts between the events that the code works with and those that journals hold. Only this folder knows the stored form, and what
 * earlier releases wrote. It lies below the store because plan ids hash that form too. Pure.
 */
import { decodeOptions, encodeOptions } from "./stored-options.ts";
import { decodePhase, decodePlan, encodePhase, encodePlan } from "./stored-plan.ts";

type Fields = Readonly<Record<string, unknown>>;

interface Conversion {
  readonly encode: (value: never) => unknown;
  readonly decode: (stored: never) => unknown;
}

const convertEach = <Working, Stored>(
  encode: (one: Working) => Stored,
  decode: (one: Stored) => Working,
): Conversion => ({
  encode: (values: readonly Working[]) => values.map(encode),
  decode: (stored: readonly Stored[]) => stored.map(decode),
});

const OPTIONS: Conversion = { encode: encodeOptions, decode: decodeOptions };

/** By type of event: its fields whose values are stored in another form. */
const CONVERTED_FIELDS: Readonly<Record<string, Readonly<Record<string, Conversion>>>> = {
  "run-created": { plan: { encode: encodePlan, decode: decodePlan }, options: OPTIONS },
  "turns-replanned": { phases: convertEach(encodePhase, decodePhase) },
  "order-created": { options: OPTIONS },
};

/** Releases up to 0.6 gave some jobs a type of their own, so that a controller without that feature would not lead. */
const EARLIER_JOB_TYPES = /^(host|asking|task|window|deadline|power)-order-created$/;
/** The same releases wrote these before some runs, for the same reason. They record nothing. */
const ANNOUNCEMENTS = /^(attended-run|rollout|tasks|changes)-announced$/;

export const encodeEvent = (event: object): object => convertFields(event as Fields, "encode");

/** An event of an unknown type is returned as it is. */
export function decodeEvent(stored: unknown): unknown {
  const { type } = (stored ?? {}) as Fields;
  if (typeof type !== "string") return stored;
  const event = stored as Fields;
  if (ANNOUNCEMENTS.test(type)) return { ...event, ignorable: true };
  return convertFields(EARLIER_JOB_TYPES.test(type) ? { ...event, type: "order-created" } : event, "decode");
}

/** Keeps the order of the fields. */
function convertFields(event: Fields, direction: keyof Conversion): Fields {
  const present = Object.entries(CONVERTED_FIELDS[String(event.type)] ?? {}).filter(
    ([name]) => event[name] !== undefined,
  );
  if (present.length === 0) return event;
  return {
    ...event,
    ...Object.fromEntries(present.map(([name, how]) => [name, how[direction](event[name] as never)])),
  };
}
