/**
 * The users of a nats-server, made from the list of members. Agents may publish their own observations and heartbeats and nothing else; only
 * controllers may write the journal and the lease. Pure.
 */
import { identityUri } from "../../shared/identity/identity.ts";
import { agentSubject, PRESENCE_REQUEST, pulseSubject, statesOfHost } from "../../shared/subjects.ts";
import { keyDnsName } from "./key-dns-name.ts";
import { type Member, type Members, memberId } from "./members.ts";

/** No certificate has this name. An empty list would admit everybody, with all rights. */
const NOBODY = '    { user: "no member yet", permissions: { publish: { deny: ">" }, subscribe: { deny: ">" } } }';

/** The text of the file that Muster's nats.conf includes. */
export function natsUsers(members: Members, fleet: string): string {
  const users = [...members.values()]
    .filter(({ kind, removed }) => !removed && kind !== "user")
    .toSorted((a, b) => memberId(a).localeCompare(memberId(b)))
    .map((member) => `    { user: ${JSON.stringify(userName(member, fleet))}${permissions(member)} }`);
  return [
    "# Who may use NATS. Written by muster-controller from the fleet's list of members: changes are overwritten.",
    "authorization {",
    "  users: [",
    ...(users.length > 0 ? users : [NOBODY]),
    "  ]",
    "}",
    "",
  ].join("\n");
}

/** The name in the certificate that belongs to this very key; the identity where an authority of the operator's own issued it. */
const userName = ({ key, kind, name }: Member, fleet: string) =>
  key === null ? identityUri({ fleet, kind, name }) : keyDnsName(key);

function permissions({ kind, name }: Member): string {
  if (kind === "controller") return "";
  const publish = JSON.stringify([agentSubject(name), pulseSubject(name), statesOfHost(name)]);
  return `, permissions: { publish: { allow: ${publish} }, subscribe: { allow: ${JSON.stringify([PRESENCE_REQUEST])} } }`;
}
