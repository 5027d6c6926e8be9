/** The parts of requests that several routes share. */

import { z } from "zod";
import { REBOOT_POLICIES } from "../../../shared/config/patching.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { readHeader } from "../read-input.ts";
import type { RequestContext } from "./route.ts";

/** Of a cluster, run, node, host, procedure or option. */
export const name = z.string().max(LIMITS.nameCharacters);
const names = z.array(name).max(LIMITS.names);
/** What a person writes. */
export const words = z.string().max(LIMITS.reasonCharacters);

export const nothing = z.strictObject({});
export const ofCluster = z.strictObject({ cluster: name.default("").describe("Only of this cluster.") });
export const number = (most: number) => z.coerce.number().int().min(0).max(most);

export const planOptions = z
  .strictObject({
    overrides: names.default([]).describe("Rules to override: RULE or RULE:NODE."),
    without: names.default([]).describe("Nodes to leave out."),
    inWindow: z.boolean().default(false).describe("Only for orders: wait for maintenance windows."),
    withinSeconds: z
      .int()
      .min(0)
      .max(LIMITS.withinSeconds)
      .default(0)
      .describe("Only for orders that stop: the deadline; 0: none."),
    job: name.default("").describe("Of drain and return: names the work. A drained host is refused to other jobs."),
    leader: name.default("").describe("The leader, if none is recorded."),
    hosts: z.array(name).max(LIMITS.hostsPerOrder).default([]).describe("drain, return: the host. patch: only these."),
    reboot: z.enum(REBOOT_POLICIES).exactOptional().describe("patch: when to reboot. Default: if-needed."),
    outage: names.default([]).describe("patch: clusters that are stopped, patched and started instead of rolled."),
    parallel: z.int().min(0).max(LIMITS.hostsPerOrder).default(0).describe("patch: hosts at once; 0: the default."),
    powerOff: z.boolean().default(false).describe("The order stop: shut hosts down once their nodes are seen stopped."),
    powerOn: z.boolean().default(false).describe("The order start: first power the hosts on."),
    wholeSite: z.boolean().default(false).describe("With every cluster named: switch controllers' own hosts too."),
    keepOn: names.default([]).describe("With powerOff: hosts that stay on."),
    nodes: names.default([]).describe("Only these nodes, if the procedure handles nodes one by one."),
    set: z.record(name, z.unknown()).default({}).describe("Options of the definition, for this run only."),
  })
  .prefault({});

/** Of a run or order that is started. */
export const startShape = {
  plan: name.min(1).describe("Id of the plan that was shown: another plan is not started."),
  reason: words.default("").describe("Why, for the log."),
  ticket: name.default(""),
  onPause: z.enum(["ask", "abort"]).default("ask").describe("abort: end the run where it would pause."),
};

const KEY = "Idempotency-Key";
const key = z.string().regex(/^[\x21-\x7e]{0,200}$/, "write at most 200 visible ASCII characters");
export const keyIn = (context: Pick<RequestContext, "header">) => readHeader(context, KEY, key);
export const KEY_HEADER = {
  [KEY]:
    "A text of your own, such as a UUID. The same request again, at any controller, starts nothing and has the same answer.",
};
