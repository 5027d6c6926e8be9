/** What is asked about clusters, hosts, products and members. */
import { z } from "zod";
import { nothing, ofCluster } from "./inputs.ts";
import { callRoute, type Route } from "./route.ts";

export const READ_ROUTES: readonly Route[] = [
  callRoute("GET", "/v1/status", {
    says: "How the clusters stand, and what needs a person. Names a cluster: its nodes are checked first.",
    rpc: "GetStatus",
    query: ofCluster,
    body: null,
    request: ({ cluster }) => ({ cluster }),
  }),
  callRoute("GET", "/v1/clusters", {
    says: "The clusters that are known.",
    rpc: "ListClusters",
    query: nothing,
    body: null,
    request: () => ({}),
  }),
  callRoute("GET", "/v1/clusters/{cluster}/windows", {
    says: "The next five maintenance windows.",
    rpc: "ListWindows",
    query: z.strictObject({ from: z.string().default("").describe("An ISO time, instead of now.") }),
    body: null,
    request: ({ cluster, from }) => ({ cluster, from }),
  }),
  callRoute("GET", "/v1/hosts", {
    says: "The hosts, and whether their agents answer.",
    rpc: "ListHosts",
    query: z.strictObject({
      facts: z
        .stringbool()
        .default(false)
        .describe("Also ask the agents for system, memory, disks and load, which takes some seconds."),
    }),
    body: null,
    request: ({ facts }) => ({ facts }),
  }),
  callRoute("GET", "/v1/ok-to-stop", {
    says: "Whether these hosts can go down together now. A no is a normal answer. Takes as long as the slowest probe.",
    rpc: "OkToStop",
    query: z.strictObject({ hosts: z.string().min(1).describe("Host names, separated by commas.") }),
    body: null,
    request: ({ hosts }) => ({ hosts: hosts.split(",") }),
  }),
  callRoute("GET", "/v1/doctor", {
    says: "Checks NATS, disks, certificates, versions, agents and probes. Takes as long as the slowest probe.",
    rpc: "Diagnose",
    query: ofCluster.extend({
      bundle: z.stringbool().default(false).describe("For a bug report: without text from probes, files or errors."),
    }),
    body: null,
    request: ({ cluster, bundle }) => ({ cluster, bundle }),
  }),
  callRoute("GET", "/v1/products", {
    says: "The products whose definitions are installed.",
    rpc: "ListProducts",
    query: nothing,
    body: null,
    request: () => ({}),
  }),
  callRoute("GET", "/v1/tokens", {
    says: "The unused tokens of this controller, without their secrets.",
    rpc: "ListTokens",
    query: nothing,
    body: null,
    request: () => ({}),
  }),
  callRoute("GET", "/v1/members", {
    says: "Who belongs to the fleet.",
    rpc: "ListMembers",
    query: nothing,
    body: null,
    request: () => ({}),
  }),
];
