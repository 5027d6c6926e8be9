/**
 * The constant shell scripts of an intrusive probe. The deadline, the result and the state of the data are all handled within the probe's
 * own unit, so they hold while no agent runs. systemd would expand braces or a second dollar sign after a dollar sign.
 */
import { LIMITS } from "../../../shared/limits.ts";
import type { Argv } from "../../host/run-as.ts";

/**
 * Prints a digest of the folders given before `--`, or nothing if one cannot be listed. The kernel sets a file's change time at every write,
 * and no restore can set it back; another volume has another device or other inodes.
 */
const FINGERPRINT = String.raw`fingerprint() {
  all=
  while [ "$1" != -- ]; do
    folder=$1
    [ -d "$folder" ] || folder=$(dirname "$folder")
    all=$all$(find -L "$folder" -maxdepth 1 -printf '%D %i %s %T@ %C@ %p\n') || return
    shift
  done
  printf %s "$all" | sha256sum
}`;

/** `timeout` leads a process group, so both kills reach a server that the command has started. `tail` limits output without ending it. */
const JOB = `${FINGERPRINT}
job=$1 seconds=$2
shift 2
cat /proc/self/stat >"$job/stat" || exit
{
  (
    while [ "$1" != -- ]; do shift; done
    shift
    timeout -s KILL "$seconds" "$@" 2>&3 3>&- &
    wait $!
    echo $? >"$job/exit"
    kill -s KILL -- -$!
  ) | tail -c ${LIMITS.outputBytes + 1} >"$job/stdout" || rm -f "$job/exit"
} 3>&1 | tail -c ${LIMITS.outputBytes} >"$job/stderr"
fingerprint "$@" >"$job/data"
exit 0`;

/** Leaves the files stat, stdout, stderr, exit and data in `folder`. */
export function buildJobArgv(folder: string, withinMs: number, data: readonly string[], argv: Argv): Argv {
  return [
    "/bin/sh",
    "-c",
    JOB,
    "muster",
    folder,
    String(Math.max(1, Math.ceil(withinMs / 1000))),
    ...data,
    "--",
    ...argv,
  ];
}

export function buildFingerprintArgv(data: readonly string[]): Argv {
  return ["/bin/sh", "-c", `${FINGERPRINT}\nfingerprint "$@"`, "muster", ...data, "--"];
}
