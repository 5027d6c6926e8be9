/** The commands that act on a whole host, and the names by which controllers ask for them. */
export const HOST_ACTIONS = ["download", "has-updates", "patch", "reboot-needed", "reboot", "power-off"] as const;
export type HostAction = (typeof HOST_ACTIONS)[number];

/** Those that change nothing but package lists, and answer with 0 for yes and 1 for no. */
export const isQuestion = (action: string): boolean => action === "has-updates" || action === "reboot-needed";

/** Those that may run while the host's nodes do, and leave nothing half done. */
export const isPreparation = (action: string): boolean => action === "download" || isQuestion(action);

/** The exit code with which `has-updates` and `patch` say that what was downloaded is gone, and that they have changed nothing. */
export const DOWNLOAD_GONE_EXIT = 75;

export const isHostAction = (name: string): name is HostAction => HOST_ACTIONS.some((action) => action === name);

/** In agent.yaml: under `patching`, and `powerOff` under `power`. */
export const PATCHING_KEYS = {
  download: "download",
  "has-updates": "hasUpdates",
  patch: "patch",
  "reboot-needed": "rebootNeeded",
  reboot: "reboot",
  "power-off": "powerOff",
} as const;

/** In the file tree of a simulated host: one script for each action. */
export const SIMULATED_COMMANDS = "muster-host-commands";

/** The name of a package for dpkg or rpm, without its architecture. */
export const PACKAGE_NAME = /^\w[\w.+-]{0,199}$/;
