/** Tells from names and versions whether an update of packages would bring another release of a product's server. Pure. */

import type { Definition } from "../../../shared/definition/schema.ts";
import { PACKAGING } from "../../../shared/products/packaging.ts";
import { readUsualSeries } from "../../cluster/plan/pending-restart.ts";

interface PackageChange {
  readonly name: string;
  /** Null for a package that is newly installed. */
  readonly from: string | null;
  /** Null for a package that is removed. */
  readonly to: string | null;
}

/** A longer name or version is not understood. */
const LONGEST_TEXT = 256;
/** As in postgresql-15, postgresql15-server and db-server8.5.18-a22abb5ba4. */
const VERSION_IN_NAME = /-?\d+(?:\.\d+)*(?:-[0-9a-f]{7,}$)?/;

/**
 * Whether the package `name` is `server`, which an agent has found, or that server in another version. Some vendors put the version into the
 * name, so that an upgrade installs a new package.
 */
export function isServerPackage(name: string, server: string): boolean {
  const dropVersion = (text: string): string => text.slice(0, LONGEST_TEXT).replace(VERSION_IN_NAME, "");
  return dropVersion(name) === dropVersion(server);
}

/**
 * Whether this change of a server's package is more than a patch: another release series, or any other version of a product that has its own
 * way to upgrade. A removal, a new package and a version that is not understood count too.
 */
export function changesRelease(definition: Definition, { from, to }: PackageChange): boolean {
  if (from === null || to === null) return true;
  // A vendor may keep its build number in the revision.
  if (definition.running?.upgradedBy !== undefined) return dropZeroEpoch(from) !== dropZeroEpoch(to);
  const series = readSeries(definition, from);
  return series === undefined || series !== readSeries(definition, to);
}

const dropZeroEpoch = (version: string): string => version.replace(/^0:/, "");

function readSeries({ product, running }: Definition, version: string): string | undefined {
  const numbers = readUpstreamNumbers(version);
  if (numbers === undefined) return undefined;
  const isMajor = running?.series !== undefined && PACKAGING.get(product)?.hasMajorSeries;
  return isMajor ? numbers.split(".")[0] : readUsualSeries(numbers);
}

/** The numbers with which the vendor's own version begins, without the epoch and all that a distribution appends. */
function readUpstreamNumbers(version: string): string | undefined {
  if (version.length > LONGEST_TEXT) return undefined;
  // A distribution goes back to an earlier release with a version such as 8.0.1+really7.2.5-1.
  const actual = version.replace(/^\d+:/, "").replace(/^\d.*really[.+~-]?/, "");
  return /^\d+(?:\.\d+)*/.exec(actual)?.[0];
}
