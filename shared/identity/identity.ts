/**
 * Who a certificate belongs to: a controller, the agent of a host, or a person, of one fleet. It says so in one URI:
 * `muster://FLEET/agent/bi-03`. Names of hosts and addresses in a certificate mean nothing here.
 */
import { tryOr } from "../errors.ts";

export const IDENTITY_KINDS = ["controller", "agent", "user"] as const;
export type IdentityKind = (typeof IDENTITY_KINDS)[number];

export interface Identity {
  readonly fleet: string;
  readonly kind: IdentityKind;
  /** A controller's name, a host's name, or a person's. */
  readonly name: string;
}

/** As for names of hosts and controllers elsewhere. */
const MAX_NAME_CHARACTERS = 200;
const FLEET = /^[a-z0-9][a-z0-9-]{0,62}$/;

export const identityUri = ({ fleet, kind, name }: Identity): string =>
  `muster://${fleet}/${kind}/${encodeURIComponent(name)}`;

/** Null for anything else than exactly what `identityUri` writes. */
export function parseIdentity(uri: string): Identity | null {
  const [, fleet = "", kind = "", encoded = ""] = /^muster:\/\/([^/]+)\/([^/]+)\/([^/]+)$/.exec(uri) ?? [];
  const name = tryOr(() => decodeURIComponent(encoded), "");
  if (!FLEET.test(fleet) || !isKind(kind) || name === "" || name.length > MAX_NAME_CHARACTERS) return null;
  const identity = { fleet, kind, name };
  return identityUri(identity) === uri ? identity : null;
}

/**
 * The identity in a certificate's alternative names, as Node writes them: `DNS:a, URI:b`. Node quotes a value that could be
 * taken for several. Null if there is none, or more than one.
 */
export function identityIn(subjectAltName: string | undefined): Identity | null {
  const names = subjectAltName?.match(/(?:[^,"]|"(?:[^"\\]|\\.)*")+/g) ?? [];
  const uris = names.map((name) => name.trim()).filter((name) => name.startsWith("URI:muster:"));
  const [only] = uris;
  return uris.length === 1 && only !== undefined ? parseIdentity(only.slice("URI:".length)) : null;
}

const isKind = (text: string): text is IdentityKind => (IDENTITY_KINDS as readonly string[]).includes(text);
