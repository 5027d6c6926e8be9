/** Clusters behind the real API handlers, with a controller and agents in virtual time. */
import { expect } from "vitest";
import { fleetHandlers } from "../../../../controller/api/fleet-service.ts";
import { localCalls } from "../../../../controller/api/local-calls.ts";
import type { Orchestrator } from "../../../../controller/server/orchestrator.ts";
import { LOCAL } from "../../../../shared/identity/caller.ts";
import { silentLogger } from "../../../../shared/log.ts";
import type { RequestOf, UnaryMethod } from "../../../../shared/wire/fleet-methods.ts";
import { type SharedCluster, SharedHosts, writeSharedCluster } from "../../../simulation/cases/shared-hosts.ts";
import { dice } from "../../../simulation/kernel/dice.ts";

/** In May 2027, whose Saturdays are the 1st, 8th and 15th. It begins at noon on the 1st. */
export async function openFleet(...clusters: SharedCluster[]) {
  const world = new SharedHosts(clusters, { dice: dice(1), controllers: 1, looksOnBeat: true });
  const { stage } = world;
  const ran: string[] = [];
  world.onCommand = (host, action, node) => /stop|start|patch/.test(action) && ran.push(`${action} ${node ?? host}`);
  const office = () => stage.leader?.office as Orchestrator;
  const until = async (holds: () => boolean) => {
    expect(await stage.clock.until(() => stage.leader !== null && holds(), 600_000), String(holds)).toBe(true);
    expect(stage.witness.faults).toEqual([]);
  };
  const call = async <M extends UnaryMethod>(method: M, request: RequestOf<M>) => {
    await until(() => true);
    const handlers = fleetHandlers(office(), silentLogger(), new AbortController().signal, stage.leader?.process.clock);
    const answer = localCalls(
      () => {},
      (name) => handlers[name],
    ).call(method, Object.assign({ who: "ann" }, request), LOCAL);
    const settled: unknown[] = [];
    void Promise.allSettled([answer]).then((result) => settled.push(result));
    await until(() => settled.length > 0);
    return await answer;
  };
  const apply = (cluster: SharedCluster, more = "") =>
    call("Apply", { file: "f", text: writeSharedCluster(cluster) + more });
  const setTime = (time: string) => world.setWall(Date.parse(`2027-05-${time}Z`));
  setTime("01T12:00");
  for (const cluster of clusters) await apply(cluster);
  return {
    ...{ world, ran, call, apply, until, setTime, office },
    order: (verb: string, options: object, reason = "") =>
      call("StartOrder", { verb, all: !("hosts" in options), options, reason }),
    run: async (verb: string, options: object = {}, reason = "") => {
      const answer = await call("StartRun", { cluster: "store", verb, options, reason });
      await until(() => office().openRuns("store").length === 0);
      return answer;
    },
    /** The order after some turns of the executor. */
    read: async (order = "order.1") => {
      await stage.pass(6_000);
      return await call("GetOrder", { order });
    },
    reaches: (life: string, id = "order.1") => until(() => office().jobs.find(id)?.status.is === life),
    isWhole: () => Object.keys(stage.scene.hosts).every(world.isUp),
  };
}
