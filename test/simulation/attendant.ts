/** The person beside a manual or stepwise run: types each shown command once, confirms it where asked, and gives each go-ahead. */
import { mayFail, needsConfirmation, offerConfirmation } from "../../controller/cluster/run/attended/person-word.ts";
import { listShown } from "../../controller/cluster/run/model/evolve-manual.ts";
import { GO_AHEAD, getActingNode, type Run, type ShownCommand } from "../../controller/cluster/run/model/run.ts";
import { splitTypedLine } from "../support/typed-commands.ts";
import { restoreName } from "./judge/renamed-nodes.ts";
import type { Dice } from "./kernel/dice.ts";
import type { Stage } from "./stage.ts";

/** A person waits so long for Muster to notice a command that has ended. */
const PATIENCE_MS = 20_000;

/** Returns a function that sends the person home. */
export function attend(stage: Stage, dice: Dice): () => void {
  const { clock, scene, world } = stage;
  /** By command: when it will be confirmed. */
  const typed = new Map<string, number>();
  let isThere = true;
  const resume = (accept: string[]) =>
    void stage.leader?.office?.request(scene.cluster, { do: "resume", who: "the attendant", accept }).catch(() => {});
  const type = async (run: Run, { command, typed: { host, line } }: ShownCommand) => {
    const dueMs = typed.get(command.id);
    if (dueMs !== undefined && clock.nowMs >= dueMs) resume(offerConfirmation(run, command).accept ?? []);
    if (dueMs !== undefined || !stage.hosts.get(host)?.powered) return;
    typed.set(command.id, Number.POSITIVE_INFINITY);
    stage.say(`TYPED on ${host}: ${line}`);
    stage.witness.typed(command.id);
    const exit = await world.run(
      restoreName(getActingNode(command.id)),
      command.action,
      splitTypedLine(restoreName(line)),
    );
    if (!needsConfirmation(run, command)) typed.set(command.id, clock.nowMs + PATIENCE_MS);
    else if (exit === 0 || mayFail(run, stage.model.definition, command)) typed.set(command.id, clock.nowMs);
    else await clock.sleep(PATIENCE_MS).then(() => typed.delete(command.id));
  };
  void (async () => {
    while (isThere) {
      await clock.sleep(dice.between(200, 3_000));
      const run = stage.leader?.office?.openRuns(scene.cluster)[0]?.run;
      if (!run) continue;
      if (run.status.is === "paused" && run.status.rule === GO_AHEAD) resume([]);
      for (const one of listShown(run)) void type(run, one);
    }
  })();
  return () => {
    isThere = false;
  };
}
