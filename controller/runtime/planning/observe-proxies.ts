/** Asks the proxies of a cluster for their state, for a plan. */
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { type AvailableDefinitions, findCommonDigest } from "../../../shared/products/available-definitions.ts";
import type { Verb } from "../../../shared/verbs.ts";
import { hostsWithout } from "../../cluster/observations/definitions-of-host.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import { type ObservedProxy, readBlockers, readProxyState } from "../../cluster/plan/proxies/proxy-state.ts";
import { onlyStarts, usesProxies } from "../../cluster/plan/proxies/proxy-steps.ts";
import { listProxyTargets } from "../../cluster/plan/proxies/proxy-target.ts";
import { FOR_PROXY } from "../execution/proxy-calls.ts";
import { type ProbeAllDependencies, probeAll } from "./probe-all.ts";

/** Each proxy is observed with the newest definition that its host has. */
export async function observeProxies(
  dependencies: ProbeAllDependencies & { readonly held?: AvailableDefinitions },
  cluster: Cluster,
  verb: Verb,
  options: PlanOptions,
): Promise<ObservedProxy[]> {
  const { held, observations } = dependencies;
  const targets = listProxyTargets(cluster, ({ product, host }) => {
    const isOnHost = (digest: string): boolean => hostsWithout(observations, [host], product, digest).length === 0;
    return held?.find(product, findCommonDigest(held, product, isOnHost) ?? held.digests(product)[0] ?? "");
  });
  return await Promise.all(
    targets.map(async (target) => {
      if (onlyStarts(verb) || !usesProxies(verb, options)) return { ...target, state: null };
      const round = {
        mode: FOR_PROXY,
        beatMs: 0,
        listProbes: () => [...new Set([...target.probes, ...target.blockerProbes])],
      };
      const { read, findAnswer } = await probeAll(dependencies, target.cluster, target.definition, round);
      const [silent] = target.probes
        .map((probe) => findAnswer(target.node.name, probe))
        .filter((one) => one.is === "silent");
      return {
        ...target,
        state: silent ? { known: false, reason: silent.reason } : readProxyState(target, cluster, read),
        obstacles: readBlockers(target, read),
      };
    }),
  );
}
