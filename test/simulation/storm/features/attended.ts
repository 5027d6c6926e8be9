/** Manual and stepwise runs, with a person beside them. */

import { attend } from "../../attendant.ts";
import { type Feature, withoutSetup } from "../feature.ts";

export const attended: Feature = {
  chance: 0.35,
  setUp: withoutSetup((site, noteActive, dice) => {
    attend(site.stage, dice);
    site.stage.witness.onEvent.add(
      (_log, _n, event) => event.type === "run-created" && event.plan.mode && noteActive(),
    );
    return {
      addFlags({ verb, cluster, words }, draw) {
        const isAlone = cluster === site.main.name && (words[2] ?? "--").startsWith("--");
        if (["stop", "start", "restart", "roll"].includes(verb) && isAlone && draw.chance(0.7))
          words.push(draw.pick(["--manual", "--step"]));
      },
    };
  }),
};
