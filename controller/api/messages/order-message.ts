/** An order as a wire message: each step with its run and what it waits for. */
import { inTwoUnits } from "../../../shared/duration-text.ts";
import { MusterError } from "../../../shared/errors.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { ChoiceInput } from "../../../shared/wire/generated/muster/controller/v1/Choice.ts";
import type { OrderInput as OrderMessage } from "../../../shared/wire/generated/muster/controller/v1/Order.ts";
import type { OrderStepInput } from "../../../shared/wire/generated/muster/controller/v1/OrderStep.ts";
import type { PauseInput } from "../../../shared/wire/generated/muster/controller/v1/Pause.ts";
import type { RunInput as RunMessage } from "../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { OrchestratorApi } from "../../orchestrator/orchestrator-api.ts";
import { decideOrder, stepNow, waits } from "../../orders/decide-order.ts";
import { GOES_LAST, type HostCommand, type Order } from "../../orders/order.ts";
import { isPowerStep, listHostPower, mayCutPower } from "../../orders/power/power-account.ts";
import type { StepRun } from "../../orders/step-state.ts";
import { typedFlags } from "../../plan/typed-flags.ts";
import { NO_AGE, wireAge } from "./age.ts";
import { stateOf } from "./run-message.ts";

/** `wallMs`: milliseconds since 1970. */
export function orderView(orchestrator: OrchestratorApi, order: Order, wallMs: number): OrderMessage {
  const { id, verb, who, reason, ticket, life, startedAtMs } = order;
  const steps = order.steps.map((_, index) => stepView(orchestrator, order, index, wallMs));
  return {
    id,
    verb,
    who,
    reason,
    ticket,
    hosts: listHostPower(order).map((one) => ({ ...one, detail: sanitize(one.detail) })),
    steps,
    startedMs: startedAtMs,
    deadlineMs: Math.round(order.deadline?.atMs ?? 0),
    state: wholeState(order, steps),
    endedMs: life.is === "ended" ? life.atMs : 0,
    sentence: sanitize(decideOrder(order, orchestrator.orders.runOf(order)).sentence),
    verdict: life.is === "ended" ? sanitize(life.verdict) : "",
    ...(life.is === "paused" ? { pause: pauseView(order, life) } : {}),
  };
}

/** Stands in for the run of a cluster that waits for its turn. Null if the cluster waits for nothing. */
export function waitingView(orchestrator: OrchestratorApi, name: string): RunMessage | null {
  const held = waitingIn(orchestrator, name);
  if (!held || orchestrator.openRuns(name).length > 0) return null;
  const { order, step } = held;
  const { cluster, definition } = orchestrator.cluster(name);
  return {
    id: "",
    cluster: name,
    product: cluster.product,
    title: definition.title,
    verb: step.verb,
    state: "waiting",
    who: order.who,
    reason: order.reason,
    ticket: order.ticket,
    startedMs: order.startedAtMs,
    leftMs: NO_AGE,
    sentence: sentenceIn(orchestrator, order, step),
  };
}

/** The cluster's place in an order, for its status. */
export function inOrder(orchestrator: OrchestratorApi, name: string): { order: string; orderSentence: string } {
  const held = orchestrator.orders.holding(name);
  if (!held) return { order: "", orderSentence: "" };
  const waiting = waitingIn(orchestrator, name);
  return { order: held.order.id, orderSentence: waiting ? sentenceIn(orchestrator, held.order, held.step) : "" };
}

function waitingIn(orchestrator: OrchestratorApi, name: string) {
  const held = orchestrator.orders.holding(name);
  return held && stepNow(held.order, orchestrator.orders.runOf(held.order), held.index).is === "ahead" ? held : null;
}

function sentenceIn(orchestrator: OrchestratorApi, order: Order, step: Order["steps"][number]): string {
  const paused = order.life.is === "paused" ? ` ${order.id} is paused: ${order.life.reason}.` : "";
  return sanitize(`${waits(order, orchestrator.orders.runOf(order), step)} (${order.id}).${paused}`);
}

