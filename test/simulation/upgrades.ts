/**
 * Upgrades and downgrades in the middle of runs: packages with another definition of the product, which each host and controller installs at
 * a time of its own. Both definitions mean the same; the newer one has another text and one more probe.
 */
import type { Definition } from "../../shared/definition/schema.ts";
import type { AvailableDefinitions } from "../../shared/products/available-definitions.ts";
import { listReleasedDigests, readReleasedDefinition } from "../../shared/products/released-definitions.ts";

/** The probe that only the newer definition has. */
export const ADDED_PROBE = "added";

/** What a host or a controller has on its disk: the installed one first. */
export type OnDisk = readonly [Definition, ...Definition[]];

export function newerThan(definition: Definition): Definition {
  const [like] = Object.values(definition.probes);
  if (!like) throw new TypeError("a definition without probes");
  const { on: _, askIf: __, ...probe } = like as typeof like & { askIf?: unknown };
  return {
    ...definition,
    title: `${definition.title} (newer)`,
    digest: "0123456789ab",
    probes: { ...definition.probes, [ADDED_PROBE]: probe as typeof like },
  };
}

/** The first of each product. */
export const installedOf = (onDisk: OnDisk): Map<string, Definition> =>
  new Map(onDisk.toReversed().map((one) => [one.product, one]));

/** Only proxies are always simulated with their bundled definitions. */
const isProxy = (onDisk: OnDisk, product: string): boolean =>
  onDisk.some((one) => one.product === product && one.proxy);

export const heldOf = (onDisk: OnDisk): AvailableDefinitions => ({
  digests: (product) => onDisk.flatMap((one) => (one.product === product ? one.digest : [])),
  find: (product, digest) =>
    onDisk.find((one) => one.digest === digest) ??
    (isProxy(onDisk, product) ? readReleasedDefinition(product, digest) : null),
  listReleased: (product) => (isProxy(onDisk, product) ? listReleasedDigests(product) : []),
});

/** The package with the other definition replaces the installed one, which stays on the disk. */
export function exchanged([installed, ...earlier]: OnDisk, original: Definition): OnDisk {
  const next = installed.digest === original.digest ? newerThan(original) : original;
  return [next, installed, ...earlier.filter(({ digest }) => digest !== next.digest)];
}
