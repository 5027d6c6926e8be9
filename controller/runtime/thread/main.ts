/** Entry point of the controller's worker threads: parses a cluster file or makes a plan from the data that it is sent, and answers. */

import { parentPort, workerData } from "node:worker_threads";
import { parseClusterFile } from "../../../shared/cluster/inspect-cluster-file.ts";
import { BUILD } from "../../../shared/version.ts";
import type { Reading } from "../../cluster/observations/observation-reader.ts";
import { emptyObservations, freshObservations, observationKey } from "../../cluster/observations/observation-store.ts";
import { plan } from "../../cluster/plan/create-plan.ts";
import type { Plan, PlanRequest } from "../../cluster/plan/plan-types.ts";

/** A message to the thread. The readings for a plan are sent first, in `keep` messages, keyed by `observationKey`. */
export type ThreadMessage =
  | { readonly do: "keep"; readonly readings: readonly (readonly [string, Reading])[] }
  | { readonly do: "plan"; readonly request: Omit<PlanRequest, "readObservation"> }
  | { readonly do: "parse"; readonly text: string; readonly isNew: boolean };

// An upgrade may have replaced this file while the controller still runs its earlier build.
if (workerData !== BUILD) throw new Error(`the installed version is ${BUILD} by now`);

const readings = new Map<string, Reading>();

function makePlan(request: Omit<PlanRequest, "readObservation">): Plan {
  const { name } = request.cluster;
  const readMissing = freshObservations(emptyObservations(), name, { watermark: 0, maxAgeMs: 0, now: 0 });
  const readObservation = (node: string, probe: string): Reading =>
    readings.get(observationKey(name, node, probe)) ?? readMissing(node, probe);
  return plan({ ...request, readObservation });
}

parentPort?.on("message", (message: ThreadMessage) => {
  if (message.do === "keep") for (const [key, reading] of message.readings) readings.set(key, reading);
  else
    parentPort?.postMessage(
      message.do === "plan" ? makePlan(message.request) : parseClusterFile(message.text, message.isNew),
    );
});
