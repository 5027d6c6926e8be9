/** Reads and validates captures: YAML or JSON files of raw probe outputs from the hosts, for planning where no agent is installed. */
import { z } from "zod";
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { resolveNodeName } from "../../../shared/cluster/names.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { listNames, shorten } from "../../../shared/document/nearest.ts";
import { allowSpellings, type ReadDocument, readDocument } from "../../../shared/document/read.ts";
import { readText } from "../../../shared/document/read-text.ts";
import { InputError, type Problem } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { type ClusterRecord, EMPTY_CLUSTER_RECORD } from "./plan-types.ts";

const rawSchema = z.strictObject({ exit: z.int(), stdout: z.string(), stderr: z.string().default("") });

/** The recorded outputs, by node and then by probe. */
const outputsSchema = z.record(z.string(), z.record(z.string(), rawSchema));
const valuesSchema = z.record(z.string(), z.unknown());

/** A gate that a person overruled in a manual run, with all that its condition read. */
const disagreementSchema = z.strictObject({
  node: z.string(),
  condition: z.string(),
  recorded: z.strictObject({ baseline: valuesSchema, marks: valuesSchema, about: valuesSchema }),
  answers: outputsSchema,
});

/** What a node's agent said besides the outputs. */
const agentSchema = z.strictObject({
  /** Why each probe without a result had none, by probe. */
  failures: z.record(
    z.string(),
    z.strictObject({
      why: z.enum(["not-asked", "cannot-ask", "unknown", "stale"]),
      reason: z.string(),
      code: z.string().optional(),
    }),
  ),
  /** The result of the roll call. Its digest is left out if it was the same as the controller's. */
  rollCall: valuesSchema.optional(),
  /** The options that the agent has found or pinned. */
  options: valuesSchema.optional(),
});
export type CapturedAgent = z.infer<typeof agentSchema>;

const copySchema = z.object({
  node: z.string(),
  of: z.string().nullable(),
  by: z.array(z.number()),
  set: z.string().exactOptional(),
  atLeast: z.boolean(),
  endsAt: z.number().exactOptional(),
  says: z.string(),
});

/** The latest time that a Date can represent. */
const LAST_MS = 8.64e15;

/** The cluster record as a capture stores it. A start is planned from it. */
const clusterRecordSchema = z.object({
  bindings: z.record(
    z.string(),
    z.object({
      binding: z.string(),
      node: z.string(),
      identity: z.string().nullable(),
      detail: z.string(),
      atMs: z.number().min(0).max(LAST_MS),
      standing: z.enum(["seen", "confirmed-at-stop"]),
      run: z.string().nullable(),
      copies: z.array(copySchema).exactOptional(),
    }),
  ),
  baseline: z.record(z.string(), valuesSchema),
  debts: z.array(
    z.object({
      node: z.string(),
      what: z.string(),
      was: z.string(),
      paidBy: z.string(),
      run: z.string(),
      atMs: z.number(),
    }),
  ),
  takenDown: z.boolean(),
  isFirstBack: z.literal(true).exactOptional(),
});

type CapturedRecord = z.infer<typeof clusterRecordSchema>;

/** The part of a cluster's record that a capture contains. */
export const encodeCapturedRecord = (record: ClusterRecord): CapturedRecord =>
  clusterRecordSchema.parse({ ...record, takenDown: record.isStoppedOnPurpose });

export function decodeCapturedRecord(captured: CapturedRecord | undefined): ClusterRecord {
  if (!captured) return EMPTY_CLUSTER_RECORD;
  const { takenDown, ...record } = captured;
  return { ...record, isStoppedOnPurpose: takenDown };
}

/** @public Loaded by path in test/released/list-surface.ts. */
export const captureSchema = z.strictObject({
  cluster: z.string().min(1),
  /** When the capture was taken, for display. */
  taken: z.union([z.string(), z.number()]),
  /** `ssh` means that the capture script took it, which cannot do every check that an agent can. */
  over: z.literal("ssh").optional(),
  /** These four are written by `--anonymize`. The notes are for people. */
  notes: z.array(z.string()).optional(),
  clusterFile: z.string().optional(),
  disagreements: z.array(disagreementSchema).optional(),
  facts: clusterRecordSchema.optional(),
  /** What each node's agent reported besides the outputs, by node. */
  agents: z.record(z.string(), agentSchema).optional(),
  nodes: outputsSchema,
});

export type Capture = z.infer<typeof captureSchema>;

/** Loads a capture. Throws InputError with every problem: an unreadable file, a wrong format, or a capture of another cluster. */
export function loadCapture(file: string, cluster: Cluster, definition: Definition): Capture {
  return readCapture(file, readText(file, LIMITS.capture.bytes), cluster, definition);
}

/** The text of the cluster file that the capture contains. Throws InputError. */
export function loadClusterFileIn(file: string): string {
  const text = readText(file, LIMITS.capture.bytes);
  const { clusterFile } = readDocument(file, text, allowSpellings(captureSchema), LIMITS.capture).value;
  if (clusterFile !== undefined) return clusterFile;
  throw new InputError([{ file, line: 0, message: "this capture contains no cluster file", fix: "add -f FILE" }]);
}

export function readCapture(file: string, text: string, cluster: Cluster, definition: Definition): Capture {
  const document = readDocument(file, text, allowSpellings(captureSchema), LIMITS.capture);
  const problems = mismatches(document, cluster, definition);
  if (problems.length > 0) throw new InputError(problems.toSorted((a, b) => a.line - b.line));
  const nodes = Object.entries(document.value.nodes).map(([node, outputs]) => [
    resolveNodeName(cluster, node),
    outputs,
  ]);
  return { ...document.value, nodes: Object.fromEntries(nodes) };
}

function mismatches(
  { file, value, lineOf }: ReadDocument<Capture>,
  cluster: Cluster,
  definition: Definition,
): Problem[] {
  const problems: Problem[] = [];
  if (value.cluster.toLowerCase() !== cluster.name) {
    const message = `the capture is of the cluster "${value.cluster}", the plan of "${cluster.name}"`;
    problems.push({ file, line: lineOf(["cluster"]), message, fix: "give the capture of this cluster" });
  }
  const nodes = new Set(cluster.nodes.map((node) => node.name));
  const probes = new Set(Object.keys(definition.probes));
  const recorded = new Set<string>();
  for (const [node, outputs] of Object.entries(value.nodes)) {
    if (problems.length >= LIMITS.problems) break;
    const name = resolveNodeName(cluster, node);
    if (!nodes.has(name)) {
      const message = `the cluster declares no node "${shorten(node)}"`;
      problems.push({ file, line: lineOf(["nodes", node]), message, fix: `one of: ${listNames([...nodes])}` });
    } else if (recorded.has(name))
      problems.push({
        file,
        line: lineOf(["nodes", node]),
        message: `node ${name} is recorded twice`,
        fix: "keep one of them",
      });
    recorded.add(name);
    for (const probe of Object.keys(outputs)
      .filter((one) => !probes.has(one))
      .slice(0, LIMITS.problems)) {
      const message = `${definition.title} has no probe "${shorten(probe)}"`;
      problems.push({ file, line: lineOf(["nodes", node, probe]), message, fix: `one of: ${[...probes].join(", ")}` });
    }
  }
  return problems;
}
