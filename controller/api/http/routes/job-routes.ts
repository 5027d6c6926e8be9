/** Several clusters in one request. */

import { z } from "zod";
import { LIMITS } from "../../../../shared/limits.ts";
import { PlanRefusedError } from "../problem.ts";
import { KEY_HEADER, keyIn, name, ofCluster, planOptions, startShape, words } from "./inputs.ts";
import { callRoute, type Route } from "./route.ts";

const jobShape = {
  clusters: z.array(name).max(LIMITS.names).default([]),
  all: z.boolean().default(false).describe("All known clusters; `clusters` is then left out."),
  selector: name.default("").describe("In place of `clusters`: those whose labels match, such as env=prod."),
  verb: name.min(1).describe("stop, start, restart or patch; drain or return, with `options.hosts`."),
  options: planOptions,
};

export const JOB_ROUTES: readonly Route[] = [
  callRoute("POST", "/v1/orders/plans", {
    says: "What a procedure of several clusters would do now, in the order of their needs. Changes nothing.",
    rpc: "PlanOrder",
    body: z.strictObject({
      ...jobShape,
      toRun: z.boolean().default(false),
      waitSeconds: z
        .int()
        .min(0)
        .max(LIMITS.planWaitSeconds)
        .default(0)
        .describe("While it is refused or another run has a cluster, plan again for so long."),
    }),
  }),
  callRoute("POST", "/v1/orders", {
    says: "Starts the job that was shown.",
    rpc: "StartOrder",
    body: z.strictObject({ ...jobShape, ...startShape }),
    headers: KEY_HEADER,
    status: 201,
    answers: "Order",
    request: ({ plan: pin, ...order }, context) => ({ ...order, pin, key: keyIn(context), who: context.who }),
    reply: ({ order: job, plan }) => {
      if (!job) throw new PlanRefusedError(plan?.plans.flatMap(({ refused }) => refused) ?? []);
      return { body: job, headers: { location: `/v1/orders/${job.id}` } };
    },
  }),
  callRoute("GET", "/v1/orders", {
    says: "The newest 50 jobs of several runs and every open one, newest first.",
    rpc: "ListOrders",
    query: ofCluster.extend({ open: z.stringbool().default(false).describe("Only those that have not ended.") }),
  }),
  callRoute("GET", "/v1/orders/{order}", {
    says: "A job such as order.7, with the run of each cluster.",
    rpc: "GetOrder",
  }),
  callRoute("POST", "/v1/orders/{order}/{what}", {
    says: "Asks something of such a job: pause, resume, retry, skip, abort, or hard-off for a host whose shutdown hangs.",
    rpc: "AskOrder",
    body: z.strictObject({
      reason: words.default("").describe("Why, for the log."),
      cluster: name
        .default("")
        .describe(
          "For retry and skip: the cluster of the step; of a patch or a power step, and for hard-off, the host.",
        ),
      accept: z.array(name).default([]).describe("For resume: the rule of the job's pause, to go against it."),
    }),
  }),
];
