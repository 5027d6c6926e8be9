/** Answers `muster ok-to-stop` from cluster files and captures, without controller and agents. */
import { loadCluster } from "../../../shared/cluster/load-cluster.ts";
import { noObservations } from "../../cluster/observations/observation-reader.ts";
import { loadCapture } from "../../cluster/plan/capture-file.ts";
import { captureReader } from "../../cluster/plan/capture-reader.ts";
import { EMPTY_CLUSTER_RECORD } from "../../cluster/plan/plan-types.ts";
import { probesOf } from "../../cluster/plan/required-probes.ts";
import { needsOf } from "../../cluster/related/needs.ts";
import {
  decideOkToStop,
  findClustersOn,
  type ObservedCluster,
  type StopVerdict,
} from "../../cluster/related/ok-to-stop.ts";
import { UsageError } from "../context/exit-codes.ts";
import { knownProducts } from "./known-products.ts";

/** Each capture belongs to the file at the same position. Throws InputError, UsageError. */
export function decideFromFiles(
  hosts: readonly string[],
  files: readonly string[],
  captures: readonly string[],
): StopVerdict {
  if (captures.length > files.length)
    throw new UsageError("each --capture needs its cluster file", "Write -f FILE --capture FILE for each cluster.");
  const fleet = files.map((file, i) => readCluster(file, captures[i]));
  const clusters = findClustersOn(fleet, hosts);
  const needs = needsOf(fleet.map(({ cluster }) => cluster));
  const verdict = decideOkToStop({ hosts, drained: new Set(), clusters, needs });
  const limit = "From files: other clusters, open runs and drained hosts are not known.";
  return { ...verdict, notes: [...verdict.notes, ...clusters.flatMap(({ notes }) => notes), limit] };
}

function readCluster(file: string, captureFile: string | undefined): ObservedCluster & { notes: string[] } {
  const { cluster, definition } = loadCluster(file, knownProducts(file));
  const common = { cluster, definition, clusterRecord: EMPTY_CLUSTER_RECORD, busy: null };
  if (captureFile === undefined) {
    const notes = [`${cluster.name}: without --capture every node is unknown`];
    return { ...common, probing: "none", readObservation: noObservations, notes };
  }
  const capture = loadCapture(captureFile, cluster, definition);
  const read = captureReader(capture, definition);
  const recorded = new Set(Object.values(capture.nodes).flatMap((probes) => Object.keys(probes)));
  const lacking = new Set(
    cluster.nodes.flatMap((node) => probesOf(definition, node)).filter((probe) => !recorded.has(probe)),
  );
  return {
    ...common,
    probing: "capture",
    // A probe that no node has may be newer than the capture, and is passed over as in a plan. Any other gap is a node that did not answer.
    readObservation: (node, probe) => {
      const reading = read(node, probe);
      if (reading.seen || reading.why !== "not-looked") return reading;
      const isRecorded = Object.keys(capture.nodes[node] ?? {}).length > 0;
      return isRecorded && lacking.has(probe) ? reading : { ...reading, why: "unknown" };
    },
    notes: lacking.size > 0 ? [`${cluster.name}: not in the capture, so not checked: ${[...lacking].join(", ")}`] : [],
  };
}
