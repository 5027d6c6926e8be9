/** What should start a product after a reboot: its own units, or Muster. Pure. */
import type { Definition } from "./schema.ts";

export interface BootUnit {
  readonly node: string;
  readonly unit: string;
  /** systemd's UnitFileState, or `not-found`. Empty if it could not be read. */
  readonly state: string;
}

export interface BootSetup {
  /** The cluster needs `autostart: true` to return after a reboot, once `disable` is done. */
  readonly autostart: boolean;
  /** Units that start at boot although that is not safe. */
  readonly disable: readonly BootUnit[];
  /** Why it is not safe; empty if it is. */
  readonly risk: string;
  /** Units that may or may not start at boot, such as a static one. */
  readonly unknown: readonly BootUnit[];
}

const STAYS_DOWN = /^(disabled|not-found|masked|linked|.*-runtime)$/;
const OLDER_COPY = "an older copy may start first, and the others would replace their data with it";

/** `units`: those of every node, by `listBootUnits`. */
export function adviseBootSetup({ boot, bindings }: Definition, units: readonly BootUnit[]): BootSetup {
  const comparesCopies = Object.values(bindings).some(({ furthest }) => furthest !== undefined);
  const risk = boot ? (boot.risk ?? "") : comparesCopies ? OLDER_COPY : "";
  const enabled = units.filter(({ state }) => state === "enabled");
  return {
    autostart: risk !== "" || boot?.suffices === false || units.length === 0 || enabled.length < units.length,
    disable: risk === "" ? [] : enabled,
    risk,
    unknown: units.filter(({ state }) => state !== "enabled" && !STAYS_DOWN.test(state)),
  };
}

/** The templates of the units that may start a node with these roles at boot. */
export const listBootUnits = (definition: Definition, roles: readonly string[]): string[] =>
  selectUnits(listDeclaredUnits(definition), roles);

/** The templates of the units that must not start while a task needs the node down. */
export const listHeldUnits = (definition: Definition, roles: readonly string[]): string[] =>
  selectUnits([...listDeclaredUnits(definition), ...(definition.boot?.alsoHeld ?? [])], roles);

const selectUnits = (units: ReturnType<typeof listDeclaredUnits>, roles: readonly string[]): string[] => [
  ...new Set(units.flatMap(({ unit, on }) => (!on || on.some((role) => roles.includes(role)) ? unit : []))),
];

export const listDeclaredUnits = ({
  boot,
  probes,
}: Pick<Definition, "boot" | "probes">): NonNullable<NonNullable<Definition["boot"]>["units"]> =>
  boot?.units ?? Object.values(probes).flatMap((probe) => ("unit" in probe ? { unit: probe.unit, on: probe.on } : []));
