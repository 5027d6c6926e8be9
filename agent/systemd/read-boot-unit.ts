/** Reads from systemd what starts a unit, and how it came to be active. */
import { z } from "zod";
import { Connection, MANAGER } from "./connection.ts";
import { loadUnit, readProperties, type UnitProperties } from "./read-units.ts";

export interface BootUnit {
  /** Its file and drop-ins. Empty if it comes from fstab, or has no file that survives a reboot. */
  readonly files: readonly string[];
  readonly isMasked: boolean;
  /** The boot pulls it in, or the start of one of the node's units does. */
  readonly isStarted: boolean;
  /** A unit of the node does not start without it. */
  readonly isRequiredByNode: boolean;
  /** For a mount that systemd did not make: whether it appeared before the local file systems were ready, or later in the boot. */
  readonly appeared: "before-boot" | "during-boot" | "otherwise";
}

const names = z.array(z.string());
const time = z.coerce.number();
const ofUnit = z.object({
  LoadState: z.string(),
  FragmentPath: z.string(),
  SourcePath: z.string(),
  DropInPaths: names,
  UnitFileState: z.string(),
  WantedBy: names,
  RequiredBy: names,
  BoundBy: names,
  InactiveExitTimestampMonotonic: time,
  ActiveEnterTimestampMonotonic: time,
});
const ofManager = z.object({ FinishTimestampMonotonic: time });
type Unit = z.infer<typeof ofUnit>;

const BOOT_TARGET = /^(sysinit|basic|multi-user|graphical|default)\.target$/;
const FSTAB_TARGET = /^(local|remote)-fs\.target$/;
/** A real chain from a mount to a boot target has a few units. */
const MAX_DEPENDENTS = 100;

/** `services`: the units of the node. Rejects if systemd does not answer. */
export async function readBootUnit(name: string, services: readonly UnitProperties[]): Promise<BootUnit> {
  const ignore = (): void => {};
  const bus = new Connection(async () => {}, ignore, ignore);
  const read = async (id: string): Promise<Unit> => readProperties(bus, await loadUnit(bus, id), "Unit", ofUnit);
  try {
    // A stopped service shows among the dependents only while it is loaded.
    for (const { Id } of services) await loadUnit(bus, Id);
    const unit = await read(name);
    const dependents = await listDependents(unit, read);
    const isOfNode = (id: string): boolean => services.some(({ Id }) => Id === id);
    const { FinishTimestampMonotonic: finished } = await readProperties(bus, MANAGER.path, "Manager", ofManager);
    const isLasting = !isFromFstab(unit) && /^\/(?!run\/)|^\/run\/systemd\/generator/.test(unit.FragmentPath);
    return {
      files: isLasting ? [unit.FragmentPath, ...unit.DropInPaths] : [],
      isMasked: unit.LoadState === "masked",
      isStarted: dependents.some((id) => BOOT_TARGET.test(id) || isOfNode(id)),
      isRequiredByNode: [...unit.RequiredBy, ...unit.BoundBy].some(isOfNode),
      appeared: dateMount(unit, (await read("local-fs.target")).ActiveEnterTimestampMonotonic, finished),
    };
  } finally {
    bus.close();
  }
}

const isFromFstab = ({ SourcePath }: Unit): boolean => SourcePath === "/etc/fstab";

/** The units whose start pulls this one in, up to the first boot target. */
async function listDependents(unit: Unit, read: (id: string) => Promise<Unit>): Promise<string[]> {
  const listDirect = (one: Unit): string[] =>
    [...one.WantedBy, ...one.RequiredBy, ...one.BoundBy].filter(
      (id) => !(one.UnitFileState === "enabled-runtime" && id.endsWith(".target")),
    );
  // The caller reads fstab itself: systemd knows only the version of its last reload.
  const found = new Set(listDirect(unit).filter((id) => !(isFromFstab(unit) && FSTAB_TARGET.test(id))));
  for (const id of found) {
    if ([...found].some((one) => BOOT_TARGET.test(one))) break;
    if (found.size > MAX_DEPENDENTS) throw new Error(`more than ${MAX_DEPENDENTS} units depend on it`);
    if (!id.endsWith(".device")) for (const next of listDirect(await read(id))) found.add(next);
  }
  return [...found];
}

/** A mount that systemd makes passes through the state `mounting`, so its two times differ. `finished` is 0 during the boot. */
function dateMount(unit: Unit, localReady: number, finished: number): BootUnit["appeared"] {
  const at = unit.ActiveEnterTimestampMonotonic;
  if (at !== unit.InactiveExitTimestampMonotonic) return "otherwise";
  if (at <= localReady) return "before-boot";
  return finished === 0 || at <= finished ? "during-boot" : "otherwise";
}
