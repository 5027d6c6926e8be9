/** The commands that act on a whole host, and the names by which controllers ask for them. */
export const HOST_ACTIONS = ["patch", "reboot-needed", "reboot"] as const;
export type HostAction = (typeof HOST_ACTIONS)[number];

export const isHostAction = (name: string): name is HostAction => HOST_ACTIONS.some((action) => action === name);

/** Under `patching` in agent.yaml. */
export const PATCHING_KEYS = { patch: "patch", "reboot-needed": "rebootNeeded", reboot: "reboot" } as const;

export const REBOOT_POLICIES = ["always", "if-needed", "never"] as const;
export type RebootPolicy = (typeof REBOOT_POLICIES)[number];

/** In the file tree of a simulated host: one script for each action. */
export const SIMULATED_COMMANDS = "muster-host-commands";
