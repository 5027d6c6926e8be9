/** What `muster apply` has stored, or would store. */
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { formatCount } from "../../../shared/text.ts";
import type { ApplyPreview } from "../../../shared/wire/generated/muster/controller/v1/ApplyPreview.ts";
import type { ApplyResponse } from "../../../shared/wire/generated/muster/controller/v1/ApplyResponse.ts";
import type { FileDifference } from "../../../shared/wire/generated/muster/controller/v1/FileDifference.ts";

export const renderApplied = (applied: ApplyResponse): string => renderCluster(applied, "stored as", []);

export function renderPreviews(previews: readonly ApplyPreview[]): string {
  const clusters = previews.map((preview) => {
    const details = preview.differences.map(describeDifference);
    if (preview.changed && details.length === 0) details.push("Only comments or layout differ.");
    return renderCluster(preview, "would be stored as", details);
  });
  const changed = previews.filter((preview) => preview.changed).length;
  return [
    ...clusters,
    `Nothing was stored. ${changed} of ${formatCount(previews.length, "cluster")} would change.`,
  ].join("\n");
}

function renderCluster({ cluster, changed, says }: ApplyResponse, stored: string, details: readonly string[]): string {
  const size = `${formatCount(cluster?.nodes ?? 0, "node")} on ${formatCount(cluster?.hosts ?? 0, "host")}`;
  return [
    `${cluster?.name ?? "?"}: ${changed ? stored : "unchanged, still"} version ${cluster?.version ?? "?"}, ${size}`,
    ...details.map((text) => `  ${sanitize(text)}`),
    ...says.map((text) => `! ${sanitize(text)}`),
  ].join("\n");
}

function describeDifference({ key, before, after }: FileDifference): string {
  if (before === "") return `+ ${key}: ${after}`;
  return after === "" ? `- ${key}: ${before}` : `~ ${key}: ${before} -> ${after}`;
}
