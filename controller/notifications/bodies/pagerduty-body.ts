/** For Events API v2 of PagerDuty. An incident is opened once for each notice, and closed when it is over. */
import type { Notice } from "../notice.ts";

/** PagerDuty refuses a longer summary. */
const SUMMARY_CHARACTERS = 1024;

export function pagerdutyBody(notice: Notice, link: string, key: string): object {
  const { id, event, cluster, run, severity, title, text, command, atMs, over } = notice;
  const about = { routing_key: key, dedup_key: `muster/${id}` };
  if (over) return { ...about, event_action: "resolve" };
  return {
    ...about,
    event_action: "trigger",
    client: "Muster",
    client_url: link,
    links: [{ href: link, text: "Open in Muster" }],
    payload: {
      summary: `${title}: ${text}`.slice(0, SUMMARY_CHARACTERS).toWellFormed(),
      source: cluster,
      severity,
      timestamp: new Date(atMs).toISOString(),
      class: event,
      custom_details: { title, text, command, run: run ?? "" },
    },
  };
}
