/** A long history of orders: each drains one host of a cluster in a run, and patches it. */

import type { RunEvent } from "../../controller/cluster/run/model/run-events.ts";
import type { JobEvent } from "../../controller/store/jobs/job-events.ts";
import { finishedRuns } from "./finished-runs.ts";

type History = (order: number, cluster: string, run: number) => [log: string, event: JobEvent | RunEvent][];

/** Returns the events of one order and its run, in the order in which they are written. */
export async function endedJobs(): Promise<History> {
  const events = (await finishedRuns())(1);
  const [began, ended] = [events[0], events.at(-1)];
  if (began?.type !== "run-created" || ended?.type !== "run-ended") throw new TypeError("not a whole run");
  return (order, cluster, number) => {
    const [id, run, host, atMs] = [
      `order.${order}`,
      `${cluster}.${number}`,
      `${cluster}-${number % 20}`,
      order * 60_000,
    ];
    const options = { overrides: [], without: [], leader: null, hosts: [host] };
    const steps = [
      { cluster, verb: "drain", host, batch: host, after: [] },
      { cluster: "", verb: "patch", host, batch: host, after: [0] },
    ] as const;
    const asked = { verb: "patch", who: "ann", reason: "", ticket: "", onPause: "ask", key: `key-${order}` } as const;
    const command = { step: 1, id: `${id}/2/host/patch/1`, atMs: atMs + 1_000 };
    return [
      [id, { type: "order-created", atMs, job: id, clusters: [cluster], steps, options, ...asked }],
      [run, { ...began, atMs, run, cluster: { ...began.cluster, name: cluster }, parentJob: { id, step: 0 } }],
      [run, { ...ended, atMs: atMs + 1_000 }],
      [
        id,
        {
          type: "host-command-issued",
          ...command,
          host,
          action: "patch",
          attempt: 1,
          boot: "b",
          argv: [],
          withinMs: 9_000,
        },
      ],
      [
        id,
        {
          type: "host-command-ended",
          ...command,
          ended: { outcome: "exited", code: 0 },
          tail: [],
          how: "done",
          verdict: "patched",
        },
      ],
      [id, { type: "order-ended", atMs: atMs + 1_000, how: "done", verdict: "1 of 1 hosts patched" }],
    ];
  };
}
