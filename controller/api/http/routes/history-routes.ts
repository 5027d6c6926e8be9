/** The history of events. */
import { z } from "zod";
import { EVENT_SEVERITIES } from "../../../health/history/event.ts";
import { MAX_EVENTS_LISTED } from "../../handlers/event-handler.ts";
import { cursor, name, number, ofCluster, selector } from "./inputs.ts";
import { callRoute, type Route } from "./route.ts";

export const HISTORY_ROUTES: readonly Route[] = [
  callRoute("GET", "/v1/history", {
    says: "Problems, changes of leader and version, reboots and jobs in the clusters that your role is for, newest first.",
    rpc: "ListEvents",
    query: ofCluster.extend({
      selector,
      since: name.default("").describe("A duration before now, such as 12h, or an ISO date or time with its zone."),
      until: name.default("").describe("Written like `since`."),
      severity: z
        .enum(["", ...EVENT_SEVERITIES])
        .default("")
        .describe("The lowest severity to list."),
      cursor,
      limit: number(MAX_EVENTS_LISTED).default(0).describe("At most so many; 0: 50."),
    }),
  }),
];
