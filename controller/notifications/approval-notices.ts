/** Changes that wait for a second person's approval. Pure. */
import { sanitize } from "../../shared/parsers/sanitize.ts";
import { lifeNow } from "../approvals/approval.ts";
import type { OrchestratorApi } from "../orchestrator/orchestrator-api.ts";
import { listed } from "../run/model/truncate-evidence.ts";
import type { Notice } from "./notice.ts";

export function approvalNotices({ approvals }: Pick<OrchestratorApi, "approvals">, wallMs: number): Notice[] {
  return approvals.all().flatMap((approval): Notice[] => {
    const { id, wants, askedAtMs } = approval;
    const [cluster] = wants.clusters;
    if (cluster === undefined || lifeNow(approval, wallMs).is !== "waiting") return [];
    const why = [wants.reason, wants.ticket].filter((part) => part !== "").join(", ");
    const hosts = wants.options.hosts?.length ? ` on ${listed(wants.options.hosts)}` : "";
    return [
      {
        // The same plan may be asked for again.
        ...{ id: `approval/${id}/${askedAtMs}`, event: "approval-wanted", cluster, run: null, over: false },
        severity: "warning",
        title: `${sanitize(wants.who)} asks for approval: ${wants.verb} ${wants.clusters.join(", ")}${hosts}`,
        text: sanitize(why) || "No reason was given.",
        command: `muster approve ${id}`,
        page: `/approvals/${id}`,
        atMs: askedAtMs,
      },
    ];
  });
}
