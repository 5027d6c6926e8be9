/** What people may do, in words that contain each other from left to right. Pure. */

export const ROLES = ["viewer", "approver", "operator", "admin"] as const;
export type Role = (typeof ROLES)[number];

export interface Rights {
  readonly role: Role;
  /** The clusters for which the role counts; elsewhere this person is a viewer. Null: all. */
  readonly clusters: readonly string[] | null;
}

const includes = (role: Role, needed: Role): boolean => ROLES.indexOf(role) >= ROLES.indexOf(needed);

/** `cluster` null: the call concerns all clusters. */
export function mayAct({ role, clusters }: Rights, needed: Role, cluster: string | null): boolean {
  if (needed === "viewer") return true;
  return includes(role, needed) && (clusters === null || (cluster !== null && clusters.includes(cluster)));
}
