/** What a person can do about a paused order that switches power. Pure. */
import { askFor, type Choice } from "../../cluster/run/base/choice.ts";
import { isPower, type Order, type OrderPause, type PowerStep } from "../../store/jobs/order.ts";
import { mayCutPower } from "../../store/jobs/steps.ts";
import { listClusterChoices } from "../clusters/choices.ts";
import { listHostChoices } from "../hosts/choices.ts";

const listHardOffChoices = (order: Order, { rule, step }: OrderPause): Choice[] =>
  order.steps
    .filter(isPower)
    .filter((one) => mayCutPower(order, one) && (rule === "still-on" || step === one.index))
    .map(({ host }) => ({
      does: `cut the power of ${host}`,
      ...askFor({ do: "hard-off", target: order.id, node: host }),
      follows: "its nodes were seen stopped, but whatever its disks have not written yet is lost",
    }));

export function listPowerChoices(order: Order, pause: OrderPause): Choice[] {
  const step = order.steps[pause.step ?? -1];
  const usual = step?.kind === "power" ? listSwitchChoices(order, step) : listClusterChoices(order, pause);
  return pause.rule === "asked" ? usual : [...usual, ...listHardOffChoices(order, pause)];
}

function listSwitchChoices(order: Order, step: PowerStep): Choice[] {
  const follows =
    step.verb === "power-off"
      ? "it may stay on, and whatever runs there crashes if its power is cut"
      : "it may stay off, and then its nodes cannot be started";
  return listHostChoices(order, step, {
    skip: { follows },
    afterAbort: "no further host is switched; nothing is undone",
  });
}
