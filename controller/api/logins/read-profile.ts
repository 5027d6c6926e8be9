/** Reads a person from the verified claims of the provider. Pure. */
import { hash } from "node:crypto";
import type { OidcConfig } from "../../../shared/config/oidc.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { Profile } from "../../access/logins.ts";

export type Claims = Readonly<Record<string, unknown>>;

const NAME_CLAIMS = ["preferred_username", "email", "upn"];
const MAX_NAME_CHARACTERS = 200;

/** A claim's own name may have dots too, as a URL does. */
const readClaim = (claims: Claims, name: string): unknown =>
  claims[name] ?? name.split(".").reduce((value: unknown, key) => Object(value)[key], claims);

/** Entra ID replaces more than 200 groups by one of these. */
const hasTooManyGroups = (claims: Claims): boolean =>
  claims.hasgroups === true || Object(claims._claim_names).groups !== undefined;

/** Whether the claims leave open who the person is, or in which groups. */
export const isIncomplete = (claims: Claims, { name, groups }: OidcConfig["claims"]): boolean =>
  (readClaim(claims, groups) === undefined && !hasTooManyGroups(claims)) ||
  (name ? [name] : NAME_CLAIMS).every((claim) => readClaim(claims, claim) === undefined);

export const hasGroups = (claims: Claims, { groups }: OidcConfig["claims"]): boolean =>
  readClaim(claims, groups) !== undefined;

/** Without the claim of the groups, the person is in none. Throws MusterError("not-allowed"). */
export function readProfile(claims: Claims, names: OidcConfig["claims"]): Profile {
  const listNames = (wanted: readonly string[]): string[] =>
    wanted.flatMap((claim) => {
      const value = readClaim(claims, claim);
      return typeof value === "string" && value !== "" && value.length <= MAX_NAME_CHARACTERS ? value : [];
    });
  const wanted = names.name ? [names.name] : [...NAME_CLAIMS, "sub"];
  const [name] = listNames(wanted);
  if (name === undefined)
    throw new MusterError("not-allowed", `the provider sent no name in the claim ${wanted[0]}: see oidc.claims.name`);
  if (!hasGroups(claims, names) && hasTooManyGroups(claims))
    throw new MusterError(
      "not-allowed",
      `the provider left out the groups of ${name}, because they are too many. Have it send only the groups that are assigned to Muster: muster docs logins`,
    );
  return {
    subject: hash("sha256", JSON.stringify([claims.iss, claims.sub])),
    name,
    aliases: listNames(NAME_CLAIMS),
    groups: [readClaim(claims, names.groups)].flat().filter((group) => typeof group === "string"),
    issuedMs: Number(claims.iat) * 1_000,
  };
}
