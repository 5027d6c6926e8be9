/** Ways in which a case of AtScale differs from its healthy cluster. */
import { leader, replica, service } from "../../support/atscale-sight.ts";
import type { Change } from "./judge-case.ts";

export const STOPPED = {
  services: { supervisor: "down", services: [] },
  processes: { processes: [] },
  ports: { ports: { state: "closed" } },
};
export const SILENT = { status: null, body: "", json: null };
export const POSTGRES = { pid: 7, name: "postgres", contains: { backgroundWriter: true, archiver: true } };

/** All services of an engine, with these in place of the running ones of the same name. */
export function withServices(...changed: ReturnType<typeof service>[]): Change {
  const names = ["agent", "database", "engine", "modeler", "service_registry"];
  return { services: { services: names.map((name) => changed.find((one) => one.name === name) ?? service(name)) } };
}
export const withReplica = (change: object): Change => ({
  postgres: { members: [leader("e1"), { ...replica("e2"), ...change }] },
});
export const archiving = (state: string): Change => ({
  processes: { processes: [POSTGRES] },
  archiver: { state, says: "9 WAL files wait" },
});
