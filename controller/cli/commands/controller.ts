/** `muster controller add|remove NAME`: further controllers, which take over if the leading one is lost. */
import type { Command } from "commander";
import type { RunCommand } from "../context/cli-context.ts";
import { examples } from "../context/examples.ts";
import { addMemberCommands } from "./subcommands.ts";

export function addController(program: Command, act: RunCommand): void {
  const command = program.command("controller").summary("add or remove a controller");
  examples(command, [["muster controller add db-admin-2", "prints what to type on db-admin-2, and a token"]]);
  addMemberCommands(command, act, "controller", "its name in controller.yaml; by default its host's");
}
