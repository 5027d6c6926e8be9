/** Answers who belongs to the fleet, invites and removes. Every controller answers, without NATS and without a leader. */
import type { Clock } from "../../../shared/clock.ts";
import { MusterError } from "../../../shared/errors.ts";
import { unary } from "../../../shared/grpc/handlers.ts";
import { IDENTITY_KINDS, type IdentityKind } from "../../../shared/identity/identity.ts";
import type { FleetHandlers } from "../../../shared/wire/generated/muster/controller/v1/Fleet.ts";
import type { MemberInput as MemberMessage } from "../../../shared/wire/generated/muster/controller/v1/Member.ts";
import type { FleetIdentity } from "../../identity/fleet-identity.ts";
import type { Member } from "../../identity/members.ts";
import { ROLES, type Role } from "../../identity/roles.ts";
import { requireFields } from "../context.ts";

/** `fleet` null: a rehearsal, which nobody can join. `reachedAt`: this controller's HOST:PORT for other hosts. */
export function memberCalls(
  fleet: FleetIdentity | null,
  reachedAt: () => string,
  clock: Clock,
): Pick<FleetHandlers, "ListMembers" | "Invite" | "RemoveMember"> {
  const mustHave = (): FleetIdentity => {
    if (fleet) return fleet;
    throw new MusterError("not-allowed", "a rehearsal has no members: everything runs as you");
  };
  const quiet = () => {};
  return {
    ListMembers: unary(() => ({ members: [...mustHave().members.all.values()].map(memberMessage) }), quiet),
    Invite: unary(({ kind, name, role, clusters, who }) => {
      requireFields({ kind, name, who });
      const about = {
        kind: kindOf(kind),
        name,
        role: roleOf(kind, role),
        clusters: clusters.length > 0 ? clusters : null,
      };
      return { ...mustHave().invite({ ...about, who }, clock.wall()), controller: reachedAt() };
    }, quiet),
    RemoveMember: unary(({ kind, name, who }) => {
      requireFields({ kind, name, who });
      return memberMessage(mustHave().remove(kindOf(kind), name, who, clock.wall()));
    }, quiet),
  };
}

const memberMessage = ({ kind, name, role, clusters, who, atMs, removed }: Member): MemberMessage => ({
  kind,
  name,
  role: role ?? "",
  clusters: [...(clusters ?? [])],
  who,
  atMs,
  removed,
});

function kindOf(text: string): IdentityKind {
  const kind = IDENTITY_KINDS.find((one) => one === text);
  if (kind) return kind;
  throw new MusterError("bad-input", `kind is "${text}"; write one of ${IDENTITY_KINDS.join(", ")}`);
}

/** People have a role, hosts and controllers have none. */
function roleOf(kind: string, text: string): Role | null {
  if (kind !== "user") return null;
  const role = ROLES.find((one) => one === text);
  if (role) return role;
  throw new MusterError("bad-input", `role is "${text}"; write one of ${ROLES.join(", ")}`);
}
