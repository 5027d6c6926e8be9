/** The agent's service as in production, on a disk in memory and with commands that only seem to run. */
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { agentService } from "../../agent/api/service.ts";
import { Commands } from "../../agent/commands/commands.ts";
import type { Runner } from "../../agent/commands/execution/runner.ts";
import { Fence } from "../../agent/commands/fence.ts";
import { ClosedRuns } from "../../agent/commands/ledger/closed-runs.ts";
import { Ledger } from "../../agent/commands/ledger/ledger.ts";
import { systemAccounts } from "../../agent/host/accounts.ts";
import { findPace } from "../../agent/probes/probe-pace.ts";
import { KnownNodes } from "../../agent/report/known-nodes.ts";
import { Observer } from "../../agent/report/observer.ts";
import { systemClock } from "../../shared/clock.ts";
import { readDefinition } from "../../shared/definition/load-definition.ts";
import { MusterError } from "../../shared/errors.ts";
import { silentLogger } from "../../shared/log.ts";
import { encodeObservation } from "../../shared/state/observation.ts";
import { DEFINITION } from "../agent/support/agent-process.ts";
import { FaultyDisk } from "../agent/support/faulty-disk.ts";

const runner: Runner = {
  name: "detached",
  start: async () => ({ started: "yes" }),
  find: async () => ({ is: "running" }),
  changed: (_, signal) => systemClock.sleep(1000, signal).catch(() => {}),
  terminate: async () => false,
  tidy: async () => {},
  close: () => {},
};

export async function agentHandlers(): Promise<(method: string) => unknown> {
  const definition = readDefinition("toy", DEFINITION);
  const folder = mkdtempSync(join(tmpdir(), "muster-fuzz-"));
  const disk = new FaultyDisk();
  const log = silentLogger();
  const fence = await Fence.open(disk, "/s");
  const instance = { boot: "b", start: "s" };
  const commands = await Commands.open({
    ledger: await Ledger.open(disk, "/l"),
    closed: await ClosedRuns.open(disk, "/s"),
    fence,
    runner,
    disk,
    clock: systemClock,
    log,
    boot: instance.boot,
    accounts: systemAccounts(),
    rules: { definitions: new Map([["toy", definition]]), pinnedOptions: {}, rehearsal: {} },
    outputs: folder,
  });
  const probes = new Observer({
    host: "h",
    instance,
    wall: () => 1,
    probe: async () => ({ yields: { result: "unknown", reason: "a test" } }),
    probesOf: () => ["services"],
    paceOf: (_, probe) => findPace(definition, probe),
    runsCommand: () => false,
    digestOf: () => definition.digest,
    send: encodeObservation,
    nodes: new KnownNodes(join(folder, "nodes.json")),
    heartbeat: { requestInterval: () => {} },
  });
  const identity = { host: "h", version: "1", digests: {}, runner: "detached" as const, ...instance };
  const hostFacts = () => Promise.reject(new MusterError("internal", "a test"));
  const { handlers } = agentService({ identity, fence, commands, probes, hostFacts, log });
  return typeof handlers === "function" ? handlers : (method) => handlers[method];
}