function stepView(orchestrator: OrchestratorApi, order: Order, index: number, wallMs: number): OrderStepInput {
  const step = order.steps[index];
  if (!step) throw new TypeError(`${order.id} has no step ${index}`);
  const about = { cluster: step.cluster, verb: step.verb, host: step.host ?? "", after: [...step.after] };
  const now = stepNow(order, orchestrator.orders.runOf(order), index);
  switch (now.is) {
    case "ahead": {
      const beginning = !order.waiting?.[index] && orchestrator.orders.isBeginning({ id: order.id, step: index });
      const refusal = orchestrator.orders.whyRefused({ id: order.id, step: index });
      const checking = step.cluster ? "Checking it and planning." : "Checking the host.";
      const sentence = beginning
        ? sanitize(refusal ? `Checking again: ${refusal}.` : checking)
        : sanitize(`${waits(order, orchestrator.orders.runOf(order), step)}.`);
      const over = order.life.is === "ended";
      return {
        ...about,
        state: over ? "untouched" : beginning ? "beginning" : "waiting",
        sentence: over ? "" : sentence,
        elapsedMs: NO_AGE,
      };
    }
    case "skipped":
      return { ...about, state: "skipped", sentence: sanitize(now.reason), elapsedMs: NO_AGE };
    case "given-up": {
      const run = orchestrator.orders.runOf(order)(index);
      const reached = run ? runOfStep(orchestrator, step.cluster, run, wallMs) : { elapsedMs: NO_AGE };
      return { ...about, ...reached, state: "failed", sentence: sanitize(`Given up: ${now.reason}`) };
    }
    case "unneeded":
      return { ...about, state: "unneeded", sentence: "", elapsedMs: NO_AGE };
    case "open":
    case "done":
    case "broken": {
      const command = order.commands?.get(index);
      return {
        ...about,
        ...(command ? describeCommand(order, command, wallMs) : runOfStep(orchestrator, step.cluster, now.run, wallMs)),
      };
    }
  }
}

const AWAITED: Partial<Record<HostCommand["action"], string>> = {
  reboot: "the agent to answer with a new boot id",
  "power-off": "the host to go off",
  "hard-off": "its power device to say off",
  "power-on": "its agent to answer",
  "await-agent": "its agent to answer",
};

function describeCommand(
  order: Order,
  { life, action, argv, startedAtMs, withinMs, last, note }: HostCommand,
  wallMs: number,
): OrderStepInput {
  if (life.is === "ended")
    return { state: life.how, sentence: sanitize(life.verdict), elapsedMs: wireAge(life.atMs - startedAtMs) };
  if (last && !(order.life.is === "ended" && order.life.how === "aborted"))
    return { state: "done", sentence: GOES_LAST, elapsedMs: NO_AGE };
  if (order.life.is === "ended")
    return { state: "aborted", sentence: "Its result is unknown; it was not killed.", elapsedMs: NO_AGE };
  const awaited = AWAITED[action] ?? `${argv.join(" ")} to end`;
  const sentence = sanitize(`Waiting for ${awaited}, at most ${inTwoUnits(withinMs)}${note ? `; ${note}` : ""}.`);
  return { state: "running", sentence, elapsedMs: wireAge(wallMs - startedAtMs) };
}

function runOfStep(orchestrator: OrchestratorApi, cluster: string, { id }: StepRun, wallMs: number) {
  const run = orchestrator.runs(cluster).find((one) => one.id === id);
  if (!run) throw new MusterError("internal", `the run ${id} of an order is not remembered`);
  const { life, phase, phases } = run;
  const until = life.is === "ended" ? life.atMs : wallMs;
  return {
    run: id,
    state: stateOf(run),
    runPhase: phase,
    runPhases: phases,
    sentence: sanitize(life.is === "ended" ? life.verdict : (orchestrator.openRuns(cluster)[0]?.sentence ?? "")),
    elapsedMs: wireAge(until - run.startedAtMs),
  };
}

