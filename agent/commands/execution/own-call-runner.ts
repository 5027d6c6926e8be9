/**
 * Runs inside the agent the commands that only set a proxy's state through its socket, and passes all others on. They are in the ledger like
 * any command, but end with the agent: then their outcome is `interrupted`, and the run sets that state again.
 */
import { appendFileSync } from "node:fs";
import { tryOr } from "../../../shared/errors.ts";
import { findOwnCall } from "../../host/own-call.ts";
import { ChangeSignal } from "./monitor.ts";
import type { Found, Runner } from "./runner.ts";

interface Call {
  found: Found;
  readonly changes: ChangeSignal;
  readonly cancel: AbortController;
}

export function addOwnCalls(runner: Runner, boot: string): Runner {
  const calls = new Map<string, Call>();
  return {
    ...runner,
    async start(request) {
      const { intent, argv, user, output } = request;
      const run = await findOwnCall(argv);
      if (!run) return await runner.start(request);
      const call: Call = { found: { is: "running" }, changes: new ChangeSignal(), cancel: new AbortController() };
      calls.set(intent.id, call);
      void run(user, call.cancel.signal).then(({ exit, stdout, stderr }) => {
        if (output !== null) tryOr(() => appendFileSync(output, stdout + stderr), undefined);
        call.found = { is: "exited", exitCode: exit };
        call.changes.notify();
      });
      return { started: "yes" };
    },
    async find(intent) {
      const found = calls.get(intent.id)?.found ?? (await runner.find(intent));
      if (found.is !== "absent" || intent.boot !== boot || !(await findOwnCall(intent.argv))) return found;
      return { is: "absent", reason: "the agent ended before it had recorded the result" };
    },
    async changed(intent, signal) {
      const call = calls.get(intent.id);
      if (!call) await runner.changed(intent, signal);
      else if (call.found.is === "running") await call.changes.next(signal);
    },
    async terminate(intent) {
      const call = calls.get(intent.id);
      call?.cancel.abort();
      return call ? call.found.is === "running" : await runner.terminate(intent);
    },
    async tidy(intent) {
      if (!calls.delete(intent.id)) await runner.tidy(intent);
    },
  };
}
