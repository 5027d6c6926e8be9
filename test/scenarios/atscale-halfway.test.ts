/**
 * Aborts a stop and a start at each boundary between phases, then runs both procedures, without harm.
 * Judged by the simulator's own logs of commands and harm.
 */
import { expect, test } from "vitest";
import type { Run as RunView } from "../../shared/wire/generated/muster/controller/v1/Run.ts";
import { isLate, type Scene } from "../support/rehearsed.ts";
import { sharedScene } from "../support/shared-scene.ts";
import { scenario } from "./scenario.ts";

const SMALL = `
cluster: bi-half
product: atscale
nodes:
  c1: { roles: [coordinator] }
  e1: { roles: [engine] }
  q1: { roles: [query-engine] }
`;

type Verb = "stop" | "start";

/**
 * Three nodes, so three acting phases: after the first and the second, the cluster is half-finished. The next node cannot reach its goal,
 * so that the run is always still open for the abort, however late it comes. Each ends where the next one begins.
 */
const CUTS: readonly { verb: Verb; boundary: number; next: string }[] = [
  { verb: "stop", boundary: 1, next: "e1:stop-hangs" },
  { verb: "start", boundary: 1, next: "e1:flapping-service" },
  { verb: "stop", boundary: 2, next: "c1:stop-hangs" },
  { verb: "start", boundary: 2, next: "q1:flapping-service" },
];

const small = sharedScene(scenario, { text: SMALL, speed: 40 });

test(
  "a stop and a start aborted at each phase boundary leave a state from which both procedures finish without harm",
  { tags: ["long"], timeout: 600_000 },
  small("up", async (scene) => {
    for (const { verb, boundary, next } of CUTS) {
      const back = verb === "stop" ? "start" : "stop";
      // To the initial state of the procedure, which is where the previous one ended.
      await wholly(scene, back);
      await abortedAfter(scene, verb, boundary, next);
      await wholly(scene, back);
      await wholly(scene, verb);
    }
    const { harm, twice } = await scene.stage.judge();
    expect(harm).toEqual([]);
    expect(twice).toEqual([]);
  }),
);

test(
  "a node that somebody stops by hand makes a start be refused until that stop has ended",
  {
    timeout: 240_000,
  },
  small(
    "up",
    async (scene) => {
      const byHand = scene.byHand("q1", "atscale_stop");
      const plan = () => scene.plan("start", { leader: "e1" });
      await scene.until("the start is refused", async () => (await plan()).refused.length > 0);
      const { run, plan: refusedPlan } = await scene.start("start", { leader: "e1" });
      expect(run).toBeNull();
      expect(refusedPlan?.refused).toEqual([
        {
          rule: "out-of-order",
          message: "q1 has a stop in progress",
          passesWhen: "its stop has ended",
          override: "--override out-of-order:q1",
          accepts: "out-of-order:q1",
          risk: "",
        },
      ]);
      await scene.fault("q1:stop-hangs", false);
      await byHand;
      await wholly(scene, "start");
      expect(await scene.begun()).toEqual(["q1 atscale_stop", "q1 atscale_start"]);
      expect((await scene.stage.judge()).harm).toEqual([]);
    },
    ["q1:stop-hangs"],
  ),
);

/** Runs the procedure to its end; having nothing to do counts too. */
async function wholly(scene: Scene, verb: Verb): Promise<void> {
  const { id } = await begun(scene, verb);
  const run = await scene.settled();
  expect(run.state, `${verb}, ${id}: ${run.sentence}`).toBe("done");
}

/** Aborts after this many acting phases, while the next node's command runs or its services start and stop. */
async function abortedAfter(scene: Scene, verb: Verb, boundary: number, next: string): Promise<void> {
  await scene.fault(next);
  const { id } = await begun(scene, verb);
  // The roll call counts as a phase too.
  const ended = async () => (await scene.events(id)).filter((event) => event.type === "phase-ended").length - 1;
  await scene.until(`${boundary} phases of ${id} are over`, async () => {
    if (isLate(await scene.run())) await scene.resume();
    return (await ended()) >= boundary;
  });
  await scene.ask("abort");
  await scene.fault(next, false);
  const run = await scene.settled();
  expect(run.state, `${id}: ${run.sentence}`).toBe("aborted");
  expect(await ended(), `phases of ${id}`).toBe(boundary);
  // In its first simulated seconds Patroni lists nothing, which rightly refuses a stop.
  if (verb === "start") await scene.pass(60_000);
}

/**
 * Starts the run once nothing refuses it. What an abort left may continue for a while (services start, a stop ends). Such a plan is refused
 * as out of order, the refusal says what to wait for, and a person does that. There must be no other refusal.
 */
async function begun(scene: Scene, verb: Verb): Promise<RunView> {
  const found: { run?: RunView | null } = {};
  let refused: string[] = [];
  await scene.until(
    `a ${verb} is refused no more`,
    async () => {
      const { run, plan } = await scene.start(verb, { leader: verb === "start" ? "e1" : "" });
      refused = plan?.refused.map(({ rule, message }) => `${rule}: ${message}`) ?? [];
      expect(
        refused.filter((said) => !/^out-of-order: \w+ has a \w+ in progress/.test(said)),
        verb,
      ).toEqual([]);
      found.run = run;
      return run !== null;
    },
    () => refused.join("; "),
  );
  if (!found.run) throw new Error(`no run of a ${verb}`);
  return found.run;
}
