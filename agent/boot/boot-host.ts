/** What a host will mount and create at its next boot. Each part is read only when a path needs it. */
import { existsSync, statSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { hostname } from "node:os";
import type { InspectedHost } from "../../shared/inspection/inspection.ts";
import { LIMITS } from "../../shared/limits.ts";
import { readSmallFile } from "../host/small-file.ts";
import type { BootUnit } from "../systemd/read-boot-unit.ts";
import type { UnitProperties } from "../systemd/read-units.ts";
import {
  type Mount,
  type MountEntry,
  parseFstab,
  parseMountInfo,
  parseTmpfiles,
  type TmpfilesEntry,
} from "./tables.ts";

export interface BootHost {
  readonly mounts: readonly Mount[];
  readonly fstab: readonly MountEntry[];
  readonly isContainer: boolean;
  readonly name: string;
  readTmpfiles(): Promise<TmpfilesEntry[]>;
  /** The units of the node. */
  readServices(): Promise<UnitProperties[]>;
  readUnit(name: string): Promise<BootUnit>;
  /** Empty if there is no such file. */
  readFile(path: string): Promise<string>;
  /** Follows links as far as they lead. */
  resolveLinks(paths: readonly string[]): Promise<string[]>;
  /** The lines that mount or create something, in the site's units, cron tables and scripts, and in the programs of the node's units. */
  listScriptLines(): Promise<ScriptLine[]>;
  /** The UUID or a label of a device. Null if it cannot be read. */
  readTag(device: string, tag: string): Promise<string | null>;
  /** What `findmnt --verify` prints of that line of /etc/fstab. */
  verifyMount(target: string): Promise<string>;
  /** The properties canmount and mountpoint. */
  readDataset(name: string): Promise<string[]>;
}

interface ScriptLine {
  readonly file: string;
  /** It may contain a secret, so it is never reported. */
  readonly text: string;
  /** A unit of the node runs it. */
  readonly isOwn: boolean;
}

/** A file hides those of the same name in the folders before it. /run/tmpfiles.d does not survive a reboot. */
const TMPFILES = ["/lib/tmpfiles.d", "/usr/lib/tmpfiles.d", "/usr/local/lib/tmpfiles.d", "/etc/tmpfiles.d"];
const SITE_SCRIPTS = [
  ...["/etc/systemd/system", "/etc/rc.local", "/etc/rc.d/rc.local", "/etc/crontab", "/etc/cron.d", "/var/spool/cron"],
  ...["/usr/local/bin", "/usr/local/sbin", "/var/lib/cloud/scripts/per-boot", "/var/lib/pacemaker/cib/cib.xml"],
];
const SCRIPT_LINE = String.raw`^[^#]*\b(mkdir|install|mount|RuntimeDirectory|ListenStream|name="directory)\b`;

/** `agent` runs programs with the agent's rights. */
export async function readBootHost(
  agent: Pick<InspectedHost, "run">,
  proc: string,
  readServices: BootHost["readServices"],
): Promise<BootHost> {
  // The agent's unit has a mount namespace of its own.
  const [mounts, fstab] = await Promise.all([readFile(`${proc}/1/mountinfo`), readFile("/etc/fstab")]);
  const services = readOnce(readServices);
  const run = async (argv: readonly string[]): Promise<string> => {
    const { exit, stdout, stderr } = await agent.run(argv);
    if (exit !== 0) throw new Error(stderr.trim() || `${argv[0]} exited with ${exit}`);
    return stdout;
  };
  return {
    mounts: parseMountInfo(mounts),
    fstab: parseFstab(fstab),
    isContainer: existsSync("/run/systemd/container"),
    name: hostname(),
    readFile,
    readTmpfiles: readOnce(readTmpfiles),
    readServices: services,
    readUnit: async (name) => (await import("../systemd/read-boot-unit.ts")).readBootUnit(name, await services()),
    resolveLinks: async (paths) =>
      paths.length === 0 ? [] : (await run(["realpath", "-mz", "--", ...paths])).split("\0"),
    listScriptLines: readOnce(async () => listScriptLines(agent, await services())),
    readTag: (device, tag) =>
      run(["blkid", "-c", "/dev/null", "-o", "value", "-s", tag, device]).then(
        (text) => text.trim() || null,
        () => null,
      ),
    verifyMount: async (target) => {
      const { stdout, stderr } = await agent.run(["env", "LC_ALL=C", "findmnt", "--verify", "--mountpoint", target]);
      if (stdout === "" && !stderr.includes("parse error")) throw new Error(`findmnt --verify: ${stderr.trim()}`);
      return stdout;
    },
    readDataset: async (name) =>
      (await run(["zfs", "get", "-H", "-o", "value", "canmount,mountpoint", name])).split("\n"),
  };
}

function readOnce<Value>(read: () => Promise<Value>): () => Promise<Value> {
  let value: Promise<Value> | undefined;
  return () => {
    value ??= read();
    return value;
  };
}

async function readFile(path: string): Promise<string> {
  try {
    return (await readSmallFile(path, LIMITS.outputBytes)).toString();
  } catch (cause) {
    // A link to /dev/null masks a file.
    if (!existsSync(path) || statSync(path).isCharacterDevice()) return "";
    throw new Error(`${path} cannot be read: ${(cause as Error).message}`, { cause });
  }
}

async function readTmpfiles(): Promise<TmpfilesEntry[]> {
  const files = new Map<string, string>();
  for (const folder of TMPFILES.filter(existsSync))
    for (const name of await readdir(folder)) if (name.endsWith(".conf")) files.set(name, `${folder}/${name}`);
  return (await Promise.all([...files.values()].map(readFile))).flatMap(parseTmpfiles);
}

async function listScriptLines(
  agent: Pick<InspectedHost, "run">,
  services: readonly UnitProperties[],
): Promise<ScriptLine[]> {
  const commands = services.flatMap(({ Id, ExecStartPre, ExecStart }) =>
    [...ExecStartPre, ...ExecStart].map(([program, argv]) => ({ file: Id, program, argv })),
  );
  const programs = commands
    .map(({ program, argv }) => (/\/(ba|da)?sh$/.test(program) ? (argv[1] ?? "") : program))
    .filter((program) => program.startsWith("/"));
  const { stdout } = await agent.run(["grep", "-RIsHZE", "-D", "skip", SCRIPT_LINE, ...SITE_SCRIPTS, ...programs]);
  const found = stdout.split("\n").map((line) => line.split("\0"));
  return [
    ...commands.map(({ file, argv }) => ({ file, text: argv.join(" "), isOwn: true })),
    ...found.map(([file = "", text = ""]) => ({ file, text, isOwn: programs.includes(file) })),
  ];
}

/** The words of a command or a setting, with paths as the mount table spells them. */
export const listWords = (text: string): string[] =>
  text.split(/[\s"';=&|()]+/).map((word) => word.replace(/^\/var\/run\//, "/run/").replace(/(?<=.)\/$/, ""));
