/**
 * Durations in simulated milliseconds. The seed selects values from ranges. Documented ones are marked; the others are chosen so that a
 * gate without a real check fails.
 */

/** `systemctl show`. */
export const SHOW_MS = 50;
/** `systemctl start` and similar, if the job is done at once. */
export const SYSTEMCTL_MS = 300;
/** From pyocient's start to its login: mostly Python starting. */
export const CONNECT_MS = 600;
/** A client gives up on a silent host after this. */
export const CONNECT_TIMEOUT_MS = 30_000;

/** rolehostd starts its roles. */
export const INITIALISES_MS = [5_000, 20_000] as const;
/** What the fault old-ready-line adds. */
export const INITIALISES_LATER_MS = 60_000;
/** From a majority of administrators having started their roles to the nodes having joined. */
export const QUORUM_FORMS_MS = 2_000;
/** The fault log-rotated: this long after a start, before the node can be ready. */
export const ROTATES_AFTER_MS = 2_000;
/** Time until the segments of a rejoined node are found again. */
export const SEGMENTS_BACK_MS = [5_000, 15_000] as const;
/** Duration of a quiesce that nothing blocks. */
export const QUIESCE_MS = [2_000, 6_000] as const;

/** LAT stops: Java, with batches to flush; LAT_SHUTDOWN_DURATION is its limit. */
export const LAT_STOPS_MS = [3_000, 25_000] as const;
export const LAT_SHUTDOWN_MS = 120_000;
/** The fault lat-lingers. */
export const LAT_LINGERS_MS = 60_000;

/** From STOP PIPELINE to the status STOPPED. */
export const PIPELINE_STOPS_MS = 8_000;

/** RestartSec of the fault restart-always. */
export const RESTART_MS = 5_000;
/** StartLimitBurst starts within StartLimitIntervalSec: systemd's defaults. */
export const START_BURST = 5;
export const START_INTERVAL_MS = 10_000;

/** From the reboot command, when units begin to stop, to units starting again. */
export const REBOOT_MS = 90_000;
/** Interval at which a running rolehostd logs a line. */
export const LOG_GROWS_MS = 300_000;

/** The fault failed-unit. */
export const FAILED_FOR_MS = 7_200_000;
/** Time between the hosts' boot and the beginning of the world. */
export const BOOTED_FOR_MS = 40 * 24 * 3_600_000;
