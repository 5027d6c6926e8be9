/**
 * Collects what the definitions of bundled products do not say about their packages. It is no part of a digest, so it also holds for the
 * definitions of earlier releases.
 */

import * as atscale from "./atscale/packaging.ts";
import * as patroni from "./patroni/packaging.ts";
import * as singlestore from "./singlestore/packaging.ts";

interface Packaging {
  readonly product: string;
  /** Templates of further programs of the server. A folder named `*` stands for each installed version. */
  readonly programs: readonly string[];
  /** The definition's `running.series` consists of the first number of each server's version. */
  readonly hasMajorSeries?: boolean;
}

const PRODUCTS: readonly Packaging[] = [
  // In the order of their names.
  atscale.packaging,
  patroni.packaging,
  singlestore.packaging,
];

export const PACKAGING: ReadonlyMap<string, Packaging> = new Map(PRODUCTS.map((entry) => [entry.product, entry]));
