/** The simulated site whose orders a release has recorded, and what its screens show of them. See test/fixtures/released/README.md. */
import { join } from "node:path";
import { fleetHandlers } from "../../controller/api/fleet-service.ts";
import { localCalls } from "../../controller/api/local-calls.ts";
import { renderLog } from "../../controller/cli/output/log/render-log.ts";
import { renderTimeline } from "../../controller/cli/output/log/render-timeline.ts";
import { renderJob } from "../../controller/cli/output/run/render-job.ts";
import { systemClock } from "../../shared/clock.ts";
import { LOCAL } from "../../shared/identity/caller.ts";
import { silentLogger } from "../../shared/log.ts";
import type { RequestOf, UnaryMethod } from "../../shared/wire/fleet-methods.ts";
import { PatchDesk } from "../simulation/cases/patch-desk.ts";
import { type SharedCluster, SharedHosts } from "../simulation/cases/shared-hosts.ts";
import { dice } from "../simulation/kernel/dice.ts";

export const RECORDING = join(import.meta.dirname, "../fixtures/released/9ecb3e5-orders");

export const CLUSTERS: readonly SharedCluster[] = [
  { name: "db", product: "etcd", hosts: ["h1", "h2", "h3"] },
  { name: "app", product: "etcd", hosts: ["h4"], needs: ["store"] },
  { name: "store", product: "etcd", hosts: ["h5"] },
  { name: "nightly", product: "etcd", hosts: ["h6"], windows: { zone: "UTC", open: ["Sat 22:00 for 1h"] } },
];

export interface Recording {
  readonly wallMs: number;
  /** By stream: its subjects and messages, in Base64. */
  readonly streams: Record<string, [subject: string, message: string][]>;
  /** By host and path: the files of its agent, in Base64. Null for a folder. */
  readonly disks: Record<string, Record<string, string | null>>;
}

export function openSite(): { readonly world: SharedHosts; readonly desk: PatchDesk } {
  const world = new SharedHosts(CLUSTERS, { dice: dice(1), controllers: 1 });
  return { world, desk: new PatchDesk(world.stage) };
}

/** Calls the API of the leader, whose wall clock shows `wallMs`. */
export function callAt<M extends UnaryMethod>(desk: PatchDesk, wallMs: number, method: M, request: RequestOf<M>) {
  return desk.call((office) => {
    const clock = { ...systemClock, wall: () => wallMs };
    const handlers = fleetHandlers(office, silentLogger(), new AbortController().signal, clock);
    return localCalls(
      () => undefined,
      (name) => handlers[name],
    ).call(method, request, LOCAL);
  });
}

/** `muster why`, `log` and `timeline` of an order, and the JSON of the first. */
export async function showOrder(desk: PatchDesk, wallMs: number, id: string): Promise<string> {
  const style = { width: 160, colour: false };
  const job = await callAt(desk, wallMs, "GetOrder", { order: id });
  const log = await callAt(desk, wallMs, "GetLog", { run: id });
  const timeline = await callAt(desk, wallMs, "GetTimeline", { run: id });
  const screens = [renderJob(job, wallMs, style), renderLog(log, style), renderTimeline(timeline, style)];
  return `${screens.join("\n\n")}\n\n${JSON.stringify(job)}\n`;
}
