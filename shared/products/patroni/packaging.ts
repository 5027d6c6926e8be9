/** The program by which PostgreSQL's package is found. Its release series is the first number of its version. */
export const packaging = { product: "patroni", programs: ["{programs}/postgres"], hasMajorSeries: true } as const;
