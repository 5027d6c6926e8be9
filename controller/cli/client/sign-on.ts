/** `muster login` by single sign-on. The controller talks to the provider, so this host needs neither a browser nor a way there. */

import { readText } from "../../../shared/document/read-text.ts";
import { MusterError } from "../../../shared/errors.ts";
import { fromServiceError, isUnknownMethod } from "../../../shared/grpc/channel.ts";
import { openJoining, presentedAuthority } from "../../../shared/identity/join-fleet.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { LoginStep } from "../../../shared/wire/generated/muster/controller/v1/LoginStep.ts";
import { UsageError } from "../context/exit-codes.ts";
import type { Terminal } from "../context/terminal.ts";
import { readKnownAuthority, type StoredSession } from "../login-files.ts";

/** Providers give a person 10 or 15 minutes. */
const CONFIRM_WITHIN_MS = 30 * 60_000;
const AUTHORITY_FILE = "/var/lib/muster/identity/authority.pem";

/** `caFile`: the fleet's authority, if the person has named it. */
export async function signOn(
  terminal: Terminal,
  controller: string,
  caFile: string | undefined,
): Promise<StoredSession & Pick<LoginStep, "name" | "controllers">> {
  const authority = caFile
    ? readText(caFile)
    : (readKnownAuthority(terminal.env, controller) ?? (await confirmAuthority(terminal, controller)));
  const client = openJoining(controller, Buffer.from(authority));
  try {
    const steps: AsyncIterable<LoginStep> = client.logIn({}, { deadline: Date.now() + CONFIRM_WITHIN_MS });
    for await (const { url, code, session, untilMs, name, controllers } of steps) {
      if (session !== "") return { controller, authority, token: session, untilMs, name, controllers };
      terminal.err(sanitize(`In a browser on any device, open ${url}`));
      terminal.err(sanitize(`and confirm the code ${code}. Waiting for that ...`));
    }
    throw new MusterError("controller-away", `${controller} has ended the login without an answer`);
  } catch (thrown) {
    const error = fromServiceError(thrown, "controller-away");
    if (!isUnknownMethod(error)) throw error;
    throw new MusterError("controller-outdated", `${controller} is too old for single sign-on`);
  } finally {
    client.close();
  }
}

/** Whoever poses as the controller could have the person confirm a login of their own, so a person must vouch for the authority once. */
async function confirmAuthority(terminal: Terminal, controller: string): Promise<string> {
  const remedy = `add --ca FILE, with a copy of ${AUTHORITY_FILE} from a controller`;
  if (!terminal.interactive) throw new UsageError(`the authority of ${controller} is not known here`, remedy);
  const presented = await presentedAuthority(controller);
  terminal.err(`The authority of ${controller} is not known here. Its SHA-256 fingerprint is`);
  terminal.err(`  ${presented.fingerprint256}`);
  terminal.err(`An admin reads the right one with: openssl x509 -noout -fingerprint -sha256 -in ${AUTHORITY_FILE}`);
  if ((await terminal.ask("Type yes if they are the same: ")).trim() !== "yes")
    throw new UsageError("the authority was not confirmed", remedy);
  return presented.toString();
}
