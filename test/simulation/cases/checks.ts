/**
 * Runs procedures to a certain point, and judges them by the simulated hosts' own record.
 */
import { expect } from "vitest";
import type { PlanOptions } from "../../../controller/cluster/plan/plan-types.ts";
import type { RunEvent } from "../../../controller/cluster/run/model/run-events.ts";
import type { Case, Scene } from "./scenes.ts";

type Options = Partial<PlanOptions>;

/** Runs the procedure to its end and returns its summary. Fails if it ends or pauses otherwise. */
export async function done({ fleet }: Case, verb: string, options: Options = {}): Promise<string> {
  await fleet.start(verb, options);
  const { status } = await fleet.settled();
  expect(status, `${verb}: ${fleet.sentence}`).toMatchObject({ is: "ended", how: "done" });
  return status.is === "ended" ? status.verdict : "";
}

/** Aborts the procedure right after that phase has ended. */
export async function abortAfter({ fleet }: Case, verb: string, phase: string): Promise<void> {
  const plan = await fleet.start(verb);
  const index = plan.phases.findIndex(({ name }) => name === phase);
  expect(index, plan.phases.map(({ name }) => name).join(", ")).toBeGreaterThanOrEqual(0);
  await fleet.journalled(phase, (event) => event.type === "phase-ended" && event.phase === index);
  await fleet.ask({ do: "abort", who: "test", reason: "half-way" });
  expect((await fleet.settled()).status).toMatchObject({ is: "ended", how: "aborted" });
  await fleet.pass(60_000);
}

/** Kills the controller once the journal has `n` events; another one must finish the procedure. */
export async function killAt({ fleet }: Case, verb: string, n: number, options: Options = {}): Promise<void> {
  await fleet.start(verb, options);
  await fleet.until(() => fleet.log.length >= n || fleet.isSettled(), "that many events");
  fleet.crash();
  await fleet.pass(3_000);
  fleet.takeOver();
  const { status } = await fleet.settled();
  expect(status, `${verb} killed at ${n}: ${fleet.sentence}`).toMatchObject({ is: "ended", how: "done" });
}

/** No harm, and no repeated command. */
export function clean(scene: Case): void {
  expect(scene.harms()).toEqual([]);
  expect(scene.fleet.stage.witness.faults).toEqual([]);
}

/** What the witness found, such as an id that was issued twice, and commands that began twice on a node without the opposite one in between. */
export function twice(scene: Scene): string[] {
  const found = [...scene.fleet.stage.witness.faults];
  const last = new Map<string, string>();
  for (const command of scene.begun()) {
    const [verb = "", node = ""] = command.split(" ");
    if (last.get(node) === verb) found.push(`begun twice: ${command}`);
    last.set(node, verb);
  }
  return found;
}

export const endedOf = (events: readonly RunEvent[]) =>
  events.flatMap((event) => (event.type === "command-ended" ? [`${event.id} ${event.ended.outcome}`] : []));

export const pausesOf = (events: readonly RunEvent[]) =>
  events.flatMap((event) => (event.type === "paused" ? [event.rule] : []));
