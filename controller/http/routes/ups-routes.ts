/** The UPS: its state, arming and disarming. */
import { z } from "zod";
import { nothing, words } from "./inputs.ts";
import { callRoute, type Route } from "./route.ts";

const body = z.strictObject({ reason: words.default("").describe("Why, for the journal.") });

export const UPS_ROUTES: readonly Route[] = [
  callRoute("GET", "/v1/ups", {
    says: "The state of the UPS, whether the site fits its battery, and what Muster does next.",
    rpc: "GetUps",
    query: nothing,
    body: null,
    request: () => ({}),
  }),
  callRoute("POST", "/v1/ups/arm", {
    says: "Lets the UPS stop and start clusters without windows or further approval.",
    rpc: "ArmUps",
    query: nothing,
    body,
    request: ({ reason }, { who }) => ({ reason, who }),
  }),
  callRoute("POST", "/v1/ups/disarm", {
    says: "Only reports from now on. During an outage: aborts its orders, and starts nothing again.",
    rpc: "DisarmUps",
    query: nothing,
    body,
    request: ({ reason }, { who }) => ({ reason, who }),
  }),
];
