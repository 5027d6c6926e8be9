/**
 * Builds images for hosts (base.sh, image.sh) and keeps them: only the first `up` downloads packages.
 */
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, readFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { REPOSITORY } from "./hosts.ts";
import { OWN_RELEASE, type Release, SUITES } from "./variant.ts";

const BASE_SCRIPT = fileURLToPath(new URL("base.sh", import.meta.url));
const IMAGE_SCRIPT = fileURLToPath(new URL("image.sh", import.meta.url));
/** Several clones can share the folder. */
const IMAGES = resolve(process.env.MUSTER_LAB_IMAGES || join(REPOSITORY, ".tools/lab"));
/** For downloading 150 MB on a slow line and a busy machine. */
const MAKE_WITHIN_SECONDS = 20 * 60;

/**
 * Arguments: folder, script, the script's further arguments. The folder appears only when it is complete. The script's mounts and processes
 * end with it, however it ends.
 */
const BUILD = `folder=$1 script=$2; shift 2
[ ! -d "$folder" ] || exit 0
rm -rf --one-file-system "$folder.partial"
timeout --foreground --signal=KILL ${MAKE_WITHIN_SECONDS} unshare --mount --uts --pid --mount-proc --fork --kill-child \
  "$script" "$folder.partial" "$@" >"$folder.log" 2>&1 || { tail -n 8 "$folder.log"; exit 1; }
mv "$folder.partial" "$folder"`;

export interface Image {
  readonly name: string;
  readonly packages: readonly string[];
  /** Packages of conda-forge, such as `etcd=3.6`; installed into /opt/conda before the script runs. */
  readonly conda?: readonly string[];
  /** Called with the image's root; adds what no package contains. Empty if nothing is missing. */
  readonly script: string;
  /** Files that the script reads. */
  readonly reads: readonly string[];
}

type Say = (line: string) => void;

/** The folder with the image. */
export async function ensureImage(image: Image, release: Release, say: Say): Promise<string> {
  const { name, packages, conda = [], script, reads } = image;
  const base = await ensureBase(release, say);
  // Built for exactly this state of the base's packages; with another one, libraries might not match.
  const files = [IMAGE_SCRIPT, ...(script ? [script] : []), ...reads, join(base, "var/lib/dpkg/status")];
  const folder = join(IMAGES, `${name}-${release}-${await hashInputs([base, ...packages, ...conda], files)}`);
  return await buildOnce(folder, [IMAGE_SCRIPT, base, script, conda.join(" "), ...packages], say);
}

async function ensureBase(release: Release, say: Say): Promise<string> {
  if (release === OWN_RELEASE) return "/";
  const folder = join(IMAGES, `debian-${release}-${await hashInputs([], [BASE_SCRIPT])}`);
  return await buildOnce(folder, [BASE_SCRIPT, SUITES[release]], say);
}

/** Under a lock: several clusters or clones may ask for the same folder at once. */
async function buildOnce(folder: string, command: readonly string[], say: Say): Promise<string> {
  if (existsSync(folder)) return folder;
  say(`building ${folder}, once`);
  await mkdir(IMAGES, { recursive: true });
  const lock = ["--wait", `${MAKE_WITHIN_SECONDS}`, `${folder}.lock`];
  const options = { stdin: "ignore", all: true, reject: false } as const;
  const { failed, all } = await execa("flock", [...lock, "sh", "-ec", BUILD, "sh", folder, ...command], options);
  if (failed) throw new Error(`The build failed; see ${folder}.log\n${all}`);
  return folder;
}

async function hashInputs(words: readonly string[], files: readonly string[]): Promise<string> {
  const hash = createHash("sha256").update(words.join(" "));
  for (const file of files) hash.update(await readFile(file));
  return hash.digest("hex").slice(0, 12);
}
