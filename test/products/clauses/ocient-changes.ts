/** Ways in which a case of Ocient differs from its healthy cluster. */
import type { Change } from "./judge-case.ts";

export const DOWN = { active: "inactive", sub: "dead", mainPid: 0 };
export const FAILED = { active: "failed", sub: "failed", mainPid: 0, result: "exit-code" };
export const RESTARTING = { active: "activating", sub: "auto-restart", mainPid: 0, result: "exit-code" };
export const NO_UNIT = { ...DOWN, loaded: "not-found" };
export const NONE = { processes: [] };
export const CLOSED = { ports: { state: "closed" } };
export const LAT_STOPPED = { lat: DOWN, "lat-processes": NONE };
export const STOPPED = { rolehostd: DOWN, age: NONE, processes: NONE, port: CLOSED, ...LAT_STOPPED };
export const STRAY = { rolehostd: DOWN };

/** The ready line is at byte 461 of the log. */
export const startedAt = (logSize: number): Change => ({ mark: { logFile: "1:0", logSize } });
export const running = (sql: string | null): Change => ({
  queries: { queries: [{ id: "7", user: "ann", elapsedSeconds: 60, status: "RUNNING", sql }] },
});
export const pipeline = (status: string, owed: string[] = []): Change => ({
  pipelines: { rows: [{ database_name: "shop", pipeline_name: "orders", status }] },
  node: { owed },
});
export const OWED = ["pipeline: shop.orders"];
export const segments = (status: string): Change => ({ segments: { rows: [{ status, n: 2 }] } });
