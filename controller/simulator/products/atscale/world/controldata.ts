/**
 * pg_controldata DATADIR: the control file of the host's own copy of Postgres, whether Postgres runs or not.
 */
import { hasFault } from "./faults.ts";
import { endCall, hostOf, type Scene, say } from "./scene.ts";
import type { Call } from "./state.ts";
import { printControldata } from "./text/controldata.ts";

/** Location of the copy on each host that has one. */
const DATA_DIRECTORY = "/opt/atscale/data/postgres";

export function answerControldata(scene: Scene, call: Call): void {
  const { world } = scene;
  const directory = asked(call.argv);
  if (directory === undefined) {
    refuse(scene, call, `no data directory specified\nTry "pg_controldata --help" for more information.`, "error");
    return;
  }
  const isBlank = ["volume-unmounted", "volume-empty"].some((name) => hasFault(world, call.node, name));
  const here = !isBlank && directory.endsWith(DATA_DIRECTORY) && hostOf(world, call.node).postgres !== null;
  const fault = here ? (hasFault(world, call.node, "controldata-unreadable") ? DENIED : null) : MISSING;
  if (fault !== null) {
    refuse(scene, call, `could not open file "${directory}/global/pg_control" for reading: ${fault}`, "fatal");
    return;
  }
  say(scene, call.id, "out", printControldata(world, call.node));
  endCall(scene, call.id, 0);
}

/** The directory, from the first argument or after -D; without trailing slashes. */
function asked(argv: readonly string[]): string | undefined {
  const directory = argv[0] === "-D" || argv[0] === "--pgdata" ? argv[1] : argv[0];
  return directory?.replace(/\/+$/, "");
}

function refuse(scene: Scene, call: Call, why: string, level: "error" | "fatal"): void {
  say(scene, call.id, "err", `pg_controldata: ${level}: ${why}\n`);
  endCall(scene, call.id, 1);
}

const DENIED = "Permission denied";
const MISSING = "No such file or directory";
