/** Approvals by a second person: what waits, asking, approving and declining. */

import { z } from "zod";
import { name, ofCluster, planOptions, selector, startShape, words } from "./inputs.ts";
import { callRoute, type Route } from "./route.ts";

export const APPROVAL_ROUTES: readonly Route[] = [
  callRoute("GET", "/v1/approvals", {
    says: "What waits for a second person, and the last that were answered, newest first.",
    rpc: "ListApprovals",
    query: ofCluster.extend({ selector }),
  }),
  callRoute("GET", "/v1/approvals/{approval}", {
    says: "One approval, by the id of its plan.",
    rpc: "GetApproval",
  }),
  callRoute("POST", "/v1/approvals", {
    says: "Asks a second person to approve the plan that was shown. It starts as soon as somebody else approves it.",
    rpc: "AskApproval",
    body: z.strictObject({
      cluster: name.default("").describe("The cluster; or several in `clusters`."),
      clusters: z.array(name).max(256).default([]).describe("Of a job of several runs: its clusters."),
      verb: name.min(1).describe("stop, start, restart, roll or quiesce."),
      options: planOptions,
      ...startShape,
    }),
    status: 201,
    request: ({ plan: pin, ...asked }, { who }) => ({ ...asked, pin, who }),
  }),
  callRoute("POST", "/v1/approvals/{approval}/approve", {
    says: "Approves what somebody else asks for, which starts it.",
    rpc: "Approve",
    body: z.strictObject({ plan: name.min(1).describe("Id of the plan that was shown to you.") }),
    request: ({ approval, plan: shown }, { who }) => ({ approval, shown, who }),
  }),
  callRoute("POST", "/v1/approvals/{approval}/decline", {
    says: "Declines it, or withdraws what you have asked for yourself.",
    rpc: "Decline",
    body: z.strictObject({ reason: words.default("").describe("Why, told to the person who asks.") }),
  }),
];
