/**
 * Loaded with --import into tests and simulations: appends every scope of an expression and every request for a plan to the file
 * MUSTER_STATES, one to a line. The captures and samples of a product exist only inside its tests.
 */
import { appendFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { serialize } from "node:v8";
import type { PlanRequest } from "../../../controller/cluster/plan/plan-types.ts";

/** Of one process. */
const MAX_STATES = 5_000;
const written = new Set<string>();
const met = new WeakSet<object>();

function record(state: object, read: () => object): void {
  if (met.has(state) || written.size >= MAX_STATES) return;
  met.add(state);
  try {
    const line = serialize(read()).toString("base64");
    if (!written.has(line)) appendFileSync(process.env.MUSTER_STATES ?? "", `${line}\n`);
    written.add(line);
  } catch {
    // A test's stand-in may hold functions, or refuse a probe that it does not expect.
  }
}

Object.assign(globalThis, {
  recordScope: (scope: object) => record(scope, () => ({ scope })),
  recordPlan: (request: PlanRequest) =>
    record(request, () => {
      const { definition, readObservation, ...rest } = request;
      const readings = rest.cluster.nodes.flatMap(({ name }) =>
        [...Object.keys(definition.probes), "roll-call"].map((probe) => [
          `${name}/${probe}`,
          readObservation(name, probe),
        ]),
      );
      return { request: { ...rest, readings: Object.fromEntries(readings) } };
    }),
});

registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    if (!/\/(conditions\/expression|plan\/create-plan)\.ts$/.test(url)) return loaded;
    const source = Buffer.from(loaded.source as Uint8Array)
      .toString()
      .replace(/^export function evaluate\(.*/m, "$& recordScope(scope);")
      .replace(/^export function plan\(.*/m, "$& recordPlan(request);");
    return { ...loaded, source };
  },
});
