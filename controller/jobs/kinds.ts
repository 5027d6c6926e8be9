/**
 * The table of the kinds of jobs, each of which has a folder beside this file. Only the server's wiring imports the table; everything else
 * gets it as an argument.
 */

import { CLUSTERS } from "./clusters/kind.ts";
import { DRAIN } from "./drain/kind.ts";
import type { JobKind } from "./engine/kind.ts";
import { PATCH } from "./patch/kind.ts";
import { POWER } from "./power/kind.ts";

export const JOB_KINDS: readonly JobKind[] = [CLUSTERS, DRAIN, PATCH, POWER];
