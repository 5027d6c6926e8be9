/** Programs read `asks`, people type `command`: both must be the same request. */
import { expect, test } from "vitest";
import type { Choice } from "../../../../controller/cluster/run/base/choice.ts";
import { choicesOf } from "../../../../controller/cluster/run/pause-options.ts";
import { atscaleScene } from "../../../simulation/cases/scenes.ts";

test.each(["q1:stop-fails", "e1:leader-moves-after-stop=2"])(
  "each choice after %s asks for what its command says",
  async (fault) => {
    const scene = atscaleScene({ leader: "e1" });
    scene.hosts.fault(fault);
    await scene.fleet.start("stop");
    const run = await scene.fleet.settled();
    const choices = choicesOf(run, scene.fleet.definition);
    expect(choices.length).toBeGreaterThan(1);
    expect(choices.map(typed)).toEqual(choices.map(({ command }) => command));
  },
);

function typed({ asks, accept = [], node = "", host = "" }: Choice): string {
  if (asks === "host-dead") return `muster host dead ${host} --reason "..."`;
  const rest = [...accept.flatMap((rule) => ["--override", rule]), node].filter((word) => word !== "");
  return [`muster ${asks} bi.1`, ...rest, ...(asks === "skip" ? ['--reason "..."'] : [])].join(" ");
}
