/** For load balancers and monitoring. */

import { readFile } from "node:fs/promises";
import { z } from "zod";
import { systemClock } from "../../../../shared/clock.ts";
import { MusterError } from "../../../../shared/errors.ts";
import type { Certificates } from "../../../../shared/identity/certificates.ts";
import { METRICS_CONTENT_TYPE } from "../../metrics/exposition.ts";
import { metricsText } from "../../metrics/metrics-text.ts";
import type { OrchestratorApi } from "../../orchestrator-api.ts";
import { nothing, type Route } from "./route.ts";
import type { Leading } from "./session-routes.ts";

export interface WatchOptions {
  readonly leading: () => Leading;
  readonly certificates: Certificates | undefined;
  /** Null until the journal was read. */
  readonly orchestrator: () => OrchestratorApi | null;
}

const DESCRIPTION = new URL("../../../../docs/schema/openapi.json", import.meta.url);
const JSON_TYPE = { "content-type": "application/json" };
const TEXT = { "content-type": "text/plain; charset=utf-8" };
const words = z.string();

export function watchRoutes({ leading, certificates, orchestrator }: WatchOptions): readonly Route[] {
  const common = { method: "GET", rpc: null, query: nothing, body: null, status: 200, answers: words } as const;
  return [
    {
      ...common,
      path: "/healthz",
      name: "checkHealth",
      says: "200 while this controller works, 503 while it waits for NATS or its journal. Needs no login.",
      open: true,
      answer: {
        is: "reply",
        reply: async () => {
          const works = orchestrator()?.degraded() === "";
          return { status: works ? 200 : 503, body: works ? "ok\n" : "waiting\n", headers: TEXT };
        },
      },
    },
    {
      ...common,
      path: "/leader",
      name: "checkLeader",
      says: "200 only on the controller that leads, else 503: for load balancers. Needs no login.",
      open: true,
      answer: {
        is: "reply",
        reply: async () => {
          const { leads } = leading();
          return { status: leads ? 200 : 503, body: leads ? "leads\n" : "stands by\n", headers: TEXT };
        },
      },
    },
    {
      ...common,
      path: "/openapi.json",
      name: "getDescription",
      says: "This description. Needs no login.",
      open: true,
      answer: {
        is: "reply",
        reply: async () => ({ status: 200, body: await readFile(DESCRIPTION, "utf8"), headers: JSON_TYPE }),
      },
    },
    {
      ...common,
      path: "/metrics",
      name: "getMetrics",
      says: "The state as metrics for Prometheus: docs/monitoring/README.md.",
      answer: {
        is: "reply",
        reply: async (_, { calls, caller }) => {
          calls.admit("GetStatus", { cluster: "" }, caller);
          const known = orchestrator();
          if (!known)
            throw new MusterError("bus-away", "the controller is starting, and waits for NATS and the journal there");
          const body = metricsText(known, certificates?.validUntil ?? new Map(), systemClock.wall());
          return { status: 200, body, headers: { "content-type": METRICS_CONTENT_TYPE } };
        },
      },
    },
  ];
}
