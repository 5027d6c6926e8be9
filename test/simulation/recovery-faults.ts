/**
 * Faults that strike while a controller recovers from an earlier one. A recovery takes a few calls, so faults at random times rarely hit it.
 */
import { CALM, freeze, loseTail, ROUGH, type Storm } from "./blows.ts";
import type { SimController } from "./controllers/controller.ts";

/** In one storm, so that it ends. */
const MAX_FAULTS = 4;
/** A fault strikes within so many calls of the recovering controller. */
const WITHIN_CALLS = 8;

type Fault = (storm: Storm, victim: SimController) => unknown;

const CALM_FAULTS: Readonly<Record<string, Fault | undefined>> = {
  "the controller is killed": (_, victim) => victim.kill(),
  "the controller freezes": ({ stage, dice }, victim) => freeze(stage, victim, dice.below(30_000)),
  "NATS is away": CALM["NATS is away"],
  "NATS has no majority": CALM["NATS has no majority"],
  "an agent restarts": CALM["an agent restarts"],
};
const ROUGH_FAULTS: Readonly<Record<string, Fault | undefined>> = {
  "NATS loses its tail": ROUGH["NATS loses its tail"],
  "NATS loses its tail, and no call fails": (storm) => loseTail(storm),
};

/** Lasts until `clear`. */
export function armRecoveryFaults(storm: Storm, mayBeRough: boolean): void {
  const { stage, dice } = storm;
  let left = MAX_FAULTS;
  let armed: { victim: SimController; recovery: string; steps: number } | null = null;
  const arm = (name: string, recovery: string): void => {
    const victim = stage.controllers.find((one) => one.name === name);
    // Each call is watched twice: before and after its effect.
    if (victim && !armed && left > 0 && dice.chance(0.4))
      armed = { victim, recovery, steps: dice.below(2 * WITHIN_CALLS) };
  };
  stage.witness.onRecovery = arm;
  stage.watch = (caller, kind, when) => {
    if (kind === "agent.Settle") arm(caller.name.replace("controller ", ""), "settling");
    if (caller !== armed?.victim.process || armed.steps-- > 0) return;
    const { victim, recovery } = armed;
    armed = null;
    left -= 1;
    const rough = mayBeRough && dice.chance(0.6);
    const [name, fault] = dice.pick(Object.entries(rough ? ROUGH_FAULTS : CALM_FAULTS));
    stage.say(`during ${recovery} of ${victim.name}, ${when} ${kind}: ${name}`);
    fault?.(storm, victim);
  };
}
