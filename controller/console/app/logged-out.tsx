/** The page of somebody who is not logged in. */
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { type Problem, read } from "../live/api.ts";
import { beginSignOn } from "../live/session.ts";
import { Command, ProblemNote } from "../parts/page-parts.tsx";

export function LoggedOut({ problem }: { readonly problem: Problem | null }) {
  const provider = useSignal("");
  const isWaiting = useSignal(false);
  useEffect(() => {
    // Without an answer the page still shows the other way in.
    read<{ provider: string }>("/v1/sign-on").then(
      (answer) => {
        provider.value = answer.provider;
      },
      () => {},
    );
  }, [provider]);
  const signOn = async (): Promise<void> => {
    isWaiting.value = true;
    await beginSignOn();
    isWaiting.value = false;
  };
  return (
    <section class="narrow">
      <h1 tabIndex={-1}>{provider.value ? "Log in" : "Log in from your terminal"}</h1>
      {problem && <ProblemNote problem={problem} />}
      {provider.value && (
        <p>
          <button type="button" class="main" disabled={isWaiting.value} onClick={signOn}>
            Log in at {provider.value}
          </button>
        </p>
      )}
      <p>
        {provider.value ? "If that is down, use a terminal. " : ""}This prints a link that opens this console once, in
        your name and with your rights:
      </p>
      <p>
        <Command text="muster console" />
      </p>
      {!provider.value && <p class="dim">There is no password. To log in on a phone, open the link there.</p>}
    </section>
  );
}
