/** What a person can do about an order that is paused, or has ended unfinished. */

import { formatPreview } from "../../../shared/advice/format-request.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { OrderInput as OrderMessage } from "../../../shared/wire/generated/muster/controller/v1/Order.ts";
import type { PauseInput } from "../../../shared/wire/generated/muster/controller/v1/Pause.ts";
import { selectRunFlags } from "../../cluster/plan/repeat-request.ts";
import { askFor, type Choice } from "../../cluster/run/base/choice.ts";
import type { OrderLife, OrderStep, RunStep } from "../../store/jobs/order.ts";
import { findCommand, isPower, type Order } from "../../store/jobs/order.ts";
import { isHostOrder } from "../../store/jobs/order-events.ts";
import { mayCutPower } from "../../store/jobs/steps.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import { adviseAfterWork, adviseOnOrder } from "./next-steps.ts";

type Pause = Extract<OrderLife, { is: "paused" }>;

export function pauseView(order: Order, pause: Pause): PauseInput {
  return { rule: pause.rule, reason: sanitize(pause.reason), sinceMs: pause.atMs, choices: listChoices(order, pause) };
}

function listChoices(order: Order, pause: Pause): Choice[] {
  const { rule } = pause;
  const step = order.steps[pause.step ?? -1];
  const choices = [
    ...(isHostOrder(order.verb) || (step && step.kind !== "run")
      ? listHostChoices(order, step)
      : listClusterChoices(order, step)),
    ...(rule === "asked" ? [] : listHardOffChoices(order, pause)),
  ];
  return choices.map((one) => (rule === "asked" && one.asks === "resume" ? { ...one, does: "resume" } : one));
}

function listClusterChoices({ id, options }: Order, step: RunStep | undefined): Choice[] {
  const about = step
    ? [
        {
          does: `see why, and fix ${step.cluster} by hand`,
          command: formatPreview({
            verb: step.verb,
            clusters: [step.cluster],
            options: selectRunFlags({ ...options, ...(step.nodes && { nodes: step.nodes }), overrides: [] }),
          }),
          follows: "then resume",
        },
      ]
    : [];
  const skip = step
    ? [
        {
          does: `leave the ${step.verb} of ${step.cluster} out`,
          ...askFor({ do: "skip", target: id, node: step.cluster }),
          follows: `${step.cluster} stays as it is now, and later steps check it like any other cluster`,
        },
      ]
    : [];
  return [
    ...about,
    { does: "continue; a failed step is planned again", ...askFor({ do: "resume", target: id }), follows: "" },
    ...skip,
    {
      does: "end the job here",
      ...askFor({ do: "abort", target: id }),
      follows: "open runs continue; nothing is undone",
    },
  ];
}

const listHardOffChoices = (order: Order, { rule, step }: Pause): Choice[] =>
  order.steps
    .filter(isPower)
    .filter((one) => mayCutPower(order, one) && (rule === "still-on" || step === one.index))
    .map(({ host }) => ({
      does: `cut the power of ${host}`,
      ...askFor({ do: "hard-off", target: order.id, node: host }),
      follows: "its nodes were seen stopped, but whatever its disks have not written yet is lost",
    }));

function listHostChoices({ id, verb }: Order, step: OrderStep | undefined): Choice[] {
  const isOpen = step && findCommand(step)?.life.is === "running";
  const isHalfPatched = step?.verb === "patch" && step.state === "broken";
  const skip = {
    ...(isHalfPatched && { risks: ["half-changed"] }),
    does: `continue without ${step?.host}`,
    ...askFor({ do: "skip", target: id, node: step?.host ?? "" }),
    follows:
      step?.kind === "power"
        ? step.verb === "power-off"
          ? "it may stay on, and whatever runs there crashes if its power is cut"
          : "it may stay off, and then its nodes cannot be started"
        : step?.asks
          ? "it is not patched, and its nodes keep running"
          : isOpen || step?.verb === "return"
            ? "it stays drained, and counts as down"
            : isHalfPatched
              ? "its nodes start on whatever the failed patch has left, so repair its packages by hand first"
              : "its nodes run again, without a further patch or reboot",
  };
  const maySkip =
    step?.kind === "power" || (verb === "patch" && step?.host && !(isOpen && !step.asks && step.unit !== step.host));
  return [
    { does: "see what ran, and its output", command: `muster log ${id}`, follows: "" },
    {
      does: isOpen
        ? "wait again, with the same timeout"
        : isHalfPatched
          ? `repair ${step.host}, then patch it again and continue`
          : "continue; a failed step is repeated",
      ...askFor({ do: "resume", target: id }),
      follows: "",
    },
    ...(maySkip ? [skip] : []),
    {
      does: "end the job here",
      ...askFor({ do: "abort", target: id }),
      follows:
        step?.kind === "power"
          ? "no further host is switched; nothing is undone"
          : "what is down stays down until you resume, or return its host",
    },
  ];
}

/** For one order on a screen. Lists leave this out, because it makes plans. */
export function addOrderAdvice(
  orchestrator: OrchestratorApi,
  order: Order,
  shown: OrderMessage,
  wallMs: number,
): OrderMessage {
  const { life, clusters } = order;
  if (life.is === "ended") {
    const isLatest = (cluster: string): boolean =>
      orchestrator.orders.all().find((one) => one.clusters.includes(cluster))?.id === order.id;
    const own = life.how === "done" ? [] : clusters.filter(isLatest);
    const next = own
      .values()
      .map((cluster) => adviseAfterWork(orchestrator, cluster, wallMs))
      .find((steps) => steps.length > 0);
    return { ...shown, next: [...(next ?? [])] };
  }
  if (!shown.pause || life.is !== "paused") return shown;
  const choices = adviseOnOrder(orchestrator, order, listChoices(order, life), wallMs);
  return { ...shown, pause: { ...shown.pause, choices } };
}
