/**
 * Handles an arriving command.
 */
import type { Request } from "../../../model.ts";
import { openCall } from "../../../world/scene.ts";
import { hasFault, isDead } from "./faults.ts";
import { parsePyocient } from "./pyocient-arguments.ts";
import { isAlive, type Scene, schedule, unitOf } from "./scene.ts";
import { parseStatement } from "./sql.ts";
import type { Call, World } from "./state.ts";
import { beginStatements } from "./statements.ts";
import { beginSystemctl } from "./systemctl.ts";
import { systemctlInWords } from "./systemctl-arguments.ts";
import { SHOW_MS } from "./timings.ts";

/** Name of rolehostd in ps. */
const PROCESS = "rolehostd";

export function beginCall(scene: Scene, request: Request): void {
  const { world } = scene;
  const command = inWords(world, request);
  const n = world.callCount + 1;
  const call: Call = openCall(scene, { ...request, command, n, changes: command !== request.command });
  if (isDead(world, call.node)) return; // never replies
  if (request.command === "systemctl") beginSystemctl(scene, call);
  else if (request.command === "pyocient") beginStatements(scene, call);
  else if (request.command === "ps") beginPs(scene, call);
  else schedule(scene, 0, { kind: "end", call: call.id, exit: 127, out: "", err: "no such command\n" });
}

/** The logged name: commands in words, probes by their program. */
function inWords(world: World, { command, argv }: Request): string {
  if (command === "systemctl") return systemctlInWords(world, argv);
  const asked = command === "pyocient" ? parsePyocient(argv) : null;
  for (const text of asked?.kind === "sql" ? asked.statements : []) {
    const statement = parseStatement(text);
    if (statement.kind === "end-query" && !statement.quoted) return `${statement.how}-unquoted ${statement.id}`;
    if (statement.kind === "end-query") return `${statement.how === "kill" ? "kill-query" : "cancel"} ${statement.id}`;
    if (statement.kind === "pipeline") return `${statement.how}-pipeline ${statement.name}`;
  }
  return command;
}

/**
 * `ps -o etimes= -C NAME`: the age in seconds of each process with that name, one per line; prints nothing and exits
 * with 1 if there is none.
 */
function beginPs(scene: Scene, call: Call): void {
  const { world } = scene;
  const named = call.argv[call.argv.indexOf("-C") + 1];
  const unit = unitOf(world, call.node, "rolehostd");
  const runs = named === PROCESS && isAlive(world, call.node) && unit?.startedMs != null;
  const seconds = runs ? Math.floor((world.nowMs - (unit.startedMs ?? 0)) / 1_000) : 0;
  const isStray = named === PROCESS && hasFault(world, call.node, "outside-unit");
  const told = runs || isStray ? { exit: 0, out: `${String(seconds).padStart(7)}\n` } : { exit: 1, out: "" };
  schedule(scene, SHOW_MS, { kind: "end", call: call.id, ...told, err: "" });
}
