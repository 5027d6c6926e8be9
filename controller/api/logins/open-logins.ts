/** The ways to call a controller without a certificate. */
import { systemClock } from "../../../shared/clock.ts";
import type { OidcConfig } from "../../../shared/config/oidc.ts";
import type { Authentication } from "../../../shared/grpc/admission.ts";
import type { Certificates } from "../../../shared/identity/certificates.ts";
import type { Logger } from "../../../shared/log.ts";
import type { FleetIdentity } from "../../access/fleet-identity.ts";
import type { Logins } from "../../access/logins.ts";
import { certificateSigner, type Signer } from "../http/sessions/signer.ts";
import { createAuthentication } from "./bearer-tokens.ts";
import { SingleSignOn } from "./single-sign-on.ts";

export interface OpenLogins {
  readonly logins: Logins;
  readonly signer: Signer;
  readonly authenticate: Authentication;
  readonly singleSignOn: SingleSignOn | undefined;
}

export function openLogins(
  { logins, members }: FleetIdentity,
  certificates: Certificates,
  config: OidcConfig | undefined,
  log: Logger,
  signal: AbortSignal,
): OpenLogins {
  const signer = certificateSigner(certificates, () => members.all);
  const singleSignOn = config && new SingleSignOn({ config, logins, clock: systemClock, log, signal });
  return {
    logins,
    signer,
    singleSignOn,
    authenticate: createAuthentication(logins, signer, singleSignOn, systemClock),
  };
}
