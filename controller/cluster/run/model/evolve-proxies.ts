/**
 * Applies a run's proxy events to its state. Proxy commands are kept apart from `run.open`, because no node waits for their results. Pure.
 */
import type { ProxyWork, Run } from "./run.ts";
import type { RunEvent } from "./run-events.ts";

export const NO_PROXY_WORK: ProxyWork = { commands: [], floors: {}, drained: [], routed: -1, wasTakenOver: false };

export function evolveProxies(run: Run, event: Extract<RunEvent, { type: `prox${string}` }>): Run {
  const work = run.proxies ?? NO_PROXY_WORK;
  switch (event.type) {
    case "proxy-command-issued": {
      const { id, proxy, action, phase, parameters } = event;
      const command = {
        id,
        proxy,
        action,
        phase,
        parameters,
        pauses: run.pauses,
        epoch: run.epoch,
        ended: null,
        tail: [],
      };
      // New connections may have arrived since the last drain.
      const drained = action === "drain" ? [] : work.drained;
      return { ...run, proxies: { ...work, drained, commands: [...work.commands, command] } };
    }
    case "proxy-command-ended": {
      const { id, ended, tail, token } = event;
      const own = work.commands.find((command) => command.id === id);
      if (!own) return run;
      const commands = work.commands.map((command) => (command === own ? { ...own, ended, tail } : command));
      const proxies = { ...work, commands, floors: { ...work.floors, [own.proxy]: token } };
      // After a failed pause of a proxy, the next try comes seconds later, so the nodes are checked again.
      const hasFailed = own.action === "pause" && !(ended.outcome === "exited" && ended.code === 0);
      return { ...run, proxies, watermark: hasFailed ? token : run.watermark };
    }
    case "proxies-drained":
      return { ...run, watermark: event.token, proxies: { ...work, drained: [...work.drained, ...event.nodes] } };
    case "proxies-routed":
      return { ...run, proxies: { ...work, routed: event.phase } };
  }
}

export const noteTakeover = ({ plan, proxies = NO_PROXY_WORK }: Run): Pick<Run, "proxies"> =>
  plan.proxies ? { proxies: { ...proxies, wasTakenOver: true } } : {};

/** Forgets that the proxies were routed after this phase when it issues another command: a retried command may move the lead once more. */
export const noteCommand = ({ proxies }: Run, phase: number): Pick<Run, "proxies"> =>
  proxies?.routed === phase ? { proxies: { ...proxies, routed: phase - 1 } } : {};
