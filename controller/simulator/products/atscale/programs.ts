/**
 * Starts the processes of a simulated host: the product's own, and somebody else's.
 */
import { closeSync, openSync } from "node:fs";
import { join } from "node:path";
import { type Begun, startWaiting } from "../../processes.ts";
import { installRoot, programPath, strangerHome, strangerPath } from "./paths.ts";
import type { WantedProcess } from "./world/wanted.ts";

export function startProgram(dir: string, process: WantedProcess): Begun {
  if (process.stranger) return startStranger(dir, process);
  const { node, program, title } = process;
  return startWaiting(programPath(dir, node, program), installRoot(dir, node), [], title);
}

/** `less engine.log`, run by somebody else. It reads a named pipe that the world keeps open. */
function startStranger(dir: string, { node, program }: WantedProcess): Begun {
  const home = strangerHome(dir, node);
  const descriptor = openSync(join(home, "engine.log"), "r+");
  const { child } = startWaiting(strangerPath(dir, node, program), home, ["engine.log"], program);
  return { child, release: () => closeSync(descriptor) };
}
