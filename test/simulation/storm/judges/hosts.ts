/** No host is patched, rebooted or shut down under a running node, or under a task. */

import type { StormSite } from "../storm-site.ts";

const judged = new WeakSet<StormSite>();

/** Several features need this judge, which joins a site only once. */
export function judgeHostCommands(site: StormSite): void {
  if (judged.has(site)) return;
  judged.add(site);
  const { world } = site;
  /** Hosts whose patch has lost its unit. No agent sees that it still runs, and a person's resume repeats it. */
  const interrupted = new Set<string>();
  const hostOf = new Map<string, string>();
  site.stage.witness.onJobEvent.add((event) => {
    if (event.type === "host-command-issued") hostOf.set(event.id, event.host);
    if (event.type === "host-command-ended" && event.ended.outcome === "interrupted")
      interrupted.add(hostOf.get(event.id) ?? "");
  });
  world.onCommand.add(({ host, node, action }) => {
    if (node !== null) return;
    const running = world.listNodesOn(host).filter((one) => !world.isStopped(one));
    if (running.length > 0) site.fault(`host: the ${action} of ${host} began while ${running} ran`);
    if (interrupted.delete(host)) {
      if (world.isBusy(host))
        site.stage.witness.excuse("command-interrupted", { node: host, run: null, cause: "its unit had vanished" });
      return;
    }
    world.judgeIdle(host, `host: the ${action} of ${host} began while a task or patch ran there`);
  });
}
