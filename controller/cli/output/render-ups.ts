/** The screen of `muster ups`. */
import type { Ups } from "../../../shared/wire/generated/muster/controller/v1/Ups.ts";
import { sanitizeMessage } from "./text/sanitize-message.ts";
import { paint, type TextStyle } from "./text/style.ts";
import { wrapUnder } from "./text/wrap.ts";

export function renderUps(message: Ups, style: TextStyle): string {
  const ups = sanitizeMessage(message);
  const by = `${ups.who}, ${formatTime(ups.atMs)}${ups.reason && `: ${ups.reason}`}`;
  const rows = {
    UPS: ups.name && `${ups.name}, ${ups.loggedIn ? "logged in" : "not logged in"}`,
    Now: ups.sentence,
    Battery: ups.fitSentence,
    Clusters: `${ups.clusters.join(", ")}${ups.powerOff ? "; their hosts are powered off and on" : ""}`,
    Armed: ups.armed ? `by ${by}` : ups.name && `no${ups.who && ` (${by})`}; to arm it: muster ups arm`,
    NUT:
      ups.name &&
      `needs HOSTSYNC ${ups.hostsyncSeconds} on the primary. Secondaries need /usr/lib/muster/after-stop with ${ups.hostsyncSeconds} s in SHUTDOWNCMD, and the default FINALDELAY (docs/power.md)`,
    Follow: ups.orders.map((jobId) => `muster watch ${jobId}`).join("; "),
    "To start": ups.toStart.join(", "),
    Last: ups.lastVerdict && `${formatTime(ups.lastAtMs)}: ${ups.lastVerdict}`,
  };
  const unsaid = ups.alarms.filter((alarm) => !`${ups.sentence}${ups.fitSentence}`.includes(alarm.message));
  return [
    ...Object.entries(rows).flatMap(([label, text]) => (text ? wrapUnder(label.padEnd(10), text, style.width) : [])),
    ...unsaid.flatMap((alarm) => wrapUnder("! ", alarm.message, style.width)).map((line) => paint(style, "bad", line)),
  ].join("\n");
}

const formatTime = (ms: number): string => `${new Date(ms).toISOString().slice(0, 16).replace("T", " ")} UTC`;
