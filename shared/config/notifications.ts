/** The parts of controller.yaml that say who is told of what, and which Alertmanager is silenced. Secrets are in files of their own. */
import { z } from "zod";

/** What a notification can be about. */
const NOTICE_EVENTS = ["needs-person", "paused", "finished", "approval-wanted", "autostart"] as const;
export type NoticeEvent = (typeof NOTICE_EVENTS)[number];

const url = z.url({ protocol: /^https?$/, error: "write a URL that begins with https:// or http://" });
const file = z.string().startsWith("/", "write the whole path of a file");

/** The `cluster` of a notice about Muster itself or the UPS. No cluster can have this name. */
export const FLEET = "_fleet";

const loginShape = {
  /** Its content is sent as a bearer token. */
  tokenFile: file.optional(),
  /** These two are sent as a basic login. */
  user: z
    .string()
    .regex(/^[^:]+$/, "write a name without a colon")
    .optional(),
  passwordFile: file.optional(),
};

export type Login = z.infer<z.ZodObject<typeof loginShape>>;

function checkLogin({ user, passwordFile }: Login, context: z.RefinementCtx): void {
  if ((user === undefined) !== (passwordFile === undefined))
    context.addIssue("write `user` and `passwordFile` together");
}

const filters = {
  /** Default: all. */
  events: z
    .array(z.enum(NOTICE_EVENTS))
    .min(1)
    .default([...NOTICE_EVENTS]),
  /** Default: all. */
  clusters: z.array(z.string()).min(1).optional(),
  /** Also send what Muster quotes of logs, commands and queries. That may contain rows of a database. */
  quotes: z.boolean().default(false),
};

const receiverSchema = z.discriminatedUnion("type", [
  /** Plain JSON, for programs. */
  z.strictObject({ type: z.literal("json"), url, ...loginShape, ...filters }).superRefine(checkLogin),
  /** Their URLs are secrets: whoever knows one can write to the channel. */
  z.strictObject({ type: z.literal("slack"), urlFile: file, ...filters }),
  z.strictObject({ type: z.literal("teams"), urlFile: file, ...filters }),
  /** `keyFile`: the integration key of Events API v2. */
  z.strictObject({
    type: z.literal("pagerduty"),
    keyFile: file,
    url: url.default("https://events.pagerduty.com/v2/enqueue"),
    ...filters,
  }),
]);

export const notificationsSchema = z.strictObject({
  /** By name, as logs and the journal call it. */
  receivers: z.record(z.string().regex(/^[\w-]{1,64}$/, "write letters, digits, - and _"), receiverSchema).default({}),
});

export const alertmanagerSchema = z
  .strictObject({
    url,
    ...loginShape,
    /** Labels of the alerts to silence. {cluster} is the cluster's name, {hosts} any of its hosts, with or without a port. */
    labels: z
      .array(z.string().regex(/^[a-zA-Z_]\w*=./, "write LABEL=VALUE"))
      .min(1)
      .default(["cluster={cluster}"]),
  })
  .superRefine(checkLogin);

export type ReceiverConfig = z.infer<typeof receiverSchema>;
export type NotificationsConfig = z.infer<typeof notificationsSchema>;
export type AlertmanagerConfig = z.infer<typeof alertmanagerSchema>;
