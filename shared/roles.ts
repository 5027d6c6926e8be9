/** What people may do, in words that contain each other from left to right. Pure. */

export const ROLES = ["viewer", "approver", "operator", "admin"] as const;
export type Role = (typeof ROLES)[number];

export interface Grant {
  readonly role: Role;
  /** The clusters for which the role counts; elsewhere this person is a viewer. Null: all. */
  readonly clusters: readonly string[] | null;
}

/** The highest role of a person. */
export interface Rights extends Grant {
  /** Lower roles that count for further clusters, as several groups give them. */
  readonly others?: readonly Grant[];
}

const includes = (role: Role, needed: Role): boolean => ROLES.indexOf(role) >= ROLES.indexOf(needed);

const listGrants = (rights: Rights): Grant[] => [rights, ...(rights.others ?? [])];

/** `cluster` null: the call concerns all clusters. */
export function mayAct(rights: Rights, needed: Role, cluster: string | null): boolean {
  if (needed === "viewer") return true;
  return listGrants(rights).some(
    ({ role, clusters }) =>
      includes(role, needed) && (clusters === null || (cluster !== null && clusters.includes(cluster))),
  );
}

/** The clusters for which any of the roles counts. Null: all. */
export const listClusters = (rights: Rights): readonly string[] | null => joinClusters(listGrants(rights));

const joinClusters = (grants: readonly Grant[]): string[] | null =>
  grants.some(({ clusters }) => clusters === null)
    ? null
    : [...new Set(grants.flatMap(({ clusters }) => clusters ?? []))];

/** Allows what any of them allows, and nothing more. Null if there are none. */
export function combineRights(all: readonly (Rights | null)[]): Rights | null {
  const grants = all.flatMap((rights) => (rights ? listGrants(rights) : []));
  const byRole = ROLES.toReversed().flatMap((role) => {
    const own = grants.filter((grant) => grant.role === role);
    return own.length > 0 ? [{ role, clusters: joinClusters(own) }] : [];
  });
  // A role for all clusters includes every lower one.
  const last = byRole.findIndex(({ clusters }) => clusters === null);
  const [highest, ...others] = last < 0 ? byRole : byRole.slice(0, last + 1);
  return highest ? { ...highest, ...(others.length > 0 && { others }) } : null;
}

interface ShownGrant {
  readonly role: string;
  /** Empty: all. */
  readonly clusters: readonly string[];
}

/** As the API shows them. */
export function encodeRights(rights: Rights | null) {
  const encode = (grant: Grant | null) => ({ role: grant?.role ?? "", clusters: [...(grant?.clusters ?? [])] });
  return { ...encode(rights), others: (rights?.others ?? []).map(encode) };
}

/** Such as "operator of bi-prod, and viewer of all clusters". */
export const formatRights = (rights: ShownGrant & { readonly others?: readonly ShownGrant[] }): string =>
  [rights, ...(rights.others ?? [])]
    .map(({ role, clusters }) => `${role} of ${clusters.join(", ") || "all clusters"}`)
    .join(", and ");
