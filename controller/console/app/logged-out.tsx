/** The page of somebody who is not logged in. */
import { useSignal } from "@preact/signals";
import type { Problem } from "../live/api.ts";
import { beginSignOn } from "../live/session.ts";
import { Command, ProblemNote } from "../parts/page-parts.tsx";
import { useReadPart } from "./use-read.ts";

export function LoggedOut({ problem }: { readonly problem: Problem | null }) {
  const provider = useReadPart<{ provider: string }>("single sign-on", "/v1/sign-on")?.provider;
  const isWaiting = useSignal(false);
  const signOn = async (): Promise<void> => {
    isWaiting.value = true;
    await beginSignOn();
    isWaiting.value = false;
  };
  return (
    <section class="narrow">
      <h1 tabIndex={-1}>{provider ? "Log in" : "Log in from your terminal"}</h1>
      {problem && <ProblemNote problem={problem} />}
      {provider && (
        <p>
          <button type="button" class="main" disabled={isWaiting.value} onClick={signOn}>
            Log in at {provider}
          </button>
        </p>
      )}
      <p>
        {provider ? `If ${provider} is down, run` : "Run"} this command in a terminal. It prints a one-time link that
        logs you in with your own name and role.
      </p>
      <p>
        <Command text="muster console" />
      </p>
      {!provider && <p class="dim">There is no password. To log in on a phone, open the link there.</p>}
    </section>
  );
}
