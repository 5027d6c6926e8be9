/**
 * The definitions that a host or a controller has: the installed one of each product, and earlier ones, by digest. While a fleet is
 * upgraded host by host, each cluster goes on with one that all of its hosts have.
 */
import type { Definition } from "../definition/schema.ts";

export interface AvailableDefinitions {
  /** Digests of a product's definitions: the installed one first, then the newest. */
  digests(product: string): readonly string[];
  find(product: string, digest: string): Definition | null;
  /** Digests of the bundled definitions of the previous release. `find` has them even if they were never installed here. */
  listReleased?(product: string): readonly string[];
}

/** For those that keep none: only what is installed. */
export const onlyInstalled = (installed: ReadonlyMap<string, Definition>): AvailableDefinitions => ({
  digests: (product) => {
    const definition = installed.get(product);
    return definition ? [definition.digest] : [];
  },
  find: (product, digest) => {
    const definition = installed.get(product);
    return definition?.digest === digest ? definition : null;
  },
});

/** The newest definition, kept or released, that some hosts all have. */
export function findCommonDigest(
  available: AvailableDefinitions,
  product: string,
  isCommon: (digest: string) => boolean,
): string | undefined {
  const digests = available.digests(product);
  const kept = digests.find(isCommon);
  if (kept !== undefined && kept === digests[0]) return kept;
  const released = available.listReleased?.(product) ?? [];
  if (kept !== undefined && !released.includes(kept)) return kept;
  // This controller may have skipped a newer release that the hosts have too.
  return released.find((digest) => isCommon(digest) && available.find(product, digest));
}

/** What an agent reports in place of a digest while its file is invalid. */
export const INVALID_DIGEST = "invalid";

/** How a definition is named between agents and controllers, and for people. */
export const definitionName = (product: string, digest: string): string => `${product}@${digest}`;
