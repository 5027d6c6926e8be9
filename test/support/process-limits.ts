import type { ProcessLimits, SoftLimits } from "../../shared/state/process-limits.ts";

/** A process with generous limits, except those that are given. */
export const buildProcess = (soft: Partial<SoftLimits> = {}, more: Partial<ProcessLimits> = {}): ProcessLimits => ({
  name: "db",
  soft: { nofile: 65_536, nproc: 128_000, memlock: "unlimited", as: "unlimited", fsize: "unlimited", ...soft },
  fromMemory: [],
  ...more,
});
