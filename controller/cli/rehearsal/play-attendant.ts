/** The person's part in a rehearsal with --manual or --step. The hosts are simulated, so the rehearsal types the commands there. */
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { ManualCommand } from "../../../shared/wire/generated/muster/controller/v1/ManualCommand.ts";
import type { FleetSession } from "../client/session.ts";
import type { Attendant } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import type { Terminal } from "../context/terminal.ts";

/** `runByHand` resolves to a command's complaint, or null. */
export function playAttendant(
  terminal: Terminal,
  fleet: FleetSession,
  asksFirst: boolean,
  runByHand: (command: ManualCommand) => Promise<string | null>,
): Attendant {
  const who = currentUser(terminal.env);
  const typed = new Set<string>();
  const type = async (run: string, command: ManualCommand): Promise<void> => {
    const { id, action, host, needsConfirmation, confirmation, mayFail } = command;
    typed.add(id);
    const complaint = await runByHand(command);
    if (complaint === null && !needsConfirmation) return;
    if (complaint === null || mayFail)
      return void (await fleet.call("Resume", { run, who, accept: confirmation?.accept ?? [] }));
    await fleet.call("Pause", { run, who, reason: sanitize(`${action} failed on ${host}, ${complaint}`) });
    typed.delete(id);
  };
  return {
    asksFirst,
    findQuestion: ({ id: run, commands = [], question }) => {
      const due = commands.filter(({ id }) => !typed.has(id));
      if (due.length === 0) return commands.length === 0 ? question : undefined;
      return {
        key: due.map(({ id }) => id).join(),
        text: `Type ${due.length === 1 ? "this command on the simulated host" : "these commands on the simulated hosts"}?`,
        // The run is watched meanwhile. It refuses a confirmation if it has already seen the effect, or has ended.
        onYes: () => void Promise.allSettled(due.map((command) => type(run, command))),
      };
    },
  };
}
