/** Reads from systemd which other units the stop of a unit takes down. Changes nothing. */
import { z } from "zod";
import { Connection } from "./connection.ts";
import { loadUnit, readProperties } from "./read-units.ts";

/** The stop of `stopped` stops `dependent` too, because of this setting of a unit file. */
export interface UnitLink {
  readonly stopped: string;
  readonly dependent: string;
  readonly setting: string;
}

export interface LinkedUnit {
  /** Its own name, also if it was asked for by an alias. */
  readonly id: string;
  readonly isActive: boolean;
  readonly links: readonly UnitLink[];
}

/** Has the units that were asked for, under those names, and all that their stops reach. */
export type UnitGraph = ReadonlyMap<string, LinkedUnit>;

const names = z.array(z.string());
const ofUnit = z.object({
  Id: z.string(),
  ActiveState: z.string(),
  RequiredBy: names,
  RequisiteOf: names,
  BoundBy: names,
  ConsistsOf: names,
  /** Since systemd 249. */
  PropagatesStopTo: names.default([]),
});

/** Each property along which systemd passes a stop on, with the setting that a person finds in a unit file. */
const SETTINGS = {
  RequiredBy: "Requires",
  RequisiteOf: "Requisite",
  BoundBy: "BindsTo",
  ConsistsOf: "PartOf",
  PropagatesStopTo: "PropagatesStopTo",
} as const;

/** The stop of a database reaches a few units. */
const MAX_UNITS = 500;
/** The controller waits five seconds for the whole call. */
const READ_WITHIN_MS = 3_000;

/** Rejects if systemd does not answer in time. */
export async function readDependents(units: readonly string[]): Promise<UnitGraph> {
  const ignore = (): void => {};
  const bus = new Connection(async () => {}, ignore, ignore);
  const late = Promise.withResolvers<never>();
  using _timer = setTimeout(() => late.reject(new Error("systemd has not answered in time")), READ_WITHIN_MS);
  const inTime = <T>(call: Promise<T>): Promise<T> => Promise.race([call, late.promise]);
  const graph = new Map<string, LinkedUnit>();
  try {
    // A stopped unit shows among the dependents of another only while it is loaded.
    for (const unit of units) await inTime(loadUnit(bus, unit));
    const reached = new Set(units);
    for (const name of reached) {
      if (graph.size >= MAX_UNITS) throw new Error(`more than ${MAX_UNITS} units depend on those of its nodes`);
      const unit = await inTime(readProperties(bus, await inTime(loadUnit(bus, name)), "Unit", ofUnit));
      const links = Object.entries(SETTINGS).flatMap(([property, setting]) =>
        unit[property as keyof typeof SETTINGS].map((dependent) => ({ stopped: unit.Id, dependent, setting })),
      );
      graph.set(name, { id: unit.Id, isActive: !["inactive", "failed"].includes(unit.ActiveState), links });
      // systemd also passes a stop on through a unit that is not active.
      for (const { dependent } of links) reached.add(dependent);
    }
    return graph;
  } finally {
    bus.close();
  }
}
