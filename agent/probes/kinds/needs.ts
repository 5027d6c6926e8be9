/** Whether a host has what a start needs: the unit and its programs, files that the server's user can read, and room to write. */

import { existsSync, globSync } from "node:fs";
import { basename } from "node:path";
import type { ProbeOf } from "../../../shared/definition/schema/probe-schema.ts";
import { CANNOT_TELL, type Outcome, toOutcome } from "../../../shared/parsers/outcome.ts";
import type { needsResult } from "../../../shared/results/kind-results.ts";
import type { Result } from "../../../shared/results/result.ts";
import { BOOT_CHECKS } from "../../../shared/state/boot-needs.ts";
import type { Yield } from "../../../shared/state/observation.ts";
import { describeError } from "../../../shared/text.ts";
import { examineBoot, listCreatedByStart } from "../../boot/examine-boot.ts";
import { type NextStart, readNextStart, withoutSuffix } from "../../systemd/next-start.ts";
import { type ProbeAnswer, seen, unknown } from "../probe-answer.ts";
import type { ProbeDependencies } from "../probe-dependencies.ts";
import { readWith } from "./command.ts";
import { answerOnHost } from "./inspect.ts";

/** With less a disk counts as full. Low, because a server that fits into the rest must not be refused. */
const LEAST_MIB = 16;
const LEAST_INODES = 16;

/**
 * Its arguments are pairs of a function and its subject. A fault wins over what could not be checked.
 * The agent's unit sees /usr, /etc and /boot read-only, so there only the file system's own state counts.
 */
const SCRIPT = String.raw`export LC_ALL=C; faults= doubts= uid=
fault() { faults="$faults$*
"; }
doubt() { doubts="$doubts$*
"; }
runs() { [ -f "$1" ] && [ -x "$1" ] || fault "program missing or not executable: $1"; }
reads() { [ -r "$1" ] || { fault "missing, or not readable by $(id -un): $1"; false; }; }
writes() {
  at=$1; [ -e "$at" ] || at=$(dirname -- "$at")
  [ -e "$at" ] || { fault "missing, or out of reach for $(id -un): $1"; return; }
  case "$(realpath -- "$at")/" in
    /usr/* | /etc/* | /boot/*) findmnt -n -o FS-OPTIONS -T "$at" | tail -n 1 | grep -qw ^ro && fault "read-only file system: $1" ;;
    *) [ -w "$at" ] || { fault "missing, read-only or not writable by $(id -un): $1"; return; } ;;
  esac
  [ -d "$at" ] || [ -f "$at" ] || return
  room=$(stat -f -c '%a %f %S %b %d %c' -- "$at" 2>&1) || { doubt "$room"; return; }
  set -- "$1" $room
  [ -n "$uid" ] || uid=$(id -u)
  if [ "$uid" = 0 ]; then free=$(($3 * $4 / 1048576)); else free=$(($2 * $4 / 1048576)); fi
  [ "$5" = 0 ] || [ "$free" -ge ${LEAST_MIB} ] || fault "only $free MB free for $1"
  [ "$7" = 0 ] || [ "$6" -ge ${LEAST_INODES} ] || fault "only $6 inodes free for $1"
}
certificates() {
  reads "$1" || return
  command -v openssl >/dev/null || { doubt "no openssl to read the expiry of $1"; return; }
  end=$(openssl x509 -noout -enddate -checkend 0 -in "$1" 2>/dev/null) && return
  end=$(printf '%s\n' "$end" | sed -n 's/^notAfter=//p')
  if [ -n "$end" ]; then fault "certificate expired on $end: $1"; else doubt "openssl finds no certificate in $1"; fi
}
while [ $# -gt 0 ]; do "$1" "$2"; shift 2; done
[ -z "$faults" ] || { printf %s "$faults"; exit 1; }
[ -z "$doubts" ] || { printf %s "$doubts"; exit ${CANNOT_TELL}; }`;

