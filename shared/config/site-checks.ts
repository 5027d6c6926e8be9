/** `checks` in controller.yaml: how the site itself checks whether a cluster is well. Cluster files only name them. */

import { z } from "zod";
import { siteCheckName } from "../cluster/rollout.ts";
import { durationSchema } from "../definition/duration.ts";

const url = z
  .url({ protocol: /^https?$/, error: "write a URL that begins with https:// or http://" })
  .regex(/^[^/]*\/\/[^/@]*(\/|$)/, "leave the login out of the URL, and use tokenFile")
  .max(2_000);

const checkSchema = z.strictObject({
  /** It must answer a GET with 2xx. With `query`, the address of Prometheus. {cluster} stands for the cluster's name, and {ticket} for a ticket that it confirms. */
  url,
  /** PromQL. It must return at least one sample, and none that is 0 or NaN. */
  query: z.string().min(1).max(4_000).optional(),
  /** Its content is sent as a bearer token. */
  tokenFile: z.string().startsWith("/", "write the whole path of a file").optional(),
  /** How long a run waits for a pass before it pauses. */
  waits: durationSchema.refine((ms) => ms <= 3_600_000, "write at most 1h").prefault("1m"),
});

export const siteChecksSchema = z.record(siteCheckName, checkSchema);
export type SiteChecksConfig = z.infer<typeof siteChecksSchema>;
