/** `ticket` in a cluster file: what a change must name before it may take anything down. */
import { z } from "zod";
import { whole } from "../definition/options.ts";
import { tryOr } from "../errors.ts";
import { siteCheckName } from "./rollout.ts";

export const ticketSchema = z.strictObject({
  /** A regular expression that the whole ticket must match, such as CHG-[0-9]+. */
  pattern: z
    .string()
    .min(1)
    .max(200)
    .refine((pattern) => tryOr(() => whole(pattern), null) !== null, "write a regular expression, such as CHG-[0-9]+"),
  /** The check of controller.yaml that confirms it. There {ticket} stands for the ticket. */
  check: siteCheckName.optional(),
});
