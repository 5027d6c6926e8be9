/**
 * Tells whether the files that a validator reads have changed. They are examined as the server's user, so the kernel applies the links,
 * the modes of the folders above, access control lists, groups and mount options. Each function rejects if it cannot tell.
 */
import { dirname } from "node:path";
import type { InspectedHost, Validator, ValidatorInputs } from "../../shared/inspection/inspection.ts";
import { LIMITS } from "../../shared/limits.ts";
import { COMMAND_PATH } from "./may-execute.ts";

/** Absolute, but not normalized: only the kernel knows where `..` leads after a link. */
export type InputPaths = Required<Omit<ValidatorInputs, "programs">> & { readonly folder: string };

type Host = Pick<InspectedHost, "run">;

const TOOL_VARIABLES = { PATH: COMMAND_PATH, LC_ALL: "C" };
/** Any program may depend on these. The lists of packages change with each installation. */
const OF_SYSTEM = [
  ...["/etc/ld.so.cache", "/etc/ld.so.preload", "/etc/passwd", "/etc/group"],
  ...["/var/lib/dpkg/status", "/var/lib/rpm/Packages", "/var/lib/rpm/rpmdb.sqlite"],
];

/** It fails for a script, which may read anything. LD_DEBUG also names the places where a library was sought in vain. */
const LIST_LIBRARIES = String.raw`for program; do
  [ "$(head -c 4 -- "$program")" = "$(printf '\177ELF')" ] || exit 1
  listed=$(LD_DEBUG=libs ldd "$program" 2>&1) || case $listed in *"not a dynamic executable"*) ;; *) exit 1 ;; esac
  printf '%s\n' "$listed"
done`;

const locate = (folder: string, path: string): string => (path.startsWith("/") ? path : `${folder}/${path}`);

/** Adds the programs with their libraries, and what every program reads. */
export async function completeInputs(
  host: Host,
  { environment, folder }: Validator<unknown>["command"],
  { programs, settings = [], installed = [], present = [] }: ValidatorInputs,
): Promise<InputPaths> {
  if (programs.some((program) => !program.includes("/"))) throw new Error("a program is sought in PATH");
  const options = { folder, environment: { ...environment, ...TOOL_VARIABLES } };
  const { exit, stdout } = await host.run(["/bin/sh", "-c", LIST_LIBRARIES, "sh", ...programs], options);
  if (exit !== 0) throw new Error("the libraries of a program are not known");
  const libraries = stdout.match(/(?<=trying file=).+|(?<=^\t)\/\S+/gm) ?? [];
  const list = (paths: readonly string[]): string[] => [...new Set(paths.map((path) => locate(folder, path)))];
  return {
    settings: list(settings),
    installed: list([...programs, ...libraries, ...installed, ...OF_SYSTEM]),
    present: list(present),
    folder,
  };
}

/** A missing path is left out of the output. */
async function runTool(host: Host, argv: readonly string[]): Promise<string> {
  const { exit, stdout, stderr } = await host.run(argv, { environment: TOOL_VARIABLES, folder: "/" });
  const error = stderr.split("\n").find((line) => !/^$|: (No such file or directory|Not a directory)$/.test(line));
  if (error || (exit !== 0 && stderr === "")) throw new Error(error ?? `${argv[0]} exited with ${exit}`);
  return stdout;
}

const runFind = async (host: Host, links: "-L" | "-P", paths: readonly string[], prints: string): Promise<string> =>
  paths.length === 0 ? "" : await runTool(host, ["find", links, ...paths, "-maxdepth", "0", ...prints.split(" ")]);

const ACCESS = String.raw`-printf \0%p/%y/%m/%U/%G/ , -readable -printf r , -writable -printf w , -executable -printf x`;
/** Unlike the time of modification, the time of change cannot be set. A folder's changes with its entries. */
const IDENTITY = "-printf /%D/%i/%s/%C@";
const CONTENT = `-type f -size -${LIMITS.outputBytes}c -exec sha256sum {} + -o ${IDENTITY}`;

/** The text differs once an input does. It is taken in the validator's folder, which the user must still be able to enter. */
export async function describeInputs(
  { run }: Host,
  { settings, installed, present, folder }: InputPaths,
): Promise<string> {
  const host: Host = { run: (argv, options) => run(argv, { ...options, folder }) };
  return [
    await runFind(host, "-L", settings, `${ACCESS} , ${CONTENT}`),
    await runFind(host, "-L", installed, `${ACCESS} , ${IDENTITY}`),
    await runFind(host, "-L", present, ACCESS),
  ].join("\n");
}

