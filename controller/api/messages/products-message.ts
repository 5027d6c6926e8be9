/** The product definitions, and which host has which. */
import type { Definition } from "../../../shared/definition/schema.ts";
import type { DefinitionPlacesInput } from "../../../shared/wire/generated/muster/controller/v1/DefinitionPlaces.ts";
import type { ProductInfoInput } from "../../../shared/wire/generated/muster/controller/v1/ProductInfo.ts";
import { holdsDefinition } from "../../observations/upgrades/held-by-host.ts";
import type { OrchestratorApi } from "../../orchestrator/orchestrator-api.ts";

type Source = Pick<OrchestratorApi, "clusters" | "observations" | "products">;

export const productsView = (orchestrator: Source): ProductInfoInput[] =>
  orchestrator.products().map((definition) => ({
    name: definition.product,
    title: definition.title,
    digest: definition.digest,
    verbs: verbsOf(definition),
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
    const holding = beats.filter((beat) => holdsDefinition(beat, product, digest));
    const hosts = holding.flatMap(({ host, digests }) => (digests[product] === digest ? [host] : []));
    const kept = holding.flatMap(({ host }) => (hosts.includes(host) ? [] : [host]));
    const names = using.flatMap(({ cluster, definition }) => (definition.digest === digest ? [cluster.name] : []));
    return { digest, controller: digest === own, hosts: hosts.sort(), kept: kept.sort(), clusters: names };
  });
}
