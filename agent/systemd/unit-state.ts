/**
 * Converts a unit's D-Bus properties to the fields that Muster uses (pure). An unexpected type is an error: the state of a unit is never
 * guessed.
 */
import type { UnitState } from "./manager.ts";

/** `a{sv}`: each value is wrapped with its type. */
type Variants = Readonly<Record<string, { readonly value: unknown } | undefined>>;

/**
 * In the order in which they must be read, because the unit may change in between. Once its job is over the rest is final, and a status
 * belongs to the code that was read before it. The last one shows a unit that was removed meanwhile, whose status reads as 0.
 */
export const STATE_PROPERTIES = [
  ["Unit", "Job"],
  ["Unit", "ActiveState"],
  ["Unit", "SubState"],
  ["Service", "MainPID"],
  ["Service", "ExecMainCode"],
  ["Service", "ExecMainStatus"],
  ["Service", "Result"],
  ["Service", "ControlGroup"],
  ["Unit", "LoadState"],
] as const;

/** Null if the unit is gone. */
export function readState(unit: Variants): UnitState | null {
  if (text(unit, "LoadState") === "not-found" && number(unit, "MainPID") === 0) return null;
  const job = unit.Job?.value;
  if (!Array.isArray(job)) throw new TypeError("systemd gave no Job");
  return {
    activeState: text(unit, "ActiveState"),
    subState: text(unit, "SubState"),
    job: Number(job[0]) !== 0,
    mainPid: number(unit, "MainPID"),
    execMainCode: number(unit, "ExecMainCode"),
    execMainStatus: number(unit, "ExecMainStatus"),
    result: text(unit, "Result"),
    controlGroup: text(unit, "ControlGroup"),
  };
}

function text(variants: Variants, name: string): string {
  const value = variants[name]?.value;
  if (typeof value !== "string") throw new TypeError(`systemd gave no ${name}`);
  return value;
}

function number(variants: Variants, name: string): number {
  const value = variants[name]?.value;
  if (typeof value !== "number") throw new TypeError(`systemd gave no ${name}`);
  return value;
}
