/** For a workflow of Microsoft Teams that begins "when a webhook request is received": a message with an adaptive card. */
import type { Notice } from "../notice.ts";

export function teamsBody({ title, text, command, severity, over }: Notice, link: string): object {
  const color = over ? "Good" : severity === "info" ? "Default" : "Attention";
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
