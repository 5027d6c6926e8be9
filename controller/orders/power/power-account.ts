/** What an order knows about the power of its hosts. Only a power device proves that a host is off. Pure. */
import type { PlanOptions } from "../../plan/plan-types.ts";
import { listed } from "../../run/model/truncate-evidence.ts";
import type { KnownPower, Order } from "../order.ts";

export const switchesPower = ({ powerOff, powerOn }: PlanOptions): boolean => powerOff === true || powerOn === true;
export const isPowerStep = (step?: { readonly verb: string }): boolean =>
  step?.verb === "power-off" || step?.verb === "power-on";

export function listHostPower(order: Order): (KnownPower & { readonly host: string })[] {
  return order.steps.flatMap((step, i) => {
    if (!isPowerStep(step)) return [];
    const { host = "", boot } = step;
    const known = order.power?.[i] ?? {
      // The power may have failed since the plan.
      power: "unconfirmed",
      stopped: false,
      detail: `not touched; its agent ${boot ? "answered" : "was silent"} when this was planned`,
    };
    return { host, ...known };
  });
}

/** ". Hosts off: a, b; on: c", to follow a verdict. Empty for an order that switches no power. */
export function summarizePower(order: Order): string {
  const steps = [...order.steps.entries()].filter(([, step]) => isPowerStep(step));
  const byPower = Map.groupBy(steps, ([i]) => order.power?.[i]?.power ?? "untouched");
  const parts = [...byPower].map(([power, hosts]) => `${power}: ${listed(hosts.map(([, { host = "" }]) => host))}`);
  return parts.length > 0 ? `. Hosts ${parts.sort().join("; ")}` : "";
}

/** Only a host with a device that was told to shut down, with its nodes seen stopped, and only once the order has paused. */
export function mayCutPower({ life, power, commands, skipped, hardOff }: Order, index: number): boolean {
  const command = commands?.get(index);
  if (!command?.hasDevice || command.last || skipped.has(index) || !power?.[index]?.stopped) return false;
  const isStuck = command.life.is === "running" || (command.action === "hard-off" && command.life.how === "failed");
  return isStuck && (life.is === "paused" || hardOff !== undefined);
}