/** Paths may come from files that the server's user controls: they are only arguments, and are examined as that user. */
export async function needsProbe(
  { needs, within }: ProbeOf<"needs">,
  expand: (template: string) => string,
  { key, units }: { readonly key: string; readonly units: readonly string[] },
  dependencies: ProbeDependencies,
  signal: AbortSignal,
): Promise<ProbeAnswer> {
  const examine: Examine = async (pairs, user) => {
    if (pairs.length === 0) return [];
    const answer = await answerOnHost({ key, user, withinMs: within }, dependencies, signal, async (host) => ({
      yields: readWith("outcome", await host.run(["/bin/sh", "-c", SCRIPT, "needs", ...pairs])),
    }));
    return [answer.yields];
  };
  // The hosts of a rehearsal have neither units nor disks of their own.
  if (dependencies.rehearsal) return { yields: seen({ ...toOutcome([]), boot: [] }) };
  const folder = expand(needs.in ?? "");
  const user = needs.user && expand(needs.user);
  const list = (templates: readonly string[] = []): string[] =>
    [...new Set(templates.flatMap((template) => expand(template).split("\n")))]
      .filter((path) => path !== "")
      .map((path) => (path.startsWith("/") ? path : `${folder}/${path}`));
  const created = await listCreatedByStart(list([...needs.reads, ...needs.writes]), units, dependencies);
  const ofPaths = (["runs", "reads", "writes", "certificates"] as const).flatMap((need) =>
    list(needs[need]).flatMap((path) => (created.includes(path) ? [] : [need, path])),
  );
  const start =
    needs.unit === undefined
      ? null
      : await readNextStart(expand(needs.unit), dependencies, signal).catch(describeError);
  const paths = {
    reads: [...list([...needs.runs, ...needs.reads, ...needs.certificates]), ...listUnitPaths(start)],
    writes: list(needs.writes),
    creates: list(needs.creates),
    data: list([needs.data ?? ""]),
  };
  const [ofBoot, ...examined] = await Promise.all([
    examineBoot(
      paths,
      { key, units, user, withinMs: within, checksHost: start !== null || needs.data !== undefined },
      dependencies,
      signal,
    ).catch(describeError),
    start === null ? [] : examineUnit(expand(needs.unit ?? ""), start, examine),
    examine(ofPaths, user),
  ]);
  const results = [...examined.flat(), ...(typeof ofBoot === "string" && needs.data ? [unknown(ofBoot)] : [])];
  const faults = results.flatMap((one) =>
    one.result === "seen" && !(one.value as Outcome).ok ? [one.value as Outcome] : [],
  );
  const doubt = results.find(({ result }) => result !== "seen");
  if (faults.length === 0 && doubt) return { yields: doubt };
  const boot =
    typeof ofBoot === "string" ? { boot: BOOT_CHECKS.map((check) => ({ check, known: false, says: ofBoot })) } : ofBoot;
  return { yields: seen({ ...toOutcome(faults.flatMap(({ lines }) => lines)), ...boot } satisfies NeedsValue) };
}

type NeedsValue = Result<typeof needsResult>;
type Examine = (pairs: readonly string[], user?: string) => Promise<Yield[]>;

const listPrograms = ({ unit }: NextStart): string[] =>
  [...unit.ExecStartPre, ...unit.ExecStart].flatMap(([program, , mayFail]) =>
    mayFail || !program.startsWith("/") ? [] : [program],
  );

/** What the unit does not start without. A unit with a root of its own names no paths of the host. */
function listUnitPaths(start: NextStart | string | null): string[] {
  if (start === null || typeof start === "string" || start.unit.RootDirectory + start.unit.RootImage !== "") return [];
  const { EnvironmentFiles, WorkingDirectory } = start.unit;
  const files = EnvironmentFiles.flatMap(([file, mayLack]) => (mayLack ? [] : file));
  return [...listPrograms(start), ...files, WorkingDirectory].filter((path) => path.startsWith("/"));
}

/** `start`: a text says why the unit could not be read. */
async function examineUnit(name: string, start: NextStart | string, examine: Examine): Promise<Yield[]> {
  if (typeof start === "string") return [unknown(start)];
  const { unit, faults, doubts } = start;
  if (faults.length > 0) return [seen(toOutcome(faults))];
  if (unit.FragmentPath !== "" && !existsSync(unit.FragmentPath))
    return [seen(toOutcome([`the file of the unit ${name} is gone: ${unit.FragmentPath}`]))];
  if (unit.RootDirectory + unit.RootImage !== "") return doubts.map((doubt) => unknown(doubt));
  const results = await examine([...new Set(listPrograms(start))].flatMap((program) => ["runs", program]));
  if (!unit.NeedDaemonReload && !hasUnreadDropIn(unit)) return results;
  // systemd reads the new files at a reboot, and those of a disabled unit as soon as it has stopped.
  const stale = `systemd reports that the unit ${withoutSuffix(unit.Id)} has changed on disk, and the checks read the loaded version`;
  return [...results, unknown(`${stale}: run systemctl daemon-reload`)];
}

/** NeedDaemonReload may miss the first drop-in of a unit. */
const hasUnreadDropIn = ({ Id, DropInPaths }: NextStart["unit"]): boolean =>
  globSync("*.conf", { cwd: `/etc/systemd/system/${Id}.d` }).some(
    (file) => !DropInPaths.some((path) => basename(path) === file),
  );
