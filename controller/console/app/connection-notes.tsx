/** Notes at the top of every page about requests that wait or fail, and about a session that has ended. */
import { isSessionRefused, slowRequests } from "../live/api.ts";
import { session } from "../live/session.ts";
import { sentence } from "../parts/sentence.ts";
import { missingParts } from "./use-read.ts";

export function ConnectionNotes() {
  if (session.value && isSessionRefused.value)
    return (
      <p class="note bad" role="alert">
        <strong>Your session has ended.</strong> Runs continue.{" "}
        <a href="/" target="_blank" rel="noopener">
          Log in again in a new tab
        </a>
        , and this page continues with what you have typed.
      </p>
    );
  const [problem] = missingParts.value.values();
  return (
    <>
      {slowRequests.value > 0 && (
        <p class="note warn slow" role="status">
          Still waiting for the controller's answer.
        </p>
      )}
      {problem && (
        <p class="note warn" role="status">
          Missing or out of date on this page: {[...missingParts.value.keys()].join(", ")}. {sentence(problem.detail)}
        </p>
      )}
    </>
  );
}
