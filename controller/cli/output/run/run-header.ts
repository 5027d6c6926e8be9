/** The first line about a run: its id, who started it, and how long it has taken. */
import { about, took } from "../../../../shared/duration-text.ts";
import type { Run } from "../../../../shared/wire/generated/muster/controller/v1/Run.ts";
import { quotedReason, titleLines } from "../text/parts.ts";
import type { TextStyle } from "../text/style.ts";

export function runHeader(run: Run, sinceMs: number, style: TextStyle): string[] {
  const ended = run.endedMs > 0;
  const time = ended ? `${run.state} after ${took(run.elapsedMs)}` : soFar(run, sinceMs);
  const approved = run.approvedBy === "" ? "" : `approved by ${run.approvedBy}`;
  const named = [
    `${run.verb.toUpperCase()} ${run.cluster}`,
    run.title || run.product,
    `run ${run.id}`,
    run.who,
    approved,
  ];
  return titleLines([...named, quotedReason(run.reason), run.ticket, time], style);
}

function soFar(run: Run, sinceMs: number): string {
  const spent = `${took(run.elapsedMs + sinceMs)} so far`;
  return run.leftMs < 0 || run.state !== "running" ? spent : `${spent} · ~${about(run.leftMs - sinceMs)} left`;
}
