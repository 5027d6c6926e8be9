/** Runs: the list, one run, one node in it, its log. */
import { z } from "zod";
import { LIMITS } from "../../../shared/limits.ts";
import { name, nothing, number } from "./inputs.ts";
import { callRoute, type Route } from "./route.ts";

/** More would only be asked by mistake: each older run is read from the journal. */
const MOST_RUNS = 500;

const steps = z
  .enum(["", "exceptions"])
  .default("")
  .describe("exceptions: of each phase only the steps that need attention, at most 20, and how many have which state.");

export const RUN_ROUTES: readonly Route[] = [
  callRoute("GET", "/v1/runs", {
    says: "The newest runs, newest first.",
    rpc: "ListRuns",
    query: z.strictObject({
      cluster: name.default("").describe("Only of this cluster."),
      limit: number(MOST_RUNS).default(0).describe("At most so many; 0: 50."),
    }),
    body: null,
    request: ({ cluster, limit }) => ({ cluster, limit }),
  }),
  callRoute("GET", "/v1/runs/{run}", {
    says: "One run, by its id or by its cluster's name: then the open or last one.",
    rpc: "GetRun",
    query: z.strictObject({
      steps,
      present: z
        .stringbool()
        .default(false)
        .describe("For a cluster without an open run: also how it stands now, as `muster why` does."),
    }),
    body: null,
    request: (input) => ({ run: input.run, steps: input.steps, present: input.present }),
  }),
  callRoute("GET", "/v1/runs/{run}/nodes/{node}", {
    says: "One node in a run: its step in each phase, and its entries of the log.",
    rpc: "GetRunNode",
    query: nothing,
    body: null,
    request: ({ run, node }) => ({ run, node }),
  }),
  callRoute("GET", "/v1/runs/{run}/timeline", {
    says: "Where the time of a run or order went. docs/run-log.md defines the kinds of time.",
    rpc: "GetTimeline",
    query: z.strictObject({
      match: name.default("").describe("Only rows whose name contains this."),
      limit: number(LIMITS.commandIds).default(0).describe("Only so many rows, the longest; 0: all."),
    }),
    body: null,
    request: ({ run, match, limit }) => ({ run, match, limit }),
  }),
  callRoute("GET", "/v1/runs/{run}/log", {
    says: "The log of a run or order, page by page. docs/run-log.md describes its entries.",
    rpc: "GetLog",
    query: z.strictObject({
      skip: number(LIMITS.commandIds * 10)
        .default(0)
        .describe("Entries to leave out at the beginning."),
      limit: number(LIMITS.commandIds).default(0).describe("At most so many; 0, or more than 500: 500."),
      after: number(LIMITS.commandIds * 10)
        .default(0)
        .describe("Only entries whose `last` is higher."),
    }),
    body: null,
    request: ({ run, skip, limit, after }) => ({ run, skip, limit, after }),
  }),
];
