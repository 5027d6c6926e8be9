/** Handles calls about clusters, hosts and products. */

import { compareClusterFiles, readSummary } from "../../../shared/cluster/load-cluster.ts";
import { warnOfNearAgents, warnOfTwinHosts } from "../../../shared/cluster/names.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { DefinitionPlacesInput } from "../../../shared/wire/generated/muster/controller/v1/DefinitionPlaces.ts";
import type { HostInfoInput } from "../../../shared/wire/generated/muster/controller/v1/HostInfo.ts";
import type { ProductInfoInput } from "../../../shared/wire/generated/muster/controller/v1/ProductInfo.ts";
import { hasDefinition } from "../../cluster/observations/definitions-of-host.ts";
import { canDrain } from "../../cluster/plan/drain/roll-halves.ts";
import { allNeedsOf, type Needs, needsOf, unknownNeeds } from "../../cluster/related/needs.ts";
import { warnOfRareWindows } from "../../cluster/windows/window-rule.ts";
import type { KnownCluster } from "../../store/cluster-registry.ts";
import { type Answers, type ApiContext, leading, natsUnavailable, requireFields, selectClusters } from "../context.ts";
import { pageByName } from "../cursors.ts";
import { clusterInfo } from "../messages/cluster-message.ts";
import { filterByInventory } from "../messages/host-inventory.ts";
import { addPendingWork, hostsView, joiningAdvice, unreachableAdvice } from "../messages/hosts-message.ts";
import { windowsView } from "../messages/windows-message.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";

export function inventoryCalls({
  orchestrator,
  clock,
}: ApiContext): Pick<
  Answers,
  | "ListClusters"
  | "GetClusterFile"
  | "ListHosts"
  | "ListWindows"
  | "ListProducts"
  | "Apply"
  | "PreviewApply"
  | "RemoveCluster"
> {
  // Two callers that expect the same version must not both pass.
  let lastApply: Promise<unknown> = Promise.resolve();
  const listWarnings = ({ cluster }: KnownCluster, needs: Needs): string[] => [
    ...unknownNeeds(needs, [cluster.name]),
    ...warnOfTwinHosts(cluster),
    ...warnOfRareWindows(cluster, clock.wall()),
    ...warnOfNearAgents(
      cluster.nodes.map(({ host }) => host),
      orchestrator.observations.agents,
    ),
  ];
  return {
    ListClusters: (request) => {
      const { page, nextCursor } = pageByName(
        selectClusters(orchestrator, request),
        ({ cluster }) => cluster.name,
        request,
      );
      return { clusters: page.map(clusterInfo), nextCursor };
    },
    GetClusterFile: ({ cluster }) => {
      requireFields({ cluster });
      const { version, text, warning } = orchestrator.cluster(cluster);
      return { cluster, version, text, warning };
    },
    ListHosts: async (request) => {
      const selected = new Set(
        selectClusters(orchestrator, request).flatMap(({ cluster }) => cluster.nodes.map(({ host }) => host)),
      );
      const all = hostsView(orchestrator).filter(
        ({ host = "" }) => request.cluster + request.selector === "" || selected.has(host),
      );
      const { matching, unknownHosts } = filterByInventory(all, request);
      const { page, nextCursor } = pageByName(matching, ({ host = "" }) => host, request);
      const hosts = request.facts ? await leading(orchestrator, () => withFacts(orchestrator, page)) : page;
      return {
        hosts: addPendingWork(hosts, orchestrator.jobs.all(), clock.wall()),
        nextCursor,
        unknownHosts,
        advice: hostsAdvice(orchestrator),
        collecting: orchestrator.collecting(),
      };
    },
    ListWindows: ({ cluster, from }) => {
      requireFields({ cluster });
      return windowsView(orchestrator.cluster(cluster).cluster, from, clock.wall());
    },
    ListProducts: () => ({ products: productsView(orchestrator) }),
    RemoveCluster: ({ name, who, reason, holds }) =>
      leading(orchestrator, async () => {
        requireFields({ name, who });
        if (holds !== "" && holds !== "keep" && holds !== "lift")
          throw new MusterError("bad-input", "holds takes keep or lift");
        const { debts } = orchestrator.readClusterRecord(name);
        const ofHolds = await orchestrator.removeCluster(name, who, reason, holds);
        return {
          name,
          warnings: [
            ...ofHolds,
            ...debts.map(({ node, what, run }) => `Not restored on ${node}: ${what} (run ${run})`),
          ],
        };
      }),
    Apply: ({ file, text, who, ...expected }) =>
      leading(orchestrator, async () => {
        requireFields({ file, who });
        await orchestrator.prepareFile?.(file, text);
        const before = orchestrator.clusters();
        const applying = lastApply.then(() => {
          mustBeExpected(orchestrator, file, text, expected);
          return orchestrator.apply(file, text, who);
        });
        lastApply = applying.catch(() => undefined);
        const { known, changed } = await applying;
        const needs = needsOf(orchestrator.clusters().map(({ cluster }) => cluster));
        const says = [
          ...describeAutostartChange(before, known, "is"),
          ...listWarnings(known, needs),
          ...warnOfUnknownChecks(orchestrator, known),
        ];
        return { cluster: clusterInfo(known), changed, says };
      }),
    PreviewApply: ({ file, text, together, ...expected }) =>
      leading(orchestrator, async () => {
        requireFields({ file });
        await orchestrator.prepareFile?.(file, text);
        const before = orchestrator.clusters();
        mustBeExpected(orchestrator, file, text, expected);
        const others = needsOf([...before.map(({ cluster }) => cluster), ...together]);
        const { known, changed, storedText } = orchestrator.previewApply(file, text, others);
        const needs = new Map(others).set(known.cluster.name, known.cluster.needs);
        return {
          cluster: clusterInfo(known),
          changed,
          says: [
            ...describeAutostartChange(before, known, "would be"),
            ...listWarnings(known, needs),
            ...warnOfUnknownChecks(orchestrator, known),
          ],
          differences: changed ? compareClusterFiles(storedText, text) : [],
          allNeeds: [...allNeedsOf(needs, known.cluster.name)],
        };
      }),
  };
}

