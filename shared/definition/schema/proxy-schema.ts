/** What makes a definition that of a proxy: it stands in front of clusters, and is none itself. */
import { z } from "zod";
import { expression, timeSchema } from "./parts.ts";

/** The actions that runs call by name, each with the parameters that it may declare. */
export const PROXY_ACTIONS = {
  drain: ["servers"],
  undrain: ["servers"],
  route: ["from", "to", "backends", "address", "paused"],
  pause: ["backends", "seconds"],
  resume: ["backends"],
} as const;
export type ProxyAction = keyof typeof PROXY_ACTIONS;

/** Something in a proxy's set-up that affects the drain or the route of a backend. */
export const obstacleSchema = z.object({
  backend: z.string(),
  step: z.enum(["drain", "route"]),
  /**
   * `by-itself`: the route is impossible, but the proxy's own checks find the leader. `caveat`: the step works, with a side effect.
   * `alias`: the backend leads to `address` by another name.
   */
  kind: z.enum(["impossible", "by-itself", "caveat", "unchecked", "alias"]),
  why: z.string(),
  passesWhen: z.string().optional(),
  /** It concerns only the route to this one of `nodeAddresses`. */
  address: z.string().optional(),
  /** It does not apply if the cluster file names so many proxies of this product on the host. */
  processes: z.number().optional(),
});
export type ProxyObstacle = z.infer<typeof obstacleSchema>;

export const proxySchema = z.strictObject({
  /** CEL over its probes: a list of `{backend, name, address, health}`, with `drained` and `connections`, or `paused` and `cannotPause`. */
  servers: expression,
  /** CEL: a list of `{backend, step, kind, why}`. Its probes run only for a plan and before a switchover, while no client waits. */
  obstacles: expression.optional(),
  /** How long a stop waits for the connections of a drained server. */
  drainWithin: timeSchema.optional(),
  /** The action `pause` must end the pause within this time, by a timer on its own host. */
  pauseLimit: timeSchema.optional(),
  /** For `muster discover`, CEL that may read `found`: a list of `{name, forLeader, port}`. Left out: a backend is the leader's if it leads there. */
  backends: expression.optional(),
});
