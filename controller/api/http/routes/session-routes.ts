/** Logging in with a link, who one is, logging out, and going on at the controller that leads. */
import { z } from "zod";
import type { Caller } from "../../../../shared/identity/caller.ts";
import { encodeRights, type Rights } from "../../../../shared/roles.ts";
import { HttpError } from "../problem.ts";
import type { Asker, BegunSession, ConsoleAccess } from "../sessions/console-access.ts";
import { nothing, type Route } from "./route.ts";

export interface Leading {
  /** The controller that answers. */
  readonly controller: string;
  readonly leads: boolean;
  /** Address of the leader's console; empty if it is this one, or unknown. */
  readonly leader: string;
}

export interface SessionOptions {
  readonly access: ConsoleAccess;
  /** Where this controller's console is. */
  readonly url: string;
  readonly rightsOf: (caller: Caller) => Rights | null;
  /** The header that sets the cookie; null: none any more. */
  readonly cookie: (text: string | null, seconds: number) => string;
  readonly leading: () => Leading;
}

export const sessionSchema = z.strictObject({
  name: z.string().describe("Your name, as runs record it."),
  role: z.string().describe("viewer, operator or admin."),
  clusters: z.array(z.string()).describe("The clusters for which the role counts; empty: all."),
  others: z
    .array(z.strictObject({ role: z.string(), clusters: z.array(z.string()) }))
    .optional()
    .describe("Lower roles for further clusters, from several groups."),
  controller: z.string().describe("The controller that answers."),
  leads: z.boolean(),
  leader: z.string().describe("Address of the leading controller; empty if it is this one, or unknown."),
});

function describeSession({ rightsOf, leading }: SessionOptions, { caller, who }: Asker): z.infer<typeof sessionSchema> {
  const { others, ...highest } = encodeRights(rightsOf(caller));
  return { name: who, ...highest, ...(others.length > 0 && { others }), ...leading() };
}

export function replyWithSession(options: SessionOptions, { session, lastsMs, ...asker }: BegunSession) {
  const headers = { "set-cookie": options.cookie(session, lastsMs / 1_000) };
  return { status: 200, body: describeSession(options, asker), headers };
}

export function sessionRoutes(options: SessionOptions): readonly Route[] {
  const { access, url, cookie, leading } = options;
  const common = { path: "/v1/session", rpc: null, answers: sessionSchema, query: nothing, status: 200 } as const;
  return [
    {
      ...common,
      method: "GET",
      name: "getSession",
      says: "Who you are, and what you may do.",
      body: null,
      answer: {
        is: "reply",
        reply: async (_, context) => {
          context.calls.admit("WhoAmI", {}, context.caller);
          return { status: 200, body: describeSession(options, context) };
        },
      },
    },
    {
      ...common,
      method: "POST",
      name: "logIn",
      says: "Logs in with the link that `muster console` printed: it works once. The answer sets a cookie.",
      open: true,
      body: z.strictObject({ link: z.string().max(4_000).describe("What stands behind #link= in its address.") }),
      answer: {
        is: "reply",
        reply: async ({ link }) => replyWithSession(options, access.login(String(link), url)),
      },
    },
    {
      ...common,
      method: "DELETE",
      name: "logOut",
      says: "Logs out: ends the session, and the browser forgets it.",
      answers: nothing,
      open: true,
      body: null,
      answer: {
        is: "reply",
        reply: async (_, { person }) => {
          if (person) access.logOut(person);
          return { status: 200, body: {}, headers: { "set-cookie": cookie(null, 0) } };
        },
      },
    },
    {
      method: "GET",
      path: "/v1/leader",
      name: "goToLeader",
      says: "Redirects a browser to the same page on the leading controller, keeping its session.",
      rpc: null,
      answers: nothing,
      query: z.strictObject({
        path: z
          .string()
          .regex(/^\/(?!\/)[\w./%~-]*$/, "write the path of a page, such as /runs/bi-prod.4")
          .default("/"),
      }),
      body: null,
      status: 303,
      answer: {
        is: "reply",
        reply: async ({ path }, { person, calls, caller }) => {
          calls.admit("WhoAmI", {}, caller);
          const { leader } = leading();
          if (leader === "") throw new HttpError(409, "not-leader", "this controller leads, or the leader is unknown");
          const link = person ? `#link=${access.handOver(person, leader)}` : "";
          return { status: 303, body: {}, headers: { location: `${leader}${path}${link}` } };
        },
      },
    },
  ];
}
