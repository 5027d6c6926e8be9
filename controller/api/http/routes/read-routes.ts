/** What is asked about clusters, hosts, products, members and runs. */
import { z } from "zod";
import { LIMITS } from "../../../../shared/limits.ts";
import { cursor, name, number, ofCluster, selector, splitList } from "./inputs.ts";
import { callRoute, type Route } from "./route.ts";

const listShape = {
  selector,
  cursor,
  limit: number(LIMITS.commandIds).default(0).describe("At most so many, by name; 0: all."),
};

const inventoryAnswer = z
  .enum(["", "yes", "no", "unknown"])
  .default("")
  .describe("Only hosts with this answer. `unknownHosts` counts those that are left out because theirs is unknown.");

export const READ_ROUTES: readonly Route[] = [
  callRoute("GET", "/v1/status", {
    says: "How the clusters stand, and what needs a person. Names a cluster: its nodes are checked first.",
    rpc: "GetStatus",
    query: ofCluster.extend({
      selector,
      summary: z.stringbool().default(false).describe("Without the lists of nodes."),
    }),
  }),
  callRoute("GET", "/v1/clusters", {
    says: "The clusters that are known.",
    rpc: "ListClusters",
    query: z.strictObject(listShape),
  }),
  callRoute("GET", "/v1/clusters/{cluster}/file", {
    says: "The applied cluster file, with its comments. Needs the operator role for that cluster.",
    rpc: "GetClusterFile",
    reply: (file) => ({ body: file, headers: { etag: `"${file.version}"` } }),
  }),
  callRoute("GET", "/v1/clusters/{cluster}/windows", {
    says: "The next five maintenance windows.",
    rpc: "ListWindows",
    query: z.strictObject({ from: z.string().default("").describe("An ISO time, instead of now.") }),
  }),
  callRoute("GET", "/v1/tasks", {
    says: "The tasks that the hosts offer, how each last ended on each node, and the changes that are unfinished.",
    rpc: "ListTasks",
    query: ofCluster,
  }),
  callRoute("GET", "/v1/hosts", {
    says: "The hosts: whether their agents answer, their updates, and whether they need a reboot.",
    rpc: "ListHosts",
    query: ofCluster.extend({
      ...listShape,
      hasUpdates: inventoryAnswer,
      needsReboot: inventoryAnswer,
      facts: z
        .stringbool()
        .default(false)
        .describe("Also ask the agents for system, memory, disks and load, which takes some seconds."),
    }),
  }),
  callRoute("GET", "/v1/ok-to-stop", {
    says: "Whether these hosts can go down together now. A no is a normal answer. Takes as long as the slowest probe.",
    rpc: "OkToStop",
    query: z.strictObject({
      hosts: z.string().min(1).describe("Host names, separated by commas."),
      powerOff: z.stringbool().default(false).describe("Ask instead whether they may lose power as they are now."),
    }),
    request: ({ hosts, powerOff }) => ({ powerOff, hosts: hosts.split(",") }),
  }),
  callRoute("GET", "/v1/doctor", {
    says: "Checks NATS, disks, certificates, versions, agents and probes. Takes as long as the slowest probe.",
    rpc: "Diagnose",
    query: ofCluster.extend({
      bundle: z.stringbool().default(false).describe("For a bug report: without text from probes, files or errors."),
    }),
  }),
  callRoute("GET", "/v1/products", {
    says: "The products whose definitions are installed.",
    rpc: "ListProducts",
  }),
  callRoute("GET", "/v1/tokens", {
    says: "The API tokens, and the unused join tokens of this controller, without their secrets.",
    rpc: "ListTokens",
  }),
  callRoute("GET", "/v1/members", {
    says: "Who belongs to the fleet.",
    rpc: "ListMembers",
  }),
];

/** More would only be asked by mistake: each older run is read from the journal. */
const MAX_RUNS = 500;

const steps = z
  .enum(["", "exceptions"])
  .default("")
  .describe("exceptions: of each phase only the steps that need attention, at most 20, and how many have which state.");

/** Runs: the list, one run, one node in it, its log. */
export const RUN_ROUTES: readonly Route[] = [
  callRoute("GET", "/v1/runs", {
    says: "The newest runs, newest first.",
    rpc: "ListRuns",
    query: z.strictObject({
      cluster: name.default("").describe("Only of this cluster."),
      limit: number(MAX_RUNS).default(0).describe("At most so many; 0: 50."),
      cursor,
      selector,
      since: name.default("").describe("Begun since this ISO date or time, or this long ago, such as 12h."),
      until: name.default("").describe("Begun before it; written as `since`."),
      state: name.default("").describe("Any of these, separated by commas."),
      who: name.default("").describe("Started by this person."),
      ticket: name.default("").describe("With this ticket."),
      orders: z.stringbool().default(false).describe("Also lists the jobs of several runs."),
    }),
    request: ({ state, who, ...query }) => ({ ...query, states: splitList(state), startedBy: who }),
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
  }),
  callRoute("GET", "/v1/runs/{run}/nodes/{node}", {
    says: "One node in a run: its step in each phase, and its entries of the log.",
    rpc: "GetRunNode",
  }),
  callRoute("GET", "/v1/runs/{run}/undo", {
    says: "The request that would undo the tasks of a job now. Plan it, abort what is open, then start it.",
    rpc: "GetUndo",
  }),
  callRoute("GET", "/v1/runs/{run}/resume", {
    says: "The request that would continue an ended job now; of a cluster, its latest work. Plan it, then start it.",
    rpc: "GetResume",
  }),
  callRoute("GET", "/v1/runs/{run}/timeline", {
    says: "Where the time of a job went. docs/reference.md defines the kinds of time.",
    rpc: "GetTimeline",
    query: z.strictObject({
      match: name.default("").describe("Only rows whose name contains this."),
      limit: number(LIMITS.commandIds).default(0).describe("Only so many rows, the longest; 0: all."),
    }),
  }),
  callRoute("GET", "/v1/runs/{run}/log", {
    says: "The log of a job, page by page. docs/reference.md describes its entries.",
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
  }),
];
