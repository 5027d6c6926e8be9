/** For an incoming webhook of Slack, which shows `blocks`, or of Mattermost and Rocket.Chat, which show `text` as Markdown. */
import type { Notice } from "../notice.ts";

/** Slack refuses a longer text of one block. */
const BLOCK_CHARACTERS = 3000;

export function slackBody({ title, text, command, over }: Notice, link: string): object {
  const parts = [`${over ? "✅ " : ""}${title}`, text, command];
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
