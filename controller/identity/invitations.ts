/** Invitations that nobody has used yet. */
import { z } from "zod";
import { MusterError } from "../../shared/errors.ts";
import { IDENTITY_KINDS } from "../../shared/identity/identity.ts";
import { OneTimeSecrets } from "./one-time-secrets.ts";
import { ROLES } from "./roles.ts";

/** Time to walk to the other terminal. */
export const GOOD_FOR_MS = 15 * 60_000;
/** A fleet of 5,000 hosts may be invited at once. */
const MOST_INVITATIONS = 10_000;

const schema = z.object({
  kind: z.enum(IDENTITY_KINDS),
  name: z.string().min(1).max(200),
  role: z.enum(ROLES).nullable(),
  clusters: z.array(z.string()).readonly().nullable(),
  who: z.string(),
  untilMs: z.number(),
});
export type Invitation = z.infer<typeof schema>;

export type UnusedToken = Invitation & { readonly hash: string };

/** What lists show of its hash. */
export const formatTokenId = ({ hash }: UnusedToken): string => hash.slice(0, 12);

export class Invitations extends OneTimeSecrets<Invitation> {
  constructor(folder: string) {
    super({ folder, schema, goodForMs: GOOD_FOR_MS, most: MOST_INVITATIONS, refused });
  }

  /** Uses it up. Throws MusterError("not-allowed"), which does not say which secrets exist. */
  redeemFor(secret: string, { kind, name }: Pick<Invitation, "kind" | "name">, nowMs: number): Invitation {
    return this.redeem(secret, nowMs, (invitation) => {
      const unnamed = kind === "user" && name === "";
      if (invitation.kind !== kind || (invitation.name !== name && !unnamed))
        throw refused(
          `is for ${invitation.kind} ${invitation.name}, not for ${kind} ${name} (the host name, or what the YAML file there says)`,
        );
    });
  }
}

const refused = (why: string) => new MusterError("not-allowed", `the token ${why}; an admin can make another`);
