/** The programs by which AtScale's package is found. The package fills a folder of versions/, whose configurator makes it the current one. */
export const packaging = {
  product: "atscale",
  programs: [
    "{root}/bin/atscale_start",
    "{root}/current/bin/database/postgres_nodes",
    "{root}/versions/*/bin/configurator.sh",
  ],
} as const;
