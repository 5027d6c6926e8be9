/** Answers `muster login` without a token: the person confirms a code at the provider, in any browser. */
import { MusterError } from "../../../shared/errors.ts";
import { streaming } from "../../../shared/grpc/handlers.ts";
import type { Logger } from "../../../shared/log.ts";
import type { JoiningHandlers } from "../../../shared/wire/generated/muster/controller/v1/Joining.ts";
import { describePerson, signText } from "../http/sessions/signed-text.ts";
import type { Signer } from "../http/sessions/signer.ts";
import type { SingleSignOn } from "./single-sign-on.ts";

/** Anybody may begin a login, and each one asks the provider every few seconds. A further one ends the oldest. */
const MAX_WAITING = 32;

export interface DeviceLoginOptions {
  readonly singleSignOn: SingleSignOn;
  readonly signer: Signer;
}

export function createDeviceLogin(
  options: DeviceLoginOptions | undefined,
  listControllers: () => readonly string[],
  log: Logger,
): JoiningHandlers["LogIn"] {
  const waiting = new Set<AbortController>();
  return streaming(
    async function* (_, left) {
      if (!options) throw new MusterError("not-allowed", "this controller has no single sign-on: log in with a token");
      const { singleSignOn, signer } = options;
      const own = new AbortController();
      const [oldest] = waiting.add(own);
      if (oldest && waiting.size > MAX_WAITING && waiting.delete(oldest)) oldest.abort();
      try {
        const { url, code, wait } = await (await singleSignOn.provider).beginDeviceLogin();
        yield { url, code };
        const caller = singleSignOn.beginSession(await wait(AbortSignal.any([left, own.signal])));
        const { name, untilMs } = caller;
        const session = signText(signer, { is: "session", ...describePerson(caller), untilMs });
        yield { name, session, untilMs, controllers: [...listControllers()] };
      } finally {
        waiting.delete(own);
      }
    },
    (err) => log.warn({ err }, "a login has failed"),
  );
}
