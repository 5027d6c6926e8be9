/** Single sign-on of the console: the authorization code with PKCE. The provider sends the browser back to the page /login. */
import { z } from "zod";
import { MusterError } from "../../../../shared/errors.ts";
import type { SingleSignOn } from "../../logins/single-sign-on.ts";
import { readCookie } from "../site.ts";
import { nothing, type Route } from "./route.ts";
import { replyWithSession, type SessionOptions, sessionSchema } from "./session-routes.ts";

/** It holds what ties the provider's answer to this browser. */
const ATTEMPT_COOKIE = "__Host-muster-login";

export function signOnRoutes(options: SessionOptions, singleSignOn: SingleSignOn | undefined): readonly Route[] {
  const { access, url } = options;
  const redirectUri = `${url}/login`;
  const mustHave = (): SingleSignOn => {
    if (singleSignOn) return singleSignOn;
    throw new MusterError("not-found", "this controller has no single sign-on");
  };
  const common = { rpc: null, open: true, query: nothing, status: 200 } as const;
  return [
    {
      ...common,
      method: "GET",
      path: "/v1/sign-on",
      name: "getSignOn",
      says: "Whether people can log in by single sign-on.",
      answers: z.strictObject({ provider: z.string().describe("Its host. Empty if there is none.") }),
      body: null,
      answer: { is: "reply", reply: async () => ({ status: 200, body: { provider: singleSignOn?.host ?? "" } }) },
    },
    {
      ...common,
      method: "POST",
      path: "/v1/sign-on",
      name: "beginSignOn",
      says: "Begins a login at the provider. The answer sets a cookie.",
      answers: z.strictObject({ url: z.string().describe("Where the browser goes next.") }),
      body: nothing,
      answer: {
        is: "reply",
        reply: async (_, { header }) => {
          // The cookie would not come back under another name of this host.
          if (header("origin") !== new URL(url).origin)
            throw new MusterError(
              "bad-input",
              `single sign-on works only at ${url}, which is http.url of the controller`,
            );
          const begun = await (await mustHave().provider).beginLogin(redirectUri);
          const cookie = `${ATTEMPT_COOKIE}=${access.signAttempt(begun.attempt)}; Path=/; HttpOnly; SameSite=Strict; Secure`;
          return { status: 200, body: { url: begun.url }, headers: { "set-cookie": cookie } };
        },
      },
    },
    {
      ...common,
      method: "POST",
      path: "/v1/sign-on/finish",
      name: "finishSignOn",
      says: "Logs in with the provider's answer, which works once. The answer sets a cookie.",
      answers: sessionSchema,
      body: z.strictObject({
        query: z.string().max(8_000).describe("Of the address to which the provider has sent the browser."),
      }),
      answer: {
        is: "reply",
        reply: async ({ query }, { header }) => {
          const returnedTo = Object.assign(new URL(redirectUri), { search: String(query) });
          const provider = await mustHave().provider;
          const granted = await access.finishAttempt(readCookie(header("cookie"), ATTEMPT_COOKIE), (attempt) =>
            provider.finishLogin(returnedTo, attempt),
          );
          return replyWithSession(options, access.beginSignedOn(mustHave().beginSession(granted)));
        },
      },
    },
  ];
}
