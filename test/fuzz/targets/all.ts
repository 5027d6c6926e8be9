import type { Targets } from "../target.ts";
import { backup } from "./backup.ts";
import { calls } from "./calls.ts";
import { loaders } from "./loaders.ts";
import { messages } from "./messages.ts";
import { readers } from "./readers.ts";

const prefixed = (kind: string, targets: Targets): Targets =>
  Object.fromEntries(Object.entries(targets).map(([name, target]) => [`${kind} ${name}`, target]));

/** By kind and name, e.g. "reader patronictl". */
export const allTargets: Targets = {
  ...prefixed("reader", readers),
  ...prefixed("loader", loaders),
  "loader backup": backup,
  ...prefixed("message", messages),
  ...prefixed("call", calls),
};
