/** Every route of the HTTP API below /v1, except those of sessions. */
import { STREAM_ROUTES } from "../streams/stream-routes.ts";
import { APPROVAL_ROUTES } from "./approval-routes.ts";
import { CHANGE_ROUTES, UPS_ROUTES } from "./change-routes.ts";
import { HISTORY_ROUTES } from "./history-routes.ts";
import { JOB_ROUTES } from "./job-routes.ts";
import { NODE_ROUTES } from "./node-routes.ts";
import { READ_ROUTES, RUN_ROUTES } from "./read-routes.ts";
import type { Route } from "./route.ts";

export const ROUTES: readonly Route[] = [
  ...READ_ROUTES,
  ...NODE_ROUTES,
  ...HISTORY_ROUTES,
  ...RUN_ROUTES,
  ...STREAM_ROUTES,
  ...CHANGE_ROUTES,
  ...JOB_ROUTES,
  ...APPROVAL_ROUTES,
  ...UPS_ROUTES,
];
