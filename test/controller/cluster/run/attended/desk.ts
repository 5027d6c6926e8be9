/** A person at the real command line, beside a product's simulator, in virtual time. */
import { openCli } from "../../../../scenarios/drain/virtual-cli.ts";
import { Fleet } from "../../../../simulation/cases/fleet.ts";
import { type Hosts, TABLES } from "../../../../simulation/choices/rows.ts";
import { findConfirmations, findShownCommands, splitTypedLine } from "../../../../support/typed-commands.ts";

export async function openDesk(product: keyof typeof TABLES, definition = TABLES[product].definition) {
  const { text, build } = TABLES[product];
  const fleet = new Fleet<Hosts>(definition, text, build, true);
  const cli = await openCli(fleet);
  const why = async () => (await cli.muster(`why ${fleet.run.id}`)).out;
  let typed = 0;
  const countShown = () => fleet.log.filter(({ event }) => event.type === "command-shown").length;
  const awaitCommand = async () => {
    await fleet.until(() => fleet.isSettled() || countShown() > typed, "a command is shown");
    await fleet.pass(100);
    return await why();
  };
  /** Types the next commands on the screen, each in a terminal of its own. */
  const typeNext = async () => {
    const screen = await awaitCommand();
    typed = countShown();
    let isOver = false;
    const calls = findShownCommands(screen).map(({ host, line }) => fleet.hosts.call(host, ...splitTypedLine(line)));
    void Promise.all(calls).then(() => {
      isOver = true;
    });
    await fleet.until(() => isOver, "the commands end");
    for (const line of findConfirmations(screen)) await cli.muster(line);
  };
  return {
    ...{ ...cli, fleet, why, awaitCommand, typeNext },
    begin: (line: string) => cli.exits(130, `${line} --yes --detach`),
    /** Until the run pauses or ends. */
    typeAll: async () => {
      while (!fleet.isSettled()) await typeNext();
      return await why();
    },
  };
}
