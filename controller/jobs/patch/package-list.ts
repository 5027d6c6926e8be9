/** Reads the packages that a download or a patch names in its output, and describes them. Pure. */

import { PACKAGE_NAME } from "../../../shared/config/patching.ts";
import type { PackageChange } from "../../cluster/run/log/log-entry.ts";
import { listed } from "../../cluster/run/model/truncate-evidence.ts";

const PREFIX = "muster-package ";
const VERSION = /^[\w.:+~^-]{1,200}$/;

export const isPackageLine = (line: string): boolean => line.startsWith(PREFIX);

/**
 * Reads the lines `muster-package NAME OLD NEW`, in which `-` stands for no version. `unread` is the first such line that has another
 * form. The builds of one package for several architectures count once.
 */
export function parsePackages(output: string): { packages: PackageChange[]; unread: string | undefined } {
  const lines = new Set(
    output
      .split("\n")
      .filter(isPackageLine)
      .map((line) => line.trim()),
  );
  const packages: PackageChange[] = [];
  let unread: string | undefined;
  for (const line of lines) {
    const [, name = "", from = "", to = "", ...rest] = line.split(/\s+/);
    if (PACKAGE_NAME.test(name) && VERSION.test(from) && VERSION.test(to) && rest.length === 0)
      packages.push({ name, from: from === "-" ? null : from, to: to === "-" ? null : to });
    else unread ??= line;
  }
  return { packages, unread };
}

/** Returns a phrase such as "3 packages: curl, libc6, tzdata". */
export const namePackages = (packages: readonly PackageChange[]): string =>
  `${packages.length} ${packages.length === 1 ? "package" : "packages"}: ${listed(packages.map(({ name }) => name))}`;
