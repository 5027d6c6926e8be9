/** The request that tells a receiver of a notice, in the form that its service takes. */
import type { ReceiverConfig } from "../../../shared/config/notifications.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { Notice } from "../notice.ts";
import { type OutsideRequest, readSecret } from "../post-json.ts";
import { pagerdutyBody } from "./pagerduty-body.ts";
import { slackBody } from "./slack-body.ts";
import { teamsBody } from "./teams-body.ts";

/** Escaped, both together stay below the smallest limit of a message, the 28 KB of Teams. A reason has at most 2,000 characters. */
const TITLE_CHARACTERS = 1000;
const TEXT_CHARACTERS = 5000;

/** `link`: of the notice's page. Throws MusterError("not-delivered") if a file with a secret is wrong. */
export function requestFor(receiver: ReceiverConfig, notice: Notice, link: string): OutsideRequest {
  switch (receiver.type) {
    case "json": {
      const token = receiver.tokenFile === undefined ? null : readSecret(receiver.tokenFile);
      const headers = token === null ? {} : { authorization: `Bearer ${token}` };
      return { url: receiver.url, headers, body: jsonBody(notice, link), secrets: token === null ? [] : [token] };
    }
    case "slack":
      return { url: secretUrl(receiver.urlFile), body: slackBody(shortenNotice(notice), link) };
    case "teams":
      return { url: secretUrl(receiver.urlFile), body: teamsBody(shortenNotice(notice), link) };
    case "pagerduty": {
      const key = readSecret(receiver.keyFile);
      return { url: receiver.url, body: pagerdutyBody(shortenNotice(notice), link, key), secrets: [key] };
    }
  }
}

function shortenNotice(notice: Notice): Notice {
  const shorten = (text: string, most: number) =>
    text.length <= most ? text : `${text.slice(0, most).toWellFormed()}… (shortened)`;
  return { ...notice, title: shorten(notice.title, TITLE_CHARACTERS), text: shorten(notice.text, TEXT_CHARACTERS) };
}

function secretUrl(file: string): string {
  const url = readSecret(file);
  if (URL.canParse(url) && /^https?:/.test(url)) return url;
  throw new MusterError("not-delivered", `${file} does not hold a URL`);
}

/** For programs. Fields are added, never changed. */
function jsonBody({ page: _, atMs, ...notice }: Notice, link: string): object {
  return { ...notice, link, at: new Date(atMs).toISOString() };
}