function mustBeExpected(
  orchestrator: OrchestratorApi,
  file: string,
  text: string,
  { name, ifVersion }: { readonly name: string; readonly ifVersion: string },
): void {
  if (name + ifVersion === "") return;
  const { cluster } = readSummary(file, text);
  if (name !== "" && name !== cluster)
    throw new MusterError("bad-input", `the file is of the cluster ${cluster}, not of ${name}`);
  const stored = orchestrator.clusters().find((known) => known.cluster.name === cluster)?.version ?? 0;
  if (ifVersion !== "" && !ifVersion.split(",").includes(String(stored)) && !(ifVersion === "*" && stored > 0))
    throw new MusterError("version-differs", `the stored file of ${cluster} has version ${stored}, not ${ifVersion}`);
}

const warnOfUnknownChecks = (orchestrator: OrchestratorApi, { cluster }: KnownCluster): string[] =>
  (cluster.rollout?.checks ?? [])
    .filter((name) => orchestrator.hasSiteCheck?.(name) === false)
    .map(
      (name) =>
        `controller.yaml has no site check ${name}, so every restart, roll and patch of ${cluster.name} is refused.`,
    );

function describeAutostartChange(
  before: readonly KnownCluster[],
  { cluster }: KnownCluster,
  is: "is" | "would be",
): string[] {
  if (before.find((one) => one.cluster.name === cluster.name)?.cluster.autostart === cluster.autostart) return [];
  return cluster.autostart
    ? [`autostart ${is} on: after a reboot Muster starts the nodes that ran, without a window or further approval`]
    : [`autostart ${is} off: Muster starts nothing after a reboot`];
}

async function withFacts(orchestrator: OrchestratorApi, hosts: readonly HostInfoInput[]): Promise<HostInfoInput[]> {
  const present = hosts.flatMap(({ host = "", state }) => (state === "PRESENT" ? [host] : []));
  const facts = await orchestrator.hostFacts(present);
  return hosts.map((host) => ({ ...host, facts: facts.get(host.host ?? "") ?? null }));
}

function hostsAdvice(orchestrator: OrchestratorApi): string[] {
  const unavailable = natsUnavailable(orchestrator);
  if (unavailable !== "") return [unavailable];
  const unreachable = unreachableAdvice(orchestrator);
  return unreachable.length > 0 ? unreachable : joiningAdvice(orchestrator);
}

type Source = Pick<OrchestratorApi, "clusters" | "observations" | "products">;

/** The product definitions, and which host has which. */
export const productsView = (orchestrator: Source): ProductInfoInput[] =>
  orchestrator.products().map((definition) => ({
    name: definition.product,
    title: definition.title,
    digest: definition.digest,
    verbs: verbsOf(definition),
    canDrain: canDrain(definition),
    roles: Object.keys(definition.roles),
    probes: Object.keys(definition.probes),
    definitions: placesOf(orchestrator, definition),
  }));

/** Without procedures that the definition only explains. */
const verbsOf = ({ procedures }: Definition) =>
  Object.entries(procedures).flatMap(([verb, p]) => ("refused" in p ? [] : [verb]));

function placesOf({ clusters, observations }: Source, { product, digest: own }: Definition): DefinitionPlacesInput[] {
  const beats = [...observations.agents.values()].map(({ heartbeat }) => heartbeat);
  const using = clusters().filter(({ cluster }) => cluster.product === product);
  const elsewhere = [
    ...using.map(({ definition }) => definition.digest),
    ...beats.flatMap(({ digests }) => digests[product] ?? []),
  ];
  return [...new Set([own, ...elsewhere])].map((digest) => {
    const withDefinition = beats.filter((beat) => hasDefinition(beat, product, digest));
    const hosts = withDefinition.flatMap(({ host, digests }) => (digests[product] === digest ? [host] : []));
    const kept = withDefinition.flatMap(({ host, digests }) => (digests[product] === digest ? [] : [host]));
    const names = using.flatMap(({ cluster, definition }) => (definition.digest === digest ? [cluster.name] : []));
    return { digest, controller: digest === own, hosts: hosts.sort(), kept: kept.sort(), clusters: names };
  });
}
