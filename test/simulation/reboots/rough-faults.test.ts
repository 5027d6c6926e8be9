/** A rough fault that has passed is no reason for a node to stay down. */
import { expect, test } from "vitest";
import { decide } from "../../../controller/cluster/run/decide/decide-run.ts";
import { sound, soundController } from "../bugs/flaws.ts";
import { PatchDesk } from "../cases/patch-desk.ts";
import { AutostartJudge } from "../judge/autostart.ts";
import { dice } from "../kernel/dice.ts";
import { loadProduct } from "../products/all.ts";
import { Stage } from "../stage.ts";

/** Treats a pause that a refusal has caused as a person's, which nobody else answers. */
const giveUpAfterRefusal: typeof decide = (run, input) => {
  const decision = decide(run, input);
  const effects = decision.effects.map((effect) =>
    effect.do === "append" && effect.event.type === "paused" && effect.event.rule === "command-refused"
      ? { ...effect, event: { ...effect.event, rule: "asked" as const } }
      : effect,
  );
  return { ...decision, effects };
};

test.each([
  {
    bug: "give-up-after-a-refusal",
    think: giveUpAfterRefusal,
    faults: [expect.stringContaining("nothing keeps member1 down")],
  },
  { bug: "no bug", think: decide, faults: [] },
])("systemd does not answer for a while after a reboot: $bug", async ({ think, faults }) => {
  const model = await loadProduct("etcd");
  const flaws = { ...sound, controller: () => ({ ...soundController, think }) };
  const stage = new Stage({ model, scene: model.measured, dice: dice(1), controllers: 1, looksOnBeat: true, flaws });
  const judge = new AutostartJudge(stage);
  await new PatchDesk(stage).apply(`${stage.scene.text}autostart: true\n`);
  await stage.pass(50_000);
  judge.confirmRunning();
  const host = stage.hosts.get("member1") ?? expect.unreachable();
  const pauses: string[] = [];
  stage.witness.onEvent.add((_log, _n, event) => {
    if (event.type === "paused") pauses.push(event.reason);
    host.units.away = pauses.length === 0;
  });
  host.losePower(5_000);
  await stage.pass(90_000);
  judge.judgeEnd(stage.witness.findOpenRun() ? [{ reason: "run-paused" }] : [], null);
  expect(pauses).toEqual([expect.stringContaining("systemd does not answer")]);
  expect(stage.witness.faults).toEqual(faults);
});
