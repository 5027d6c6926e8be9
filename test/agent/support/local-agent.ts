/** The commands and probes of an agent within the test's process, with real child processes. */
import { mkdirSync } from "node:fs";
import { onTestFinished } from "vitest";
import { Commands } from "../../../agent/commands/commands.ts";
import { detachedRunner } from "../../../agent/commands/execution/detached-runner.ts";
import { systemProcessTable } from "../../../agent/commands/execution/process-table.ts";
import { Fence } from "../../../agent/commands/fence.ts";
import { ClosedRuns } from "../../../agent/commands/ledger/closed-runs.ts";
import { systemDisk as disk } from "../../../agent/commands/ledger/disk.ts";
import { Ledger } from "../../../agent/commands/ledger/ledger.ts";
import { NodeGuard } from "../../../agent/commands/node-guard.ts";
import { IntrusiveJobs, JOB_ID_PREFIX } from "../../../agent/probes/intrusive/intrusive-jobs.ts";
import { JobFiles } from "../../../agent/probes/intrusive/job-files.ts";
import { runProbe } from "../../../agent/probes/run-probe.ts";
import { type Clock, systemClock } from "../../../shared/clock.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { createLogger } from "../../../shared/log.ts";
import { node, ports } from "../probes/support.ts";

const FENCE = { journal: "journal-1", epoch: 1, controller: "test" };

export async function openAgent(
  state: string,
  toy: Definition,
  boot = "boot-1",
  clock: Clock = systemClock,
  observeOnly = false,
) {
  const stopping = new AbortController();
  const { signal } = stopping;
  const outputs = `${state}/commands`;
  mkdirSync(outputs, { recursive: true });
  const ledger = await Ledger.open(disk, `${state}/ledger`, 8);
  const fence = await Fence.open(disk, state);
  await fence.check(FENCE);
  const files = new JobFiles(`${state}/intrusive`);
  const recordPath = (id: string) => (id.startsWith(JOB_ID_PREFIX) ? files.track(id) : ledger.path(id));
  const runner = detachedRunner({ disk, clock, processes: systemProcessTable, boot, recordPath });
  const common = { runner, guard: new NodeGuard(observeOnly), boot, clock, log: createLogger("silent", {}) };
  const intrusive = await IntrusiveJobs.open({ ...common, files, signal });
  const rules = ports({ definitions: new Map([["toy", toy]]), intrusive });
  const closed = await ClosedRuns.open(disk, state);
  const commands = await Commands.open({
    ...common,
    ledger,
    closed,
    fence,
    rules,
    accounts: rules.accounts,
    disk,
    outputs,
  });
  const stop = async () => {
    stopping.abort();
    await commands.stop();
  };
  onTestFinished(stop);
  const idOf = (action: string) => `toys.1/1/toy-1/${action}/1`;
  return {
    intrusive,
    stop,
    probe: (name: string, forStart = false, of = node()) => runProbe(of, name, rules, signal, false, forStart),
    execute: (action: string) => commands.execute(FENCE, { id: idOf(action), node: node(), action, parameters: {} }),
    /** Waits for its end. */
    readOutput: async (action: string) => {
      let text = "";
      for await (const { output } of commands.watch(idOf(action), 0, signal)) text += output;
      return text;
    },
  };
}
