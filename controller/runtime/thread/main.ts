/** Entry point of the controller's second thread: does one pure job with the data that it is sent, and answers with the result. */

import { parentPort, workerData } from "node:worker_threads";
import { parseClusterFile } from "../../../shared/cluster/inspect-cluster-file.ts";
import { BUILD } from "../../../shared/version.ts";
import type { Reading } from "../../cluster/observations/observation-reader.ts";
import { emptyObservations, freshObservations, observationKey } from "../../cluster/observations/observation-store.ts";
import { plan } from "../../cluster/plan/create-plan.ts";
import type { Plan, PlanRequest } from "../../cluster/plan/plan-types.ts";

/** The readings of a plan come before it, by `observationKey`. */
export type ThreadMessage =
  | { readonly do: "keep"; readonly readings: readonly (readonly [string, Reading])[] }
  | { readonly do: "plan"; readonly request: Omit<PlanRequest, "readObservation"> }
  | { readonly do: "parse"; readonly text: string; readonly isNew: boolean };

// An update replaces the files of a controller that still runs.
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
