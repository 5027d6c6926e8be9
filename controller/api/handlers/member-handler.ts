/** Answers who belongs to the fleet, invites and removes. Every controller answers, without NATS and without a leader; only a backup needs both. */
import { formatSteering } from "../../../shared/advice/format-request.ts";
import type { Clock } from "../../../shared/clock.ts";
import { MusterError } from "../../../shared/errors.ts";
import { streaming, unary } from "../../../shared/grpc/handlers.ts";
import { IDENTITY_KINDS, type IdentityKind } from "../../../shared/identity/identity.ts";
import type { FleetHandlers } from "../../../shared/wire/generated/muster/controller/v1/Fleet.ts";
import type { MemberInput as MemberMessage } from "../../../shared/wire/generated/muster/controller/v1/Member.ts";
import type { TokenInput } from "../../../shared/wire/generated/muster/controller/v1/Token.ts";
import type { FleetIdentity } from "../../access/fleet-identity.ts";
import { formatTokenId, type UnusedToken } from "../../access/invitations.ts";
import { type Member, type Members, rightsOfActor, rightsOfPerson } from "../../access/members.ts";
import { mayAct, type Rights, ROLES, type Role } from "../../access/roles.ts";
import { type Backing, findLostRights } from "../../cluster/approvals/lost-rights.ts";
import { createBackup } from "../../runtime/backup/backup-file.ts";
import { leading, requireFields } from "../context.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";

/** `fleet` null: a rehearsal, which nobody can join. `reachedAt`: this controller's HOST:PORT for other hosts. */
export function memberCalls(
  fleet: FleetIdentity | null,
  reachedAt: () => string,
  clock: Clock,
  getOrchestrator: () => OrchestratorApi | null = () => null,
): Pick<
  FleetHandlers,
  | "ListMembers"
  | "Invite"
  | "RemoveMember"
  | "SetRole"
  | "ListTokens"
  | "WithdrawToken"
  | "WhoAmI"
  | "Logout"
  | "Backup"
> {
  const mustHave = (): FleetIdentity => {
    if (fleet) return fleet;
    throw new MusterError("not-allowed", "a rehearsal has no members: everything runs as you");
  };
  const quiet = () => {};
  const withWarnings = (member: Member): MemberMessage => ({
    ...memberMessage(member),
    warnings:
      member.kind === "agent"
        ? warnOfClusters(getOrchestrator(), member.name)
        : member.kind === "user"
          ? warnOfWork(getOrchestrator(), mustHave().members.all, member.name)
          : [],
  });
  return {
    ListMembers: unary(() => ({ members: [...mustHave().members.all.values()].map(memberMessage) }), quiet),
    Invite: unary(({ kind, name, role, clusters, who, count, expires }) => {
      requireFields({ kind, name, who });
      if (count > 0 || expires !== "" || (kind === "agent" && name.includes("*"))) {
        if (kind !== "agent") throw new MusterError("bad-input", "only a token for hosts takes a count and an expiry");
        return {
          ...mustHave().inviteHosts({ pattern: name, count, expires, who }, clock.wall()),
          count,
          controller: reachedAt(),
        };
      }
      const about = {
        kind: kindOf(kind),
        name,
        role: kind === "user" ? parseRole(role) : null,
        clusters: clusters.length > 0 ? clusters : null,
      };
      return { ...mustHave().invite({ ...about, who }, clock.wall()), controller: reachedAt() };
    }, quiet),
    RemoveMember: unary(({ kind, name, who }) => {
      requireFields({ kind, name, who });
      return withWarnings(mustHave().remove(kindOf(kind), name, who, clock.wall()));
    }, quiet),
    SetRole: unary(({ name, role, scope, allClusters, who }) => {
      requireFields({ name, who });
      if (allClusters && scope.length > 0) throw new MusterError("bad-input", "name some clusters or all, not both");
      const clusters = scope.length > 0 ? scope : allClusters ? null : undefined;
      return withWarnings(mustHave().setRole(name, parseRole(role), clusters, { who, atMs: clock.wall() }));
    }, quiet),
    ListTokens: unary(() => ({ tokens: mustHave().listTokens(clock.wall()).map(encodeToken) }), quiet),
    WithdrawToken: unary(({ id, who }) => {
      requireFields({ id, who });
      return { tokens: mustHave().withdrawTokens(id, { who, atMs: clock.wall() }).map(encodeToken) };
    }, quiet),
    WhoAmI: unary(({ who, user }) => {
      const rights = user === "" ? { role: "admin", clusters: null } : rightsOfPerson(mustHave().members.all, user);
      return { name: who, role: rights?.role ?? "", clusters: [...(rights?.clusters ?? [])], controller: reachedAt() };
    }, quiet),
    Logout: unary(({ user }) => {
      if (user === "") throw new MusterError("bad-input", "root on a controller's host has no login to end");
      return withWarnings(mustHave().remove("user", user, user, clock.wall()));
    }, quiet),
    Backup: streaming(async function* ({ who }) {
      const orchestrator = getOrchestrator();
      if (!orchestrator)
        throw new MusterError("bus-away", "the controller is waiting for NATS, which stores the journal");
      const { state } = mustHave();
      for await (const data of await leading(orchestrator, () => createBackup(orchestrator, state, who)))
        yield { data };
    }, quiet),
  };
}

