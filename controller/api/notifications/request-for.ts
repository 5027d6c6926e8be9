/** The request that tells a receiver of a notice, in the form that its service takes. */
import type { ReceiverConfig } from "../../../shared/config/notifications.ts";
import { MusterError } from "../../../shared/errors.ts";
import { omitQuotes } from "../../cluster/run/model/omit-quotes.ts";
import { type OutsideRequest, readLogin, readSecret } from "../../runtime/agents/call-outside.ts";
import type { Notice } from "./notice.ts";

/** Escaped, both together stay below the smallest limit of a message, the 28 KB of Teams. A reason has at most 2,000 characters. */
const TITLE_CHARACTERS = 1000;
const TEXT_CHARACTERS = 5000;

/** `link`: of the notice's page. Throws MusterError("not-delivered") if a file with a secret is wrong. */
export function requestFor(receiver: ReceiverConfig, whole: Notice, link: string): OutsideRequest {
  const notice = selectText(whole, receiver.quotes);
  switch (receiver.type) {
    case "json":
      return { url: receiver.url, body: jsonBody(notice, link), ...readLogin(receiver) };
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

function selectText({ excerpts, ...notice }: Notice, quotes: boolean): Notice {
  return { ...notice, text: quotes ? [notice.text, excerpts].filter(Boolean).join("\n") : omitQuotes(notice.text) };
}

function shortenNotice(notice: Notice): Notice {
  const shorten = (text: string, max: number) =>
    text.length <= max ? text : `${text.slice(0, max).toWellFormed()}… (shortened)`;
  return { ...notice, title: shorten(notice.title, TITLE_CHARACTERS), text: shorten(notice.text, TEXT_CHARACTERS) };
}

function secretUrl(file: string): string {
  const url = readSecret(file);
  if (URL.canParse(url) && /^https?:/.test(url)) return url;
  throw new MusterError("not-delivered", `${file} does not contain a URL`);
}

/** For programs. Fields are added, never changed. */
function jsonBody({ page: _, atMs, ...notice }: Notice, link: string): object {
  return { ...notice, link, at: new Date(atMs).toISOString() };
}

// For an incoming webhook of Slack, which shows `blocks`, or of Mattermost and Rocket.Chat, which show `text` as Markdown.

/** Slack refuses a longer text of one block. */
const BLOCK_CHARACTERS = 3000;

function slackBody({ title, text, command, over, muted }: Notice, link: string): object {
  const parts = [`${over && !muted ? "✅ " : ""}${title}`, text, command];
  const sections = parts
    .flatMap(splitEscaped)
    .map((part) => ({ type: "section", text: { type: "plain_text", emoji: false, text: part } }));
  return {
    text: [...parts.map(escapeMarkdown), link].join("\n"),
    blocks: [
      ...sections,
      {
        type: "context",
        elements: [{ type: "mrkdwn", verbatim: true, text: `<${escapeEntities(link)}|Open in Muster>` }],
      },
    ],
  };
}

/** Never splits an entity or a character. Gives no empty part, which Slack would refuse. */
function splitEscaped(text: string): string[] {
  const parts: string[] = [];
  for (const character of Array.from(text, escapeEntities)) {
    if ((parts.at(-1)?.length ?? BLOCK_CHARACTERS) + character.length > BLOCK_CHARACTERS) parts.push("");
    parts[parts.length - 1] += character;
  }
  return parts;
}

const escapeEntities = (text: string): string =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");

/** Mentions and emoji have no escape: a zero-width space breaks them. */
const escapeMarkdown = (text: string): string =>
  escapeEntities(text)
    .replaceAll(/[\\`*_~[\]#|$]|(?<=^ {0,3})[-+=]|(?<=^ {0,3}\d{1,9})[.)]/gm, "\\$&")
    .replaceAll(/@|:(?=[a-z+-])/gi, "$&\u200b");

/** For a workflow of Microsoft Teams that begins "when a webhook request is received": a message with an adaptive card. */
function teamsBody({ title, text, command, severity, over, muted }: Notice, link: string): object {
  const color = over && !muted ? "Good" : severity === "info" ? "Default" : "Attention";
  const card = {
    $schema: "http://adaptivecards.io/schemas/adaptive-card.json",
    type: "AdaptiveCard",
    version: "1.4",
    body: [
      buildParagraph(title, { weight: "Bolder", size: "Medium", color }),
      buildParagraph(text),
      buildParagraph(command, { fontType: "Monospace", isSubtle: true }),
    ],
    actions: [{ type: "Action.OpenUrl", title: "Open", url: link }],
  };
  return {
    type: "message",
    attachments: [{ contentType: "application/vnd.microsoft.card.adaptive", contentUrl: null, content: card }],
  };
}

/** Unlike a TextBlock, a TextRun is not read as Markdown. A zero-width space breaks tags and the functions {{DATE()}} and {{TIME()}}. */
function buildParagraph(text: string, style: object = {}): object {
  return {
    type: "RichTextBlock",
    inlines: [{ type: "TextRun", text: text.replaceAll(/<|\{(?=\{)/g, "$&\u200b"), ...style }],
  };
}

// For Events API v2 of PagerDuty. An incident is opened once for each notice, and closed when it is over.

/** PagerDuty refuses a longer summary. */
const SUMMARY_CHARACTERS = 1024;

function pagerdutyBody(notice: Notice, link: string, key: string): object {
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
