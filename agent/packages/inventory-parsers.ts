/** Reads what apt and dnf print for the inventory, and orders kernels. Pure. */

export interface UpdateCounts {
  readonly updates: number;
  /** Null if no repository marks its security updates. */
  readonly securityUpdates: number | null;
  /** Packages with a newer version that an upgrade leaves out. */
  readonly heldUpdates: number;
}

const SECURITY = /security/i;

/**
 * Counts the lines of `apt-get --simulate upgrade`. `policy` is the output of `apt-cache policy`, which lists the repositories. A package
 * that an interrupted upgrade has left unconfigured counts as an update, and a new dependency does not. Throws if the count is unknown.
 */
export function countAptUpdates(simulation: string, policy: string): UpdateCounts {
  const repositories = policy.split("\n").filter((line) => /^ {0,4}-?\d+ \S+:/.test(line));
  if (repositories.length === 0) throw new Error("apt has no repository");
  const held = /^\d+ upgraded, \d+ newly installed, .{0,60} and (\d{1,9}) not upgraded\.$/m.exec(simulation)?.[1];
  if (held === undefined) throw new Error("apt printed no summary of the upgrade");
  const lines = simulation.split("\n").map((line) => line.split(" "));
  const installs = lines.filter(([verb]) => verb === "Inst");
  const installed = new Set(installs.map(([, name]) => name));
  const upgrades = installs.filter(([, , oldVersion]) => oldVersion?.startsWith("["));
  const unconfigured = lines.filter(([verb, name]) => verb === "Conf" && !installed.has(name));
  const hasSecuritySuite = policy.split("\n").some((line) => line.startsWith("     release ") && SECURITY.test(line));
  return {
    updates: upgrades.length + unconfigured.length,
    securityUpdates: hasSecuritySuite ? upgrades.filter((words) => SECURITY.test(readOrigins(words))).length : null,
    heldUpdates: Number(held),
  };
}

/** Of `Inst NAME [OLD] (NEW ORIGIN, ORIGIN [ARCH]) [BROKEN...]`, where the names of packages may contain any word. */
const readOrigins = (words: readonly string[]): string => words.slice(4).join(" ").split(" [")[0] ?? "";

/**
 * Returns the packages that `dnf check-update` lists, as NAME.ARCH. dnf continues the row of a long name on an indented line, and indents
 * the packages that an update makes obsolete.
 */
export function listDnfUpdates(output: string): ReadonlySet<string> {
  const rows = output.split("\n").map((line) => line.trimEnd().split(/\s+/));
  return new Set(rows.flatMap(([name = "", ...rest]) => (rest.length <= 2 && /\.\w{1,20}$/.test(name) ? name : [])));
}

/** Returns the highest of these kernel releases, or "" if there is none. As in rpm, a number is higher than a word. */
export function findNewestKernel(releases: readonly string[]): string {
  return releases.filter((release) => /^\d+\./.test(release)).reduce((a, b) => (compare(a, b) < 0 ? b : a), "");
}

function compare(one: string, other: string): number {
  const split = (release: string): string[] => release.match(/\d+|[a-z]+/gi) ?? [];
  const rank = (part: string): number => (/^\d/.test(part) ? Number(part) : -1);
  const [left, right] = [split(one), split(other)];
  for (const [i, a] of left.entries()) {
    const b = right[i];
    if (b === undefined) return 1;
    if (a !== b) return rank(a) - rank(b) || (a < b ? -1 : 1);
  }
  return left.length - right.length;
}
