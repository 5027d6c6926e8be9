/** Says how old the newest word from the controller is, and says it loudly when it is too old to be believed. */
import { useEffect } from "preact/hooks";
import { age } from "../../../shared/duration-text.ts";
import { isStale, silenceMs, streamProblem } from "../live/tab-stream.ts";
import { announce } from "./announce.ts";

export function Freshness() {
  const silent = silenceMs.value;
  const stale = isStale.value;
  useEffect(() => {
    if (stale) announce("The connection to the controller is lost. This page is out of date.");
    return () => {
      if (stale) announce("Reconnected to the controller.");
    };
  }, [stale]);
  if (silent === null)
    return (
      <span class={streamProblem.value ? "fresh stale" : "fresh"}>
        {streamProblem.value ? "not connected" : "connecting"}
      </span>
    );
  const since = age(Math.floor(silent / 1_000) * 1_000);
  return (
    <span class={stale ? "fresh stale" : "fresh"}>
      {stale ? "nothing heard for " : "heard "}
      <b>{since}</b>
      {!stale && " ago"}
    </span>
  );
}
