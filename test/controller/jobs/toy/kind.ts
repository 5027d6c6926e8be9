/** A kind of job that only tests have. `bounce` stops and starts its clusters, one after the other. */

import { askFor } from "../../../../controller/cluster/run/base/choice.ts";
import type { JobKind } from "../../../../controller/jobs/engine/kind.ts";
import { digestPlan } from "../../../../controller/jobs/engine/planned-job.ts";
import { BASE_POLICY } from "../../../../controller/jobs/engine/policy.ts";
import { readVerb } from "../../../../shared/verbs.ts";

const BOUNCE = readVerb("bounce");

export const TOY: JobKind = {
  takes: ({ verb }) => verb === BOUNCE,
  selectRunOptions: ({ options }) => options,
  plan: async ({ planner }, { clusters, options }) => {
    const plans = await Promise.all(clusters.map((cluster) => planner.plan(cluster, "restart", options)));
    const steps = clusters
      .flatMap((cluster) => (["stop", "start"] as const).map((verb) => ({ cluster, verb })))
      .map((step, i) => ({ ...step, after: i === 0 ? [] : [i - 1] }));
    return { id: digestPlan(steps), verb: BOUNCE, steps, plans, warnings: [] };
  },
  selectPolicy: () => ({ ...BASE_POLICY, conclude: ({ clusters }) => ["done", `Bounced ${clusters.join(", ")}`] }),
  listChoices: ({ id }) => [{ does: "bounce on", ...askFor({ do: "resume", target: id }), follows: "" }],
  listResumes: () => [],
};
