/** Evaluates whether the next boot mounts a volume as it is mounted now. It reads the host only through `BootHost`. */
import { relative, resolve } from "node:path";
import type { BootFinding } from "../../shared/state/boot-needs.ts";
import type { BootUnit } from "../systemd/read-boot-unit.ts";
import { type BootHost, listWords } from "./boot-host.ts";
import { escapePath, findMount, isInMemory, isWithin, type Mount, type MountEntry, parseMountUnit } from "./tables.ts";

const fault = (says: string): BootFinding[] => [{ check: "mounted-at-boot", known: true, says }];
const doubt = (says: string): BootFinding[] => [{ check: "mounted-at-boot", known: false, says }];

/** Every boot provides these. Without a mount, /tmp is a folder on the root volume. */
const OF_SYSTEM = ["/", "/usr", "/run", "/run/lock", "/dev", "/dev/shm", "/tmp"];
/** A daemon or a cluster manager usually mounts these. */
const MANAGED_TYPE = /^(autofs|gpfs|gfs2|ocfs2|acfs|vxfs|fuse\..*)$/;

/** `visited`: the bind mounts whose source this volume contains. */
export async function evaluateMount(
  host: BootHost,
  mount: Mount,
  visited: readonly Mount[] = [],
): Promise<BootFinding[]> {
  const { target } = mount;
  if (OF_SYSTEM.includes(target) || visited.includes(mount)) return [];
  const compare = (entry: MountEntry, file: string) => compareSource(host, mount, entry, file, [...visited, mount]);
  const entry = await findEntry(host, target);
  const name = escapePath(target);
  const unit = await host.readUnit(`${name}.mount`);
  if (unit.isMasked) return fault(`the unit ${name}.mount, which would mount ${target}, is masked`);
  const wantedBy = entry?.options.find((option) => /^x-systemd\.(wanted|required)-by=/.test(option));
  if (wantedBy && !unit.isStarted) return doubt(`/etc/fstab mounts ${target} only for another unit: ${wantedBy}`);
  if (entry && mountsAtBoot(entry)) return compare(entry, "/etc/fstab");
  const [file] = unit.files;
  const isStarted = unit.isStarted || (await hasAutomount(host, name));
  if (entry && isStarted) return compare(entry, "/etc/fstab");
  if (file && isStarted)
    return compare(parseMountUnit((await Promise.all(unit.files.map(host.readFile))).join("\n")), file);
  const other = await findOtherMounter(host, mount, unit);
  if (other) return other;
  const why = file ? `${file} is not enabled` : "it is not in /etc/fstab, and has no mount unit";
  return fault(`nothing mounts ${target} at boot: ${entry ? "its line in /etc/fstab says noauto" : why}`);
}

/** The boot may also mount a volume over a path that lies on another one now. */
export function findCoveringMounts({ fstab, mounts }: BootHost, path: string): BootFinding[] {
  const now = findMount(mounts, path).target;
  return fstab
    .filter((entry) => mountsAtBoot(entry) && isWithin(path, entry.target) && !isWithin(now, entry.target))
    .filter(({ target }) => !OF_SYSTEM.includes(target))
    .flatMap(({ target, options }) =>
      // With nofail the line may be left over from a volume that is gone.
      (options.includes("nofail") ? doubt : fault)(
        `/etc/fstab has a volume for ${target} that is not mounted now, and that would hide the files there`,
      ),
    );
}

/** Whether a unit of the node requires a volume that is not mounted yet. `folders`: a path, after the folders above it. */
export async function isMountedByStart(host: BootHost, folders: readonly string[]): Promise<boolean> {
  const now = findMount(host.mounts, folders.at(-1) ?? "/").target;
  for (const folder of folders.filter((one) => !isWithin(now, one)))
    if ((await host.readUnit(`${escapePath(folder)}.mount`)).isRequiredByNode) return true;
  return false;
}

export const mountsAtBoot = ({ options }: MountEntry): boolean =>
  options.findLast((option) => option === "auto" || option === "noauto") !== "noauto" ||
  options.some((option) => /^(x-|comment=)systemd\.automount$/.test(option));

async function hasAutomount(host: BootHost, name: string): Promise<boolean> {
  const { files, isStarted } = await host.readUnit(`${name}.automount`);
  return files.length > 0 && isStarted;
}

