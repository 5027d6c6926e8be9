/** What makes a definition that of a proxy: it stands in front of clusters, and is none itself. */
import { z } from "zod";
import { expression, timeSchema } from "./parts.ts";

/** The actions that runs call by name, each with the parameters that it may declare. */
export const PROXY_ACTIONS = {
  drain: ["servers"],
  undrain: ["servers"],
  route: ["from", "to", "backends", "address"],
  pause: ["backends", "seconds"],
  resume: ["backends"],
} as const;
export type ProxyAction = keyof typeof PROXY_ACTIONS;

export const proxySchema = z.strictObject({
  /** CEL over its probes: a list of `{backend, name, address, health}`, with `drained` and `connections`, or `paused` and `cannotPause`. */
  servers: expression,
  /** How long a stop waits for the connections of a drained server. */
  drainWithin: timeSchema.optional(),
  /** The action `pause` must end the pause within this time, by a timer on its own host. */
  pauseLimit: timeSchema.optional(),
  /** For `muster discover`, CEL that may read `found`: a list of `{name, forLeader, port}`. Left out: a backend is the leader's if it leads there. */
  backends: expression.optional(),
});
