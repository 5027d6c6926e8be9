/** Finds where paths lead, in one process of the server's user. */
import { basename, dirname, join } from "node:path";
import type { InspectedHost } from "../../shared/inspection/inspection.ts";

interface SurveyedPath {
  /** Without links. */
  readonly real: string;
  /** Where the path's last part lies. It differs from `real` for a link. */
  readonly place: string;
  readonly isFolder: boolean;
  readonly isWritable: boolean;
}

export interface Survey {
  /** The paths, and every folder above them. */
  readonly paths: ReadonlyMap<string, SurveyedPath>;
  readonly hasData: boolean;
}

/** Prints whether the data folder has an entry, then the flags of each path, then where each leads. `/.` triggers an automount. */
const SCRIPT = String.raw`export LC_ALL=C
[ -z "$1" ] || find "$1/." -mindepth 1 -maxdepth 1 ! -name lost+found ! -name '.*' -printf yes -quit 2>&1
shift; printf '\0'
for path; do [ -d "$path/." ] && printf d; [ -w "$path" ] && printf w; printf '\0'; done
exec realpath -mz -- "$@"`;

/** From `/` down to the path itself. */
export const listPrefixes = (path: string): string[] =>
  path === "/" ? [path] : [...listPrefixes(dirname(path)), path];

/** The paths are absolute and normalized. `data` may be empty. */
export async function surveyPaths(
  server: Pick<InspectedHost, "run">,
  paths: readonly string[],
  data: string,
): Promise<Survey> {
  const all = [...new Set(paths.flatMap(listPrefixes))];
  const { exit, stdout, stderr } = await server.run(["/bin/sh", "-c", SCRIPT, "survey", data, ...all]);
  if (exit !== 0) throw new Error(stderr.trim());
  const [found = "", ...answers] = stdout.split("\0");
  if (!/^(yes)?$|No such file or directory\n$/.test(found)) throw new Error(found.trim());
  const surveyed = new Map<string, SurveyedPath>();
  for (const [i, path] of all.entries()) {
    const flags = answers[i] ?? "";
    surveyed.set(path, {
      real: answers[all.length + i] ?? path,
      place: join(surveyed.get(dirname(path))?.real ?? "/", basename(path)),
      isFolder: flags.includes("d"),
      isWritable: flags.includes("w"),
    });
  }
  return { paths: surveyed, hasData: found === "yes" };
}
