/** Formats a capture as the YAML document that `muster plan --capture` reads. Pure. */
import { stringify } from "yaml";
import type { CapturedNode } from "../../../shared/wire/generated/muster/controller/v1/CapturedNode.ts";

/** Probes without an answer are omitted: the reader of the capture then knows that they did not run. */
export function captureDocument(cluster: string, nodes: readonly CapturedNode[], form: "yaml" | "json"): string {
  const taken = new Date(nodes[0]?.takenMs ?? 0).toISOString();
  const outputs = nodes.map(({ node, probes }) => [
    node,
    Object.fromEntries(
      probes
        .filter(({ missing }) => missing === "")
        .map(({ probe, exit, stdout, stderr }) => [probe, { exit, stdout, stderr }]),
    ),
  ]);
  const document = { cluster, taken, nodes: Object.fromEntries(outputs) as Record<string, unknown> };
  if (form === "json") return `${JSON.stringify(document, null, 2)}\n`;
  // Listings stay blocks of lines as printed; long lines are never folded.
  return stringify(document, { lineWidth: 0, blockQuote: "literal" });
}

/** For display, one line per probe. */
export function missingLines(nodes: readonly CapturedNode[]): string[] {
  return nodes.flatMap(({ node, host, probes }) =>
    probes
      .filter(({ missing }) => missing !== "")
      .map(({ probe, missing }) => `left out: ${probe} of ${node}${host === node ? "" : ` on ${host}`}: ${missing}`),
  );
}

export const recorded = (nodes: readonly CapturedNode[]): number =>
  nodes.flatMap(({ probes }) => probes).filter(({ missing }) => missing === "").length;
