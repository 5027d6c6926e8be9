/**
 * Handles an arriving vendor command or query.
 */
import type { Request } from "../../../model.ts";
import { openCall } from "../../../world/scene.ts";
import { parseTool, type ToolCall } from "./argv.ts";
import { isDead } from "./faults.ts";
import { endCall, type Scene, say, schedule } from "./scene.ts";
import { beginSql } from "./sql/calls.ts";
import { sqlCommand } from "./sql/statement.ts";
import type { Call, Setup, World } from "./state.ts";
import { REFUSAL_MS } from "./timings.ts";
import { answerLook, beginTool, targetsOf, toolCommand } from "./tool.ts";

/** Program name for SQL that came through a node's port; its argument is the statement. */
export const SQL_PORT = "sql-port";

export function beginCall(scene: Scene, request: Request): void {
  const { world } = scene;
  const base = { ...request, program: request.command, n: world.callCount + 1 };
  switch (request.command) {
    case SQL_PORT: {
      const recorded = sqlCommand(world.setup, request.argv[0] ?? "");
      openCall(scene, { ...base, ...recorded, targets: [request.node] });
      beginSql(scene, request.id, request.node, request.argv[0] ?? "");
      break;
    }
    case "systemctl": {
      const call = openCall(scene, { ...base, ...unitCommand(request.argv), targets: [] });
      if (!isDead(world, call.node)) beginUnit(scene, call);
      break;
    }
    default: {
      const asked = parseTool(request.argv);
      const tool = "unknown" in asked ? null : asked;
      const targets = tool ? targetsOf(world, request, tool) : [];
      const call = openCall(scene, { ...base, ...commandOf(world.setup, tool), targets });
      if (!isDead(world, request.node)) beginTool(scene, call, asked);
    }
  }
}

export function answer(scene: Scene, id: string): void {
  const call = scene.world.calls[id];
  if (!call) return;
  if (call.program === "systemctl") answerUnit(scene, call);
  else answerLook(scene, call);
}

/** The logged name: a command's verb, not its program; a query's effect. */
function commandOf(setup: Setup, tool: ToolCall | null): Pick<Call, "command" | "changes"> {
  if (!tool) return { command: "(unknown flag)", changes: false };
  if (tool.verb === "query") return sqlCommand(setup, tool.sql ?? "");
  return toolCommand(tool);
}

// systemctl for memsql.service, the unit that starts a host's nodes at boot.

const UNIT = "memsql.service";
const SYSTEMCTL_MS = 20;

function unitCommand(argv: readonly string[]): Pick<Call, "command" | "changes"> {
  const [verb] = words(argv);
  if (verb === "enable") return { command: "enable-autostart", changes: true };
  if (verb === "disable") return { command: "disable-autostart", changes: true };
  return { command: "systemctl", changes: false };
}

function beginUnit(scene: Scene, call: Call): void {
  if (!call.changes) {
    schedule(scene, SYSTEMCTL_MS, { kind: "answer", call: call.id });
    return;
  }
  const knows = words(call.argv).includes(UNIT) || words(call.argv).includes("memsql");
  if (knows) scene.world.hosts[call.node] = { autostart: call.command === "enable-autostart" };
  const err = knows ? "" : "Failed to change unit: Unit file does not exist.\n";
  schedule(scene, REFUSAL_MS, { kind: "end", call: call.id, exit: knows ? 0 : 1, out: "", err });
}

function answerUnit(scene: Scene, call: Call): void {
  const { out, exit } = told(scene.world, call);
  say(scene, call.id, "out", out);
  endCall(scene, call.id, exit);
}

function told(world: World, { node, argv }: Call): { readonly out: string; readonly exit: number } {
  const enabled = world.hosts[node]?.autostart === true;
  const [verb = "", unit = ""] = words(argv);
  const known = unit === UNIT || unit === "memsql";
  const state = enabled ? "enabled" : "disabled";
  if (verb === "is-enabled") return { out: `${state}\n`, exit: enabled ? 0 : 1 };
  if (verb !== "show") return { out: "", exit: 1 };
  const all: Readonly<Record<string, string>> = {
    Id: unit,
    LoadState: known ? "loaded" : "not-found",
    // A oneshot unit that ran at boot; if it is not enabled, it never did.
    ActiveState: known && enabled ? "active" : "inactive",
    SubState: known && enabled ? "exited" : "dead",
    UnitFileState: known ? state : "",
  };
  const asked = properties(argv);
  const names = asked.length > 0 ? asked.filter((name) => name in all) : Object.keys(all);
  const bare = argv.includes("--value");
  return { out: names.map((name) => `${bare ? "" : `${name}=`}${all[name]}\n`).join(""), exit: 0 };
}

function properties(argv: readonly string[]): string[] {
  return argv.flatMap((word, at) => {
    if (word === "-p" || word === "--property") return (argv[at + 1] ?? "").split(",");
    const inline = /^(?:--property=|-p)(.+)$/.exec(word);
    return inline?.[1] === undefined || word === "--property" ? [] : inline[1].split(",");
  });
}

const words = (argv: readonly string[]) =>
  argv.filter((word, at) => !word.startsWith("-") && !["-p", "--property"].includes(argv[at - 1] ?? ""));
