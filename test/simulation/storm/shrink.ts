/** Shrinks a failing script to the fewest features and steps with which it still fails in the same way. */

import { ALWAYS_ON } from "./features.ts";
import type { PlayedStorm } from "./play-storm.ts";
import type { Script } from "./script.ts";

type Play = (script: Script) => Promise<PlayedStorm>;

/** Each violation begins with its time, and then with a word for its kind. */
const readKind = ({ faults: [first = ""] }: PlayedStorm): string => /^\d+ ([^:\n]*)/.exec(first)?.[1] ?? "";

export async function shrinkStorm(script: Script, failed: PlayedStorm, play: Play): Promise<[Script, PlayedStorm]> {
  let smallest: [Script, PlayedStorm] = [script, failed];
  const tryScript = async (candidate: Script): Promise<boolean> => {
    const played = await play(candidate);
    const failsAlike = played.faults.length > 0 && readKind(played) === readKind(failed);
    if (failsAlike) smallest = [candidate, played];
    return failsAlike;
  };
  for (let hasShrunk = true; hasShrunk; ) {
    hasShrunk = false;
    for (let at = smallest[0].steps.length - 1; at >= 0; at -= 1)
      if (await tryScript({ ...smallest[0], steps: smallest[0].steps.toSpliced(at, 1) })) hasShrunk = true;
    for (const name of smallest[0].features.filter((one) => !ALWAYS_ON.includes(one))) {
      const { features, steps } = smallest[0];
      const candidate = {
        ...smallest[0],
        features: features.filter((one) => one !== name),
        steps: steps.filter((step) => !("feature" in step) || step.feature !== name),
      };
      if (await tryScript(candidate)) hasShrunk = true;
    }
  }
  return smallest;
}
