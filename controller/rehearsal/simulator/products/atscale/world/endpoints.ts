/**
 * The answers of the HTTP endpoints for monitoring. The vendor documents the healthy ones of Design Center and authentication, and the
 * status "bad". The other answers are invented.
 */
import { hasFault } from "./faults.ts";
import { hostOf } from "./scene.ts";
import type { World } from "./state.ts";

export type Endpoint = "ping" | "design-center" | "authentication";

export interface HttpAnswer {
  readonly status: number;
  readonly body: string;
}

const NOT_FOUND: HttpAnswer = { status: 404, body: "not found" };

export function answerRequest(world: World, node: string, endpoint: Endpoint, path: string): HttpAnswer {
  if (path !== (endpoint === "authentication" ? "/health" : "/ping")) return NOT_FOUND;
  if (endpoint === "ping")
    return hostOf(world, node).ping === "warm" ? { status: 200, body: "OK" } : { status: 503, body: "starting" };
  if (hasFault(world, node, "endpoints-missing")) return NOT_FOUND;
  if (endpoint === "design-center")
    return hasFault(world, node, "design-center-fails")
      ? { status: 503, body: "unavailable" }
      : { status: 200, body: "**** design center OK ****" };
  const status = hasFault(world, node, "authentication-bad") ? "bad" : "good";
  return { status: 200, body: JSON.stringify({ id: "authDB", name: "Auth DB (PostgreSQL)", status, type: "authDB" }) };
}
