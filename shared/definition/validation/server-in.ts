/** The host in the template of an address, without its port. */
export const serverIn = (url: string): string => /^[^/:]*:\/\/([^/:]*)/.exec(url)?.[1] ?? "";
