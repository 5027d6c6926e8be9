/** The next maintenance windows of a cluster as a wire message. */
import { Temporal } from "temporal-polyfill";
import { shorten } from "../../../shared/document/nearest.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { WindowList } from "../../../shared/wire/generated/muster/controller/v1/WindowList.ts";
import { listWindows } from "../../cluster/windows/calendar.ts";
import type { WindowedCluster } from "../../cluster/windows/window-rule.ts";

const LISTED = 5;

/** `from`: an ISO time, or empty for `wallMs`. Throws bad-input. */
export function windowsView({ name, windows }: WindowedCluster, from: string, wallMs: number): WindowList {
  const zone = windows?.zone ?? "UTC";
  const fromMs = from === "" ? wallMs : parseTime(from, zone);
  const spans = [...listWindows(windows ? [windows] : [], fromMs).take(LISTED)];
  return {
    cluster: name,
    zone,
    openNow: spans.some(({ opensMs }) => opensMs <= fromMs),
    windows: spans.map(({ opensMs, closesMs }) => ({
      opensMs: Number.isFinite(opensMs) ? opensMs : fromMs,
      closesMs: Number.isFinite(closesMs) ? closesMs : 0,
    })),
  };
}

/** Without an offset it is a time in the cluster's zone, like those in its file. */
function parseTime(text: string, zone: string): number {
  try {
    if (/^[2-9]\d{3}-.{5,60}$/.test(text)) {
      const hasOffset = /[z+-]/i.test(text.slice(10));
      const time = hasOffset ? Temporal.Instant.from(text) : Temporal.PlainDateTime.from(text).toZonedDateTime(zone);
      return time.epochMilliseconds;
    }
  } catch {
    // Reported below.
  }
  throw new MusterError("bad-input", `from is "${shorten(text)}"; write an ISO time such as 2027-03-27T12:00:00Z`);
}