function warnOfClusters(orchestrator: OrchestratorApi | null, host: string): string[] {
  if (!orchestrator) return [`Clusters may still use ${host}. Once NATS is back, see: muster hosts`];
  return orchestrator.clusters().flatMap(({ cluster: { name, nodes } }) => {
    const here = nodes.filter((node) => node.host === host).map((node) => node.name);
    if (here.length === 0) return [];
    return [
      `${name} still has ${here.join(", ")} on ${host}, which Muster can no longer see. Change its cluster file, or: muster host add ${host}`,
      ...orchestrator
        .openRuns(name)
        .map(({ run }) => `${run.id} is open and may wait for that host: muster why ${name}`),
    ];
  });
}

/** What this person has asked for, approved or armed, and may not any more. */
function warnOfWork(orchestrator: OrchestratorApi | null, members: Members, name: string): string[] {
  if (!orchestrator) return [`Jobs of ${name} may be open. Once NATS is back, see: muster runs`];
  const rightsOf = (who: string): Rights | null => rightsOfActor(members, who);
  const isAffected = (work: Backing, clusters: readonly string[]): boolean =>
    [work.who, work.approval?.is === "given" && work.approval.who, ...(work.adoptedBy ?? [])].includes(name) &&
    findLostRights(work, clusters, rightsOf) !== null;
  const jobs = orchestrator.jobs
    .all()
    .filter((job) => job.status.is !== "ended" && isAffected(job, job.clusters))
    .map((job) => {
      const rest = job.onPause === "abort" ? "is aborted" : "waits for a person";
      return `${job.id} (${job.verb} ${job.clusters.join(", ")}) finishes what it has begun; whatever else it would take down ${rest}: muster why ${job.id}`;
    });
  const runs = orchestrator
    .openRuns(null)
    .filter(({ run }) => !run.parentJob && isAffected({ who: run.who }, [run.cluster.name]))
    .map(
      ({ run }) =>
        `${run.id}, which ${name} started, continues. To halt it: ${formatSteering({ do: "pause", target: run.cluster.name })}`,
    );
  const { armed, who } = orchestrator.ups.describe();
  const rights = rightsOf(name);
  const ups =
    armed && who === name && !(rights && mayAct(rights, "admin", null))
      ? [`${name} armed the UPS. It stays armed, so a power cut still stops the site. To confirm it: muster ups arm`]
      : [];
  return [...jobs, ...runs, ...ups];
}

function encodeToken(token: UnusedToken): TokenInput {
  const { kind, name, role, clusters, who, untilMs } = token;
  return {
    id: formatTokenId(token),
    kind,
    name,
    role: role ?? "",
    clusters: [...(clusters ?? [])],
    who,
    untilMs,
    count: token.count ?? 0,
    used: token.uses?.length ?? 0,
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

function parseRole(text: string): Role {
  const role = ROLES.find((one) => one === text);
  if (role) return role;
  throw new MusterError("bad-input", `role is "${text}"; write one of ${ROLES.join(", ")}`);
}

/** Who opens the console: admission has written all of it. */
interface ConsoleUser {
  readonly who: string;
  /** URI and key of the caller's certificate; empty for root on this host. */
  readonly identity: string;
  readonly key: string;
}

export type ConsoleLink = (user: ConsoleUser) => { readonly link: string; readonly untilMs: number };

/** Makes links to the web console. Answers without NATS too. */
export function consoleCalls(consoleLink: ConsoleLink | null): Pick<FleetHandlers, "OpenConsole"> {
  return {
    OpenConsole: unary(
      ({ who, identity, key }) => {
        if (consoleLink) return consoleLink({ who, identity, key });
        throw new MusterError(
          "not-found",
          "this controller serves no web console: `http` is off in its controller.yaml",
        );
      },
      () => {},
    ),
  };
}
