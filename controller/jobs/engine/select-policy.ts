/** The one place where the verb and the options of an order choose how it behaves. Pure. */

import type { Order } from "../../store/jobs/order.ts";
import { DEADLINE_POLICY } from "../clusters/deadline.ts";
import { BOOT_POLICY, DRAIN_POLICY, PATCH_POLICY } from "../patch/policy.ts";
import { AUTOSTART_POLICY, UNATTENDED_POLICY } from "../power/unattended.ts";
import type { Policy } from "./policy.ts";
import { BASE_POLICY } from "./policy.ts";
import { WINDOW_POLICY } from "./windows.ts";

export function selectPolicy({ verb, options, deadline, approval }: Order): Policy {
  return {
    ...BASE_POLICY,
    ...(deadline ? DEADLINE_POLICY : WINDOW_POLICY),
    ...(deadline && options.unattended && UNATTENDED_POLICY),
    ...(approval?.is === "autostart" && AUTOSTART_POLICY),
    ...((verb === "patch" || options.powerOn) && BOOT_POLICY),
    ...(verb === "patch" && PATCH_POLICY),
    ...(verb === "drain" && DRAIN_POLICY),
  };
}
