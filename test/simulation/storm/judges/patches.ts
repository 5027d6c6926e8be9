/** A patch that is done has reached each of its hosts, and none twice. */

import type { StormSite } from "../storm-site.ts";
import { forgetLostOrders } from "./reused-ids.ts";

interface SeenPatch {
  readonly hosts: readonly (string | undefined)[];
  /** The hosts that it still owes a patch. */
  readonly due: Set<string>;
  /** Those whose patch it has seen succeed. */
  readonly patched: Set<string>;
}

export function judgePatches({ stage, world, fault }: StormSite): void {
  const patches = new Map<string, SeenPatch>();
  world.onCommand.add(({ host, action, log }) => {
    const patch = action === "patch" ? patches.get(log ?? "") : undefined;
    if (patch?.patched.has(host)) fault(`once: ${log} patches ${host} again`);
    patch?.due.delete(host);
  });
  forgetLostOrders(stage, patches);
  stage.witness.onJobEvent.add((event, log) => {
    if ("steps" in event && event.verb === "patch") {
      const isOwed = (host: string): boolean => !(world.current.has(host) && world.tellsOfUpdates.has(host));
      const named = event.options.resumes || event.options.undo ? [] : (event.options.hosts ?? []);
      patches.set(log, {
        hosts: event.steps.map(({ host }) => host),
        due: new Set(named.filter(isOwed)),
        patched: new Set(),
      });
    }
    const patch = patches.get(log);
    if (!patch) return;
    if (event.type === "order-skipped") patch.due.clear();
    if (event.type === "host-command-ended" && event.how === "done" && event.id.includes("/patch/"))
      patch.patched.add(patch.hosts[event.step] ?? "");
    if (event.type === "order-ended" && event.how === "done" && patch.due.size > 0)
      fault(`patch: ${log} is done, and ${[...patch.due]} was not patched`);
  });
}
