/** The resource limits of a server's processes, as the replaced probe reports them and as plans store them. */

/** By their names in limits.conf. `title` is the row of /proc/PID/limits, without its "Max". */
export const RESOURCES = {
  nofile: { title: "open files", isBytes: false },
  nproc: { title: "processes", isBytes: false },
  memlock: { title: "locked memory", isBytes: true },
  as: { title: "address space", isBytes: true },
  fsize: { title: "file size", isBytes: true },
} as const;

export type Resource = keyof typeof RESOURCES;
export const RESOURCE_NAMES = Object.keys(RESOURCES) as Resource[];

/** The kernel enforces the soft limit; the hard one only says how far a process may raise it. */
export type SoftLimits = Readonly<Record<Resource, number | "unlimited">>;

export interface ProcessLimits {
  /** The kernel's name of the process. */
  readonly name: string;
  readonly soft: SoftLimits;
  /** The limits that have the host's default, which is derived from its memory at each boot. */
  readonly fromMemory: readonly Resource[];
  /** It started a moment ago, and long after the server, so it may be a short-lived helper. */
  readonly isRecent?: true | undefined;
}

/** Null for a node whose limits could not be read. */
export type LimitsByNode = Readonly<Record<string, readonly ProcessLimits[] | null>>;