/** As `stat -f` names them. A file server has its own clock, and its clients cache the times of files. */
const LOCAL_TYPES = /^(ext2\/ext3|xfs|btrfs|zfs|f2fs|tmpfs|ramfs|overlayfs|squashfs|erofs|)$/;
/** The time of a file lags by up to a tick of the kernel, or by a second and a tick where it has no fraction. */
const TICK_MS = 50;
const WHOLE_SECONDS_MS = 2_000;

/**
 * Whether no input was written, created or removed, and no folder or link on the way to one was replaced. `mountPoints`: where something
 * was mounted or unmounted since then. Containers and logins do that all the time, far from any input.
 */
export async function isUnchangedSince(
  host: Host,
  paths: InputPaths,
  sinceMs: number,
  mountPoints: readonly string[],
): Promise<boolean> {
  const isRecent = (changedMs: number): boolean =>
    !(changedMs + (changedMs % 1000 === 0 ? WHOLE_SECONDS_MS : TICK_MS) < sinceMs);
  const read = [...paths.settings, ...paths.installed];
  const steps = await walkPaths(host, [...read, ...paths.present]);
  if (mountPoints.length > 0 && (await isAnyOnTheWay(host, mountPoints, [...steps.keys()], read))) return false;
  const types = await runTool(host, ["stat", "-f", "-c", "%T", ...read]);
  if (!types.split("\n").every((type) => LOCAL_TYPES.test(type))) return false;
  const targets = await readEntries(host, "-L", [
    ...new Set([...read, ...paths.present, ...[...steps.keys()].map(dirname)]),
  ]);
  const hasChanged = (path: string): boolean => isRecent(targets.get(path)?.changedMs ?? 0);
  // Replacing an entry changes both it and its folder. One of the two may also change for the sake of another entry.
  const isReplaced = ([path, entry]: [string, Entry | undefined]): boolean =>
    hasChanged(dirname(path)) && (!entry || isRecent(entry.changedMs));
  // A folder that only has to be present may gain entries meanwhile.
  const files = paths.present.filter((path) => !targets.get(path)?.isFolder);
  return ![...read, ...files].some(hasChanged) && !steps.entries().some(isReplaced);
}

/** Whether one of the mount points is at or above a step, or within an input. The table of mounts knows no links. */
async function isAnyOnTheWay(
  host: Host,
  mountPoints: readonly string[],
  steps: readonly string[],
  inputs: readonly string[],
): Promise<boolean> {
  const real = (await runTool(host, ["realpath", "-mz", "--", ...inputs, ...steps])).split("\0").slice(0, -1);
  if (real.length !== inputs.length + steps.length) throw new Error("not every path was resolved");
  const isWithin = (path: string, folder: string): boolean => folder === "/" || `${path}/`.startsWith(`${folder}/`);
  return mountPoints.some((point) =>
    real.some((path, i) => isWithin(path, point) || (i < inputs.length && isWithin(point, path))),
  );
}

interface Entry {
  readonly changedMs: number;
  /** Empty unless it is a link. */
  readonly target: string;
  readonly isFolder: boolean;
}

async function readEntries(host: Host, links: "-L" | "-P", paths: readonly string[]): Promise<Map<string, Entry>> {
  const fields = (await runFind(host, links, paths, String.raw`-printf %p\0%C@\0%l\0%y\0`)).split("\0");
  const entries = new Map<string, Entry>();
  for (let i = 0; i + 4 < fields.length; i += 4) {
    const [path = "", changed, target = "", type] = fields.slice(i, i + 4);
    entries.set(path, { changedMs: Number(changed) * 1000, target, isFolder: type === "d" });
  }
  return entries;
}

/** Every name that the kernel looks up on the way to these paths. A missing one has no entry. */
async function walkPaths(host: Host, paths: readonly string[]): Promise<Map<string, Entry | undefined>> {
  const steps = new Map<string, Entry | undefined>();
  for (let open = paths; open.length > 0; ) {
    const names = new Set<string>();
    // With a slash at its end, the name of a link would stand for its target.
    for (let path of open.map((one) => `/${one.split("/").filter(Boolean).join("/")}`))
      for (; path !== "/" && !steps.has(path) && !names.has(path); path = dirname(path)) names.add(path);
    if (steps.size + names.size > LIMITS.passPaths) throw new Error("the validator has too many inputs");
    const entries = await readEntries(host, "-P", [...names]);
    for (const name of names) steps.set(name, entries.get(name));
    open = [...entries].flatMap(([name, { target }]) => (target ? locate(dirname(name), target) : []));
  }
  return steps;
}
