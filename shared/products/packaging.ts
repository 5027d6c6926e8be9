/**
 * What the definitions of bundled products do not say about their packages. It is no part of a digest, so it also holds for the definitions
 * of earlier releases.
 */

interface Packaging {
  /** Templates of further programs of the server. A folder named `*` stands for each installed version. */
  readonly programs: readonly string[];
  /** The definition's `running.series` consists of the first number of each server's version. */
  readonly hasMajorSeries?: true;
}

export const PACKAGING: ReadonlyMap<string, Packaging> = new Map<string, Packaging>([
  [
    "atscale",
    {
      // The package fills a folder of versions/, whose configurator then makes it the current one.
      programs: [
        "{root}/bin/atscale_start",
        "{root}/current/bin/database/postgres_nodes",
        "{root}/versions/*/bin/configurator.sh",
      ],
    },
  ],
  ["patroni", { programs: ["{programs}/postgres"], hasMajorSeries: true }],
  ["singlestore", { programs: ["{installRoot}/*/memsqld"] }],
]);
