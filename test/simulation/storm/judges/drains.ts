/** A drained host belongs to the job that drained it: until its return, Muster starts, patches and reboots nothing there. */

import { JOURNAL_STREAM } from "../../../../controller/journal/streams.ts";
import type { StormSite } from "../storm-site.ts";
import { forgetLostOrders } from "./reused-ids.ts";

const DRAIN_RULES = /^(host-drained|drained-by-other)/;

export function judgeDrainedHosts({ stage, world, fault }: StormSite): void {
  /** By order: the hosts that it drains. */
  const drains = new Map<string, readonly string[]>();
  /** By host: the order whose caller was told that it may reboot the host at any moment. */
  const lent = new Map<string, string>();
  /** Runs and orders in which a person has overridden a drain. */
  const waived = new Set<string>();
  /** Those whose override takes the host from its job, which then has no return to make. */
  const taking = new Set<string>();
  /** Drains that NATS has lost whole, and of which the plan of a person's run has warned since. */
  const warnedOf = new Set<string>();
  const isLost = (order: string): boolean => stage.nats.all(JOURNAL_STREAM, `muster.journal.${order}.*`).length === 0;
  const noteOverrides = (log: string, rules: readonly string[]): void => {
    if (rules.some((rule) => DRAIN_RULES.test(rule))) waived.add(log);
    if (rules.includes("drained-by-other")) taking.add(log);
  };
  forgetLostOrders(stage, drains);
  stage.witness.onJobEvent.add((event, log) => {
    if ("steps" in event) {
      const hosts = event.steps.flatMap(({ host }) => host ?? []);
      noteOverrides(log, event.options.overrides);
      if (event.verb === "drain") drains.set(log, hosts);
      if (event.verb === "return") for (const host of hosts) lent.delete(host);
    }
    if (event.type === "order-ended" && event.how === "done")
      for (const host of drains.get(log) ?? []) lent.set(host, log);
  });
  stage.witness.onEvent.add((log, _n, event) => {
    if (event.type === "resumed") noteOverrides(log, event.accept);
    if (event.type !== "run-created") return;
    noteOverrides(log, event.plan.overrides ?? []);
    const isOfPerson = !["armed", "autostart"].includes(event.approval?.is ?? "");
    if (isOfPerson && event.plan.warnings.some((text) => text.includes("If it was a drain")))
      for (const order of [...lent.values()].filter(isLost)) warnedOf.add(order);
  });
  world.onCommand.add(({ host, action, kind, log }) => {
    const isIntrusive = kind === "start" || action === "patch" || action === "reboot";
    if (isIntrusive && log && taking.has(log)) lent.delete(host);
    const order = lent.get(host);
    if (!isIntrusive || !log || !order || waived.has(log)) return;
    const cause = `${log} ran ${action} on ${host}, which ${order} has drained`;
    if (!warnedOf.delete(order)) return fault(`drain: ${cause}`);
    stage.witness.excuse("drain-of-lost-run", { node: host, run: log, cause });
    lent.delete(host);
  });
}
