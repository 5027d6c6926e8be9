/** `oidc` in controller.yaml: the site's OpenID Connect provider, and the roles that its groups give. */
import { z } from "zod";
import { clusterName } from "../cluster/schema.ts";
import { durationSchema } from "../definition/duration.ts";
import { LIMITS } from "../limits.ts";
import { ROLES } from "../roles.ts";

/** A night shift. */
export const LONGEST_SESSION_MS = 12 * 3_600_000;

const file = z.string().startsWith("/", "write the whole path of a file");
const word = z.string().min(1).max(200);

const isProtected = (text: string): boolean => {
  const { protocol, hostname = "" } = URL.parse(text) ?? {};
  return protocol === "https:" || (protocol === "http:" && ["localhost", "127.0.0.1", "[::1]"].includes(hostname));
};

export const oidcSchema = z.strictObject({
  /** Exactly as the provider writes it in `iss`. */
  issuer: z.string().max(2_000).refine(isProtected, "write a URL that begins with https://"),
  clientId: word,
  /** Only if the provider has given the client a secret. */
  clientSecretFile: file.optional(),
  /** PEM file of the authority of the provider's certificate. Default: the public authorities. */
  ca: file.optional(),
  /** Asked for in addition to `openid`. */
  scopes: z.array(word).max(LIMITS.names).default(["profile", "email"]),
  claims: z
    .strictObject({
      /** Default: preferred_username, or else email, upn or sub. */
      name: word.optional(),
      /** A nested claim is written with dots, such as realm_access.roles. */
      groups: word.default("groups"),
    })
    .prefault({}),
  sessionLasts: durationSchema
    .refine((ms) => ms > 0 && ms <= LONGEST_SESSION_MS, "write a duration above 0, up to 12h")
    .prefault("12h"),
  /** By group: its role, and the clusters for which that counts. A person gets the roles of all their groups. */
  groups: z.record(
    word,
    z.strictObject({ role: z.enum(ROLES), clusters: z.array(clusterName).min(1).max(LIMITS.needs).optional() }),
  ),
});

export type OidcConfig = z.infer<typeof oidcSchema>;