function wholeState({ life, deadline, options, waiting }: Order, steps: readonly OrderStepInput[]): string {
  if (life.is === "ended") return life.how;
  // Whoever watches leaves at a pause, and should first see the other clusters to their end.
  const isDue = ({ state, after = [] }: OrderStepInput, i: number) =>
    state === "waiting" && !waiting?.[i] && after.every((before) => steps[before]?.state === "done");
  const isMoving = () =>
    steps.some((step, i) => step.state === "running" || step.state === "beginning" || isDue(step, i));
  if (deadline && life.is === "running" && (options.unattended || isMoving())) return "running";
  return life.is === "paused" || steps.some(({ state }) => state === "paused") ? "paused" : "running";
}

function pauseView(order: Order, { rule, reason, step, atMs }: Extract<Order["life"], { is: "paused" }>): PauseInput {
  const choices = [
    ...(order.clusters || isPowerStep(order.steps[step ?? -1]) ? listHostChoices(order) : choicesOf(order)),
    ...(rule === "asked" ? [] : listHardOffChoices(order)),
  ];
  return {
    rule,
    reason: sanitize(reason),
    sinceMs: atMs,
    choices: choices.map((one) => (rule === "asked" && one.asks === "resume" ? { ...one, does: "resume" } : one)),
  };
}

function choicesOf({ id, life, steps, options }: Order): ChoiceInput[] {
  const step = life.is === "paused" && life.step !== null ? steps[life.step] : undefined;
  const about = step
    ? [
        {
          does: `see why, and bring ${step.cluster} there by hand`,
          command: [
            "muster plan",
            step.verb,
            step.cluster,
            typedFlags({ ...options, ...(step.nodes && { nodes: step.nodes }), overrides: [] }),
          ]
            .join(" ")
            .trim(),
          follows: "then resume",
        },
      ]
    : [];
  const skip = step
    ? [
        {
          does: `leave the ${step.verb} of ${step.cluster} out`,
          command: `muster skip ${id} ${step.cluster} --reason "..."`,
          asks: "skip",
          node: step.cluster,
          follows: "later steps check it like any other cluster",
        },
      ]
    : [];
  return [
    ...about,
    { does: "continue; a failed step is planned again", command: `muster resume ${id}`, asks: "resume", follows: "" },
    ...skip,
    {
      does: "leave it here",
      command: `muster abort ${id}`,
      asks: "abort",
      follows: "open runs continue; nothing is undone",
    },
  ];
}

const listHardOffChoices = (order: Order): ChoiceInput[] =>
  order.steps
    .filter(
      (_, i) =>
        mayCutPower(order, i) &&
        order.life.is === "paused" &&
        (order.life.rule === "still-on" || order.life.step === i),
    )
    .map(({ host = "" }) => ({
      does: `cut the power of ${host}`,
      command: `muster retry ${order.id} ${host} --hard-off --reason "..."`,
      asks: "hard-off",
      node: host,
      follows: "its nodes were seen stopped, but whatever its disks have not written yet is lost",
    }));

function listHostChoices({ id, verb, life, steps, commands }: Order): ChoiceInput[] {
  const index = life.is === "paused" ? (life.step ?? -1) : -1;
  const step = steps[index];
  const isOpen = commands?.get(index)?.life.is === "running";
  const skip = {
    does: `go on without ${step?.host}`,
    command: `muster skip ${id} ${step?.host} --reason "..."`,
    asks: "skip",
    node: step?.host ?? "",
    follows: isPowerStep(step)
      ? "it is left as it is"
      : isOpen || step?.verb === "return"
        ? "it stays drained, and counts as down"
        : "its nodes run again, without a further patch or reboot",
  };
  const maySkip = isPowerStep(step) || (verb === "patch" && step?.host && !(isOpen && step.unit !== step.host));
  return [
    { does: "see what ran, and its output", command: `muster log ${id}`, follows: "" },
    {
      does: isOpen ? "wait as long again" : "continue; a failed step is repeated",
      command: `muster resume ${id}`,
      asks: "resume",
      follows: "",
    },
    ...(maySkip ? [skip] : []),
    {
      does: "leave it here",
      command: `muster abort ${id}`,
      asks: "abort",
      follows: isPowerStep(step)
        ? "no further host is switched; nothing is undone"
        : "what is down stays down until muster host return, or muster start",
    },
  ];
}
