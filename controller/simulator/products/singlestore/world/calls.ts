/**
 * Handles an arriving vendor command or query.
 */
import type { Request } from "../../../model.ts";
import { openCall } from "../../../world/scene.ts";
import { parseTool, type ToolCall } from "./argv.ts";
import { isDead } from "./faults.ts";
import type { Scene } from "./scene.ts";
import { beginSql } from "./sql/calls.ts";
import { sqlCommand } from "./sql/command.ts";
import type { Call, Setup } from "./state.ts";
import { answerUnit, beginUnit, unitCommand } from "./systemctl.ts";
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
