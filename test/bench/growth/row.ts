/** One query or verb, as it is asked through each interface. */
import type { FleetMethod } from "../../../shared/wire/fleet-client.ts";
import { CLUSTER, type Shape } from "./shapes.ts";
import type { Site } from "./site.ts";

export interface Row {
  readonly title: string;
  /** The arguments of `muster`. */
  readonly cli?: string;
  readonly grpc?: readonly [method: FleetMethod, request: object];
  /** A path to get, or a path and the body to post. A run is planned first, as the route demands. */
  readonly http?: string | readonly [path: string, body: object];
  /** The path of a page of the console. */
  readonly console?: string;
  /** The shapes that have this row; by default all. */
  readonly on?: readonly Shape["name"][];
  /** Waits for the end of what the call has begun. A row that has it is measured once. */
  readonly finish?: (site: Site) => Promise<void>;
  /** Unmeasured work that brings about the state which the row needs, and which the next row needs. */
  readonly before?: (site: Site) => Promise<void>;
  readonly after?: (site: Site) => Promise<void>;
}

export const NODE = `${CLUSTER}-1`;
export const FLEETS = ["many", "shared"] as const;
/** The product of the history prescribes minutes of waiting. */
export const ACTING = [...FLEETS, "large"] as const;
