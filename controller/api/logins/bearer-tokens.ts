/** Tells who sends `Authorization: Bearer`: an API token, a session of `muster login`, or a JWT of the provider. */
import type { Clock } from "../../../shared/clock.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { Authentication } from "../../../shared/grpc/admission.ts";
import { API_TOKEN_PREFIX, type Logins } from "../../access/logins.ts";
import { isSignedText, readSigned } from "../http/sessions/signed-text.ts";
import type { Signer } from "../http/sessions/signer.ts";
import type { SingleSignOn } from "./single-sign-on.ts";

export function createAuthentication(
  logins: Logins,
  signer: Signer,
  singleSignOn: SingleSignOn | undefined,
  clock: Pick<Clock, "wall">,
): Authentication {
  return async (token) => {
    if (token.startsWith(API_TOKEN_PREFIX)) return logins.readToken(token);
    if (isSignedText(token)) {
      const { bearer } = readSigned(signer, token, "session", clock.wall()) ?? {};
      if (bearer) return bearer;
      throw new MusterError("no-session", "this session has ended");
    }
    if (singleSignOn) return await singleSignOn.readToken(token);
    throw new MusterError("no-session", "this is no token of Muster, and the controller has no single sign-on");
  };
}
