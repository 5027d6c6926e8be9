/** The bodies that Slack, Teams and PagerDuty take, as they describe them. Unknown fields are refused. */
import { z } from "zod";

export const SLACK = z.strictObject({
  text: z.string().min(1).max(40_000),
  blocks: z
    .array(
      z.discriminatedUnion("type", [
        z.strictObject({
          type: z.literal("section"),
          text: z.strictObject({
            type: z.literal("plain_text"),
            emoji: z.literal(false),
            text: z.string().min(1).max(3000),
          }),
        }),
        z.strictObject({
          type: z.literal("context"),
          elements: z
            .array(z.strictObject({ type: z.literal("mrkdwn"), verbatim: z.literal(true), text: z.string() }))
            .max(10),
        }),
      ]),
    )
    .max(50),
});
export const TEAMS = z.strictObject({
  type: z.literal("message"),
  attachments: z.tuple([
    z.strictObject({
      contentType: z.literal("application/vnd.microsoft.card.adaptive"),
      contentUrl: z.null(),
      content: z.looseObject({
        type: z.literal("AdaptiveCard"),
        version: z.string(),
        // The only element with text that is not read as Markdown.
        body: z.array(
          z.object({
            type: z.literal("RichTextBlock"),
            inlines: z.tuple([z.object({ type: z.literal("TextRun"), text: z.string() })]),
          }),
        ),
      }),
    }),
  ]),
});
export const PAGE = z.discriminatedUnion("event_action", [
  z.strictObject({
    event_action: z.literal("trigger"),
    routing_key: z.string(),
    dedup_key: z.string().max(255),
    client: z.string(),
    client_url: z.url(),
    links: z.array(z.strictObject({ href: z.url(), text: z.string() })),
    payload: z.strictObject({
      summary: z.string().max(1024),
      source: z.string().min(1),
      severity: z.enum(["critical", "error", "warning", "info"]),
      timestamp: z.iso.datetime(),
      class: z.string(),
      custom_details: z.record(z.string(), z.string()),
    }),
  }),
  z.strictObject({ event_action: z.literal("resolve"), routing_key: z.string(), dedup_key: z.string() }),
]);