/** A line may name its mount point through a link. Other mount points are not touched, since one of them may hang. */
async function findEntry({ fstab, mounts, resolveLinks }: BootHost, target: string): Promise<MountEntry | undefined> {
  const literal = fstab.find((entry) => entry.target === target);
  if (literal) return literal;
  const others = fstab.filter((entry) => !mounts.some((mount) => mount.target === entry.target));
  return others[(await resolveLinks(others.map((entry) => entry.target))).indexOf(target)];
}

/** Null if there is no sign of anything that mounts it. */
async function findOtherMounter(host: BootHost, mount: Mount, { appeared }: BootUnit): Promise<BootFinding[] | null> {
  const { target, type, source } = mount;
  if (host.isContainer && appeared === "before-boot") return [];
  if (type === "zfs") {
    const [canMount, mountPoint] = await host.readDataset(source);
    if (canMount === "on" && mountPoint === target)
      return (await host.readUnit("zfs-mount.service")).isStarted
        ? []
        : doubt(`${target} is a ZFS dataset, and zfs-mount.service does not start at boot`);
  }
  const unlisted = `neither /etc/fstab nor a mount unit mounts ${target} at boot`;
  if (appeared !== "otherwise") return doubt(`${unlisted}, but something mounted it during the last one`);
  const isAutomatic = host.mounts.some(
    (above) => above !== mount && isWithin(target, above.target) && /^(autofs|nfs4?)$/.test(above.type),
  );
  if (isAutomatic || MANAGED_TYPE.test(type) || source.startsWith("/dev/drbd"))
    return doubt(`${unlisted}, but an automounter or a cluster manager may`);
  const line = (await host.listScriptLines()).find(({ text, isOwn }) =>
    isOwn ? /(^|[\s/;])mount\s/.test(text) : /\b(mount|directory)\b/.test(text) && listWords(text).includes(target),
  );
  return line ? doubt(`${unlisted}, but ${line.file} may`) : null;
}

async function compareSource(
  host: BootHost,
  mount: Mount,
  entry: MountEntry,
  file: string,
  visited: readonly Mount[],
): Promise<BootFinding[]> {
  if (mount.type === "autofs" || (isInMemory(mount) && isInMemory(entry))) return [];
  const mounted = mount.root === "/" ? mount.source : `${mount.source}[${mount.root}]`;
  const differs = `${file} names ${entry.source} for ${mount.target}, but ${mounted} is mounted there`;
  if ([entry.type, ...entry.options].some((option) => option === "bind" || option === "rbind")) {
    const [source = ""] = await host.resolveLinks([entry.source]);
    const containingMount = findMount(
      host.mounts.filter((one) => one !== mount),
      source,
    );
    const isSame =
      containingMount.device === mount.device &&
      resolve(containingMount.root, relative(containingMount.target, source)) === mount.root;
    return isSame ? evaluateMount(host, containingMount, visited) : fault(differs);
  }
  const subvolume = entry.options.findLast((option) => option.startsWith("subvol="))?.slice("subvol=".length);
  if (subvolume !== undefined && resolve("/", subvolume) !== mount.root)
    return fault(`${file} names the subvolume ${subvolume} for ${mount.target}, but ${mount.root} is mounted there`);
  if (entry.options.findLast((option) => option === "ro" || option === "rw") === "ro" && mount.options.includes("rw"))
    return fault(`${file} mounts ${mount.target} read-only, and it is writable now`);
  if (resolve("/", entry.source) === resolve("/", mount.source))
    return entry.source.startsWith("/dev/nvme")
      ? doubt(`${file} names ${entry.source}, which may be another disk after a boot: use its UUID`)
      : [];
  const isSame = await isSameDevice(host, mount, entry);
  if (isSame === null) return doubt(`${differs}, which may be the same volume`);
  return isSame ? [] : fault(differs);
}

/** Null if their names do not tell. */
async function isSameDevice(host: BootHost, mount: Mount, { source }: MountEntry): Promise<boolean | null> {
  if (!mount.source.startsWith("/dev/") || mount.source === "/dev/root") return null;
  const [, tag, value] =
    /^(UUID|LABEL|PARTUUID|PARTLABEL)=(.*)$/.exec(source) ??
    /^\/dev\/disk\/by-(uuid|partuuid)\/(.*)$/.exec(source) ??
    [];
  if (tag) {
    const actual = await host.readTag(mount.source, tag.toUpperCase());
    return actual === null ? null : actual === value;
  }
  if (!source.startsWith("/dev/")) return null;
  const [named, actual] = await host.resolveLinks([source, mount.source]);
  // Any device of a btrfs file system mounts all of it.
  return named === actual || (mount.type === "btrfs" ? null : false);
}
