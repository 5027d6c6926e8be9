/** The program by which SingleStore's package is found. Each installed version has a folder of its own. */
export const packaging = { product: "singlestore", programs: ["{installRoot}/*/memsqld"] } as const;
