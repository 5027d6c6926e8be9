/** The deliberate bugs that only a cluster behind proxies shows. */

import type { DecisionInput } from "../../../controller/cluster/run/base/decision.ts";
import { decide } from "../../../controller/cluster/run/decide/decide-run.ts";
import type { Run } from "../../../controller/cluster/run/model/run.ts";
import { type Flaws, sound, soundController } from "./flaws.ts";

const misled = (change: (run: Run, input: DecisionInput) => [Run, DecisionInput]): Flaws => ({
  ...sound,
  controller: () => ({ ...soundController, think: (run, input) => decide(...change(run, input)) }),
});

export const proxyBugs: Readonly<Record<string, Flaws>> = {
  // Once the leader has its command, it does not know that the pause was its own.
  "forget-to-resume": misled((run, input) => {
    const isPast = run.phases.some(
      ({ plan, steps }) => plan.proxies?.interrupts && [...steps.values()].some(({ is }) => is !== "ahead"),
    );
    const commands = run.proxies?.commands.filter(({ action }) => action !== "pause" || !isPast) ?? [];
    return [run.proxies ? { ...run, proxies: { ...run.proxies, commands } } : run, input];
  }),
  "forget-to-drain": misled((run, { proxies = [], ...input }) => [
    run,
    { ...input, proxies: proxies.map((one) => ({ ...one, proxy: { ...one.proxy, backends: [] } })) },
  ]),
  // A person has waived one of them.
  "waive-every-proxy": misled((run, input) => [
    run,
    run.overrides.some(({ rule }) => rule === "proxy-unusable") ? { ...input, proxies: [] } : input,
  ]),
  // What an earlier run has drained.
  "forget-to-put-back": misled((run, input) => [
    { ...run, debts: run.debts.filter((debt) => debt.run === run.id) },
    input,
  ]),
};
