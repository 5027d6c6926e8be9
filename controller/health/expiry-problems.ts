/** The problems of tokens and people's certificates that expire. Pure. */
import { quoteWord } from "../../shared/plan-options.ts";
import type { Problem } from "./problem.ts";

export interface Credential {
  readonly kind: "token" | "user";
  readonly name: string;
  readonly role: string;
  readonly clusters: readonly string[] | null;
  readonly untilMs: number;
}

/** An expiry is a problem for this long before it, and after it. */
const WEEK_MS = 7 * 24 * 3_600_000;

export function listExpiryProblems(credentials: readonly Credential[], wallMs: number): Problem[] {
  return credentials
    .filter(({ untilMs }) => Math.abs(untilMs - wallMs) <= WEEK_MS)
    .map(({ kind, name, role, clusters, untilMs }) => {
      const when = `${untilMs > wallMs ? "expires" : "expired"} at ${new Date(untilMs).toISOString().slice(0, 16).replace("T", " ")} UTC`;
      const quoted = quoteWord(name);
      const scope = clusters ? ` --cluster ${clusters.map(quoteWord).join(" ")}` : "";
      const about = { code: "login-expiring", name: `${kind}/${name}`, subjects: [name] } as const;
      return kind === "token"
        ? {
            ...about,
            message: `The token ${name} ${when}. A new token of that name replaces it at once. If nothing needs it, run muster token withdraw ${quoted}`,
            command: `muster token add ${quoted} --role ${role} --expires 90d${scope}`,
          }
        : {
            ...about,
            message: `The certificate of ${name} ${when}. If ${name} needs it no longer, run muster user remove ${quoted}`,
            command: `muster user role ${quoted} ${role} --expires 90d`,
          };
    });
}
