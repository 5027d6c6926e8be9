/** Makes links to the web console. Answers without NATS too. */
import { MusterError } from "../../../shared/errors.ts";
import { unary } from "../../../shared/grpc/handlers.ts";
import type { FleetHandlers } from "../../../shared/wire/generated/muster/controller/v1/Fleet.ts";

/** Who opens the console: admission has written all of it. */
interface ConsoleUser {
  readonly who: string;
  /** URI and key of the caller's certificate; empty for root on this host. */
  readonly identity: string;
  readonly key: string;
}

export type ConsoleLink = (user: ConsoleUser) => { readonly link: string; readonly untilMs: number };

export function consoleCalls(consoleLink: ConsoleLink | null): Pick<FleetHandlers, "OpenConsole"> {
  return {
    OpenConsole: unary(
      ({ who, identity, key }) => {
        if (consoleLink) return consoleLink({ who, identity, key });
        throw new MusterError(
          "not-found",
          "this controller serves no web console: `http` is off in its controller.yaml",
        );
      },
      () => {},
    ),
  };
}
