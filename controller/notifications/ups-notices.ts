/** Notices about the UPS. Unlike those of clusters they are sent at once: a battery lasts minutes. */
import type { Ups } from "../../shared/wire/generated/muster/controller/v1/Ups.ts";
import type { UpsAlarm } from "../ups/describe-ups.ts";
import { FLEET, type Notice, type Severity } from "./notice.ts";
import { TOLD_WITHIN_MS } from "./run-notices.ts";

const ALARMS: Readonly<Record<UpsAlarm, readonly [Severity, title: string]>> = {
  "ups-on-battery": ["critical", "power cut"],
  "ups-unreachable": ["warning", "no contact"],
  "ups-hindered": ["warning", "Muster may be unable to act"],
  "ups-degraded": ["warning", "it may not protect the site"],
  "ups-start-blocked": ["warning", "the site may not start by itself"],
  "ups-battery-short": ["warning", "the battery is too small"],
  "ups-not-stopped": ["critical", "not everything is stopped"],
  "ups-not-started": ["critical", "not everything is started"],
};

export function upsNotices({ alarms, lastVerdict, lastAtMs }: Ups, wallMs: number): Notice[] {
  const about = { cluster: FLEET, run: null, page: "/", over: false };
  const notices = alarms.map(({ reason, message: text, command }): Notice => {
    const [severity, title] = ALARMS[reason as UpsAlarm];
    const id = `${FLEET}/${reason}`;
    return { ...about, id, event: "needs-person", severity, title: `UPS: ${title}`, text, command, atMs: wallMs };
  });
  if (lastVerdict === "" || wallMs - lastAtMs > TOLD_WITHIN_MS) return notices;
  const report = { id: `${FLEET}/ups/${lastAtMs}`, title: "UPS: report of a power cut", text: lastVerdict };
  return [
    ...notices,
    { ...about, ...report, event: "finished", severity: "info", command: "muster ups", atMs: lastAtMs },
  ];
}
