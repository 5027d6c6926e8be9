/** Lets a definition compare a configured folder with the one that a server was last seen to use. */
import type { InspectedHost } from "./inspection.ts";

/** `known` if both lead to the same place, as after a move that has left a link. Otherwise `configured`. */
export async function spellAsKnown(host: InspectedHost, configured: string, known = ""): Promise<string> {
  if (known === "" || configured === known) return configured;
  const options = { environment: { PATH: "/usr/bin:/bin" } };
  const { stdout } = await host.run(["realpath", "-m", "-z", "--", configured, known], options);
  const [first, second] = stdout.split("\0");
  return first && first === second ? known : configured;
}
