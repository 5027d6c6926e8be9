/** One rehearsal for several tests of a file. Each sees only its own commands and harm. */
import { expect } from "vitest";
import { begunOf } from "./begun.ts";
import type { RehearsedOptions, Scene } from "./rehearsed.ts";
import { sharedUntilFailure } from "./shared-until-failure.ts";

type State = "up" | "stopped";

/** Returns functions for `test`: the cluster is in that state, with these faults, when the test's own part begins. */
export function sharedScene<S extends Scene>(
  create: (options: RehearsedOptions) => Promise<S>,
  options: Omit<RehearsedOptions, "start">,
) {
  const onScene = sharedUntilFailure<S>();
  return (start: State, body: (scene: S) => Promise<void>, faults: readonly string[] = []) =>
    () =>
      onScene(
        () => create({ ...options, start }),
        async (scene, isNew) => {
          if (!isNew) await bring(scene, start);
          for (const fault of faults) await scene.fault(fault);
          await body(await fromNowOn(scene));
          for (const fault of faults) await scene.fault(fault, false);
        },
      );
}

/** Where the previous test left it in the other state, Muster's own procedure changes that. */
async function bring(scene: Scene, start: State): Promise<void> {
  if ((await scene.status()).clusters[0]?.state === start) return;
  await scene.begin(start === "up" ? "start" : "stop");
  const run = await scene.settled();
  expect(run.state, run.sentence).toBe("done");
}

async function fromNowOn<S extends Scene>(scene: S): Promise<S> {
  const before = await scene.stage.judge();
  const judge = async () => {
    const now = await scene.stage.judge();
    return {
      ...now,
      commands: now.commands.slice(before.commands.length),
      harm: now.harm.slice(before.harm.length),
    };
  };
  return {
    ...scene,
    // The stage replaces its controller when it restarts it.
    stage: Object.create(scene.stage, { judge: { value: judge } }),
    begun: async () => begunOf((await judge()).commands),
  };
}
