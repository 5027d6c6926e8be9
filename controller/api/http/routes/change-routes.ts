/** What changes something: plans that are run, what people ask of a run, cluster files, the UPS. */

import { z } from "zod";
import { MusterError } from "../../../../shared/errors.ts";
import { LIMITS } from "../../../../shared/limits.ts";
import { ROLES } from "../../../../shared/roles.ts";
import { PlanRefusedError } from "../problem.ts";
import { KEY_HEADER, keyIn, name, planOptions, startShape, words } from "./inputs.ts";
import { callRoute, type Route } from "./route.ts";

const verb = name.min(1).describe("stop, start, restart, roll or quiesce; GET /v1/products lists them.");
const reason = words.default("").describe("Why, for the log.");

export const CHANGE_ROUTES: readonly Route[] = [
  callRoute("PUT", "/v1/clusters", {
    says: "Stores a cluster file, as `muster apply` does.",
    rpc: "Apply",
    body: z.strictObject({
      file: name.min(1).describe("Its name, for errors."),
      text: z.string().max(LIMITS.clusterFile.bytes).describe("All of it, as YAML."),
    }),
  }),
  {
    method: "PUT",
    path: "/v1/clusters/{cluster}",
    says: "Stores the body as this cluster's file. A dry run also answers with the `differences`.",
    rpc: "Apply",
    name: "putCluster",
    query: z.strictObject({ dryRun: z.stringbool().default(false).describe("Stores nothing.") }),
    body: z.strictObject({ text: z.string() }),
    takesFile: true,
    headers: {
      "If-None-Match": "Only *: there must be no stored file. Otherwise the answer is 412.",
      "If-Match":
        'The version of the stored file, as in its ETag; "0" if there must be none. Otherwise the answer is 412.',
    },
    status: 200,
    answer: {
      is: "reply",
      reply: async ({ cluster, text, dryRun }, { calls, caller, who, header }) => {
        const request = {
          name: String(cluster),
          file: `${cluster}.yaml`,
          text: String(text),
          who,
          ifVersion: readVersionCondition(header("if-match"), header("if-none-match")),
        };
        const body = await calls.call(dryRun ? "PreviewApply" : "Apply", request, caller);
        return { status: 200, body, headers: dryRun ? {} : { etag: `"${body.cluster?.version}"` } };
      },
    },
  },
  callRoute("POST", "/v1/tokens", {
    says: "Makes a token with which many hosts can join at this controller.",
    rpc: "Invite",
    body: z.strictObject({
      pattern: name.min(1).describe("Of the hosts' names, such as db-*.example.com."),
      count: z.int().min(1).max(LIMITS.agents).describe("How many hosts it admits."),
      expires: name.default("").describe("How long it is valid: by default 24h, at most 90d."),
    }),
    status: 201,
    request: ({ pattern, ...limits }, { who }) => ({ ...limits, kind: "agent", name: pattern, who }),
  }),
  callRoute("POST", "/v1/api-tokens", {
    says: "Makes a bearer token for a program, which is shown only here. It replaces a token of the same name.",
    rpc: "CreateApiToken",
    body: z.strictObject({
      name: name.min(1),
      role: z.enum(ROLES),
      clusters: z.array(name).max(LIMITS.names).default([]).describe("For which the role counts. Default: all."),
      expires: name.min(1).describe("How long it is valid, such as 90d; at most 400d."),
    }),
    status: 201,
    request: ({ clusters: scope, ...token }, { who }) => ({ ...token, scope, who }),
  }),
  callRoute("DELETE", "/v1/tokens/{id}", {
    says: "Withdraws a token. Hosts that have joined stay.",
    rpc: "WithdrawToken",
  }),
  callRoute("DELETE", "/v1/clusters/{cluster}", {
    says: "Removes a cluster. Keeps its history and does not touch its database.",
    rpc: "RemoveCluster",
    query: z.strictObject({
      reason,
      holds: z
        .enum(["keep", "lift"])
        .optional()
        .describe("Required while Muster holds its units. After lift, a boot may start them in any order."),
    }),
    request: (input, { who }) => ({ name: input.cluster, reason: input.reason, holds: input.holds ?? "", who }),
  }),
  callRoute("POST", "/v1/clusters/{cluster}/plans", {
    says: "What a procedure would do now. Checks every node and changes nothing. A refused plan says what would make it pass.",
    rpc: "MakePlan",
    body: z.strictObject({
      verb,
      options: planOptions,
      toRun: z.boolean().default(false).describe("It will be run: fail at once if another run has the cluster."),
      byHand: z.boolean().default(false).describe("Also say how to do each phase by hand."),
    }),
  }),
  callRoute("POST", "/v1/clusters/{cluster}/runs", {
    says: "Starts the plan that was shown. Its options must be the same.",
    rpc: "StartRun",
    body: z.strictObject({ verb, options: planOptions, ...startShape }),
    headers: KEY_HEADER,
    status: 201,
    answers: "Run",
    request: ({ plan: pin, ...run }, context) => ({ ...run, pin, key: keyIn(context), who: context.who }),
    reply: ({ run, plan }) => {
      if (!run) throw new PlanRefusedError(plan?.refused ?? []);
      return { body: run, headers: { location: `/v1/runs/${run.id}` } };
    },
  }),
  callRoute("POST", "/v1/runs/{run}/pause", {
    says: "Issues no further command. Running commands continue.",
    rpc: "Pause",
    body: z.strictObject({ reason }),
  }),
  callRoute("POST", "/v1/runs/{run}/resume", {
    says: "Resumes a paused run.",
    rpc: "Resume",
    body: z.strictObject({
      accept: z.array(name).max(LIMITS.names).default([]).describe("What the pause asks to accept: RULE or RULE:NODE."),
      reason,
    }),
  }),
  callRoute("POST", "/v1/runs/{run}/abort", {
    says: "Ends a run where it stands.",
    rpc: "Abort",
    body: z.strictObject({ reason }),
  }),
  callRoute("POST", "/v1/runs/{run}/retry", {
    says: "Runs the command on a node again.",
    rpc: "Retry",
    body: z.strictObject({ node: name.min(1) }),
  }),
  callRoute("POST", "/v1/runs/{run}/skip", {
    says: "Continues without a node.",
    rpc: "Skip",
    body: z.strictObject({ node: name.min(1), reason }),
  }),
  callRoute("POST", "/v1/clusters/{cluster}/accepted-changes", {
    says: "Closes the unfinished tasks or patches of a job as they are. Autostart may then start their nodes.",
    rpc: "AcceptChange",
    body: z.strictObject({
      job: name.min(1),
      reason: words.min(1).describe("What you have checked, for the journal."),
    }),
  }),
  callRoute("POST", "/v1/clusters/{cluster}/mutes", {
    says: "Silences known problems for a stated time, or until they grow. The cluster _fleet has those of the controllers and the UPS.",
    rpc: "MuteProblems",
    body: z.strictObject({
      problem: name.default("").describe("Its `reason` or `name`. Default: all present warnings of the cluster."),
      forMs: z.int().positive().describe("How long, in milliseconds. At most 90 days."),
      reason: words.min(1).describe("Why, for the status and the history."),
    }),
  }),
  callRoute("DELETE", "/v1/clusters/{cluster}/mutes", {
    says: "Lifts mutes.",
    rpc: "LiftMutes",
    query: z.strictObject({ problem: name.default("").describe("Its `reason` or `name`. Default: all."), reason }),
  }),
  callRoute("POST", "/v1/hosts/{host}/dead", {
    says: "Declares a host dead: open runs continue without it.",
    rpc: "HostDead",
    body: z.strictObject({ reason: words.min(1).describe("How you know, for the log.") }),
  }),
];

const body = z.strictObject({ reason: words.default("").describe("Why, for the journal.") });

/** The UPS: its state, arming and disarming. */
export const UPS_ROUTES: readonly Route[] = [
  callRoute("GET", "/v1/ups", {
    says: "The state of the UPS, whether the battery covers the stop, and what Muster does next.",
    rpc: "GetUps",
  }),
  callRoute("POST", "/v1/ups/arm", {
    says: "Lets the UPS stop and start clusters without windows or further approval.",
    rpc: "ArmUps",
    body,
  }),
  callRoute("POST", "/v1/ups/disarm", {
    says: "Only reports from now on. During an outage: aborts its jobs, and starts nothing again.",
    rpc: "DisarmUps",
    body,
  }),
];

/** The versions that the stored file may have, with commas. A condition that is not supported is never ignored. */
function readVersionCondition(ifMatch: string, ifNoneMatch: string): string {
  if (ifNoneMatch === "")
    return ifMatch
      .split(",")
      .map((tag) => tag.trim().replace(/^"(.+)"$/, "$1"))
      .join();
  if (ifNoneMatch.trim() === "*" && ifMatch === "") return "0";
  throw new MusterError("bad-input", "If-None-Match takes only *, and no If-Match beside it");
}
