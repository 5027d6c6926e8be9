/** Entry point of `muster`. */

import { openOnce } from "./client/open-once.ts";
import { runCommandLine } from "./command-line.ts";
import { processTerminal, restoreCwd } from "./context/terminal.ts";

const words = process.argv.slice(2);
restoreCwd(process.env);
const terminal = processTerminal(words.includes("--no-color"));

process.exitCode = await runCommandLine(words, terminal, async (settings, command) => {
  const fleet = openOnce(settings);
  try {
    return await command({ terminal, settings, fleet: fleet.open, runCommandLine });
  } finally {
    fleet.close();
  }
});

// gRPC cannot cancel a connection attempt, and one that a firewall drops would keep the process for two minutes.
if (process.getActiveResourcesInfo().includes("ConnectWrap"))
  process.stdout.write("", () => setTimeout(() => process.exit(), 1_000).unref());
