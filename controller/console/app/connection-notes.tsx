/** Notes at the top of every page about requests that wait or fail, and about a session that has ended. */
import type { JSX } from "preact";
import { isSessionRefused, slowRequests } from "../live/api.ts";
import { session } from "../live/session.ts";
import { lostConnection } from "../live/tab-stream.ts";
import { dismissFailure, lateFailures } from "../live/use-change.ts";
import { sentence } from "../parts/sentence.ts";
import { missingParts } from "./use-read.ts";

export function ConnectionNotes(): JSX.Element {
  return (
    <>
      {slowRequests.value > 0 && (
        <p class="note warn slow" role="status">
          Still waiting for the controller's answer.
        </p>
      )}
      <ReadingNote />
      {lateFailures.value.map(({ name, problem }) => (
        <p key={name} class="note bad late" role="alert">
          <strong>{name}:</strong> {sentence(problem.detail)} {problem.remedy}{" "}
          <button type="button" class="button small" onClick={() => dismissFailure(name)}>
            Dismiss
          </button>
        </p>
      ))}
    </>
  );
}

/** Says why the page is out of date. An ended session explains a lost stream, and a lost stream explains missing parts. */
function ReadingNote(): JSX.Element | null {
  if (session.value && isSessionRefused.value)
    return (
      <p class="note bad" role="alert">
        <strong>Your session has ended.</strong> Runs continue.{" "}
        <a href="/" target="_blank" rel="noopener">
          Log in again in a new tab
        </a>
        . This page keeps what you have typed.
      </p>
    );
  const lost = lostConnection.value;
  if (lost)
    return (
      <p class="note bad" role="alert">
        <strong>This page is not being updated.</strong> {sentence(lost.detail)} {lost.remedy}
      </p>
    );
  const [problem] = missingParts.value.values();
  if (!problem) return null;
  return (
    <p class="note warn" role="status">
      This page could not read {[...missingParts.value.keys()].join(", ")}. {sentence(problem.detail)}
    </p>
  );
}
