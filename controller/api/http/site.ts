/**
 * The address at which browsers see the server, and what follows from it: which requests come from its own pages, and what the session's cookie is
 * called.
 */
import type { IncomingMessage } from "node:http";
import { HttpError } from "./problem.ts";

class OriginError extends HttpError {
  override get remedy(): string {
    return "Send that header, or use a token or a client certificate.";
  }
}

export interface Site {
  /** The name of the session's cookie. */
  readonly cookie: string;
  /** The header that sets it; null removes it. */
  setCookie(text: string | null, seconds: number): string;
  /**
   * Throws HttpError(403) if a page of another site sends this request, or if it reached the server by another site's name. `byCookie`: its
   * browser adds the session to every request, whoever asks for it.
   */
  check(request: IncomingMessage, byCookie: boolean): void;
}

/** `url`: where people open the console; they may also use other names of this host. */
export function siteOf(url: string, port: number): Site {
  const secure = url.startsWith("https:");
  // Cookies do not tell ports apart, and several rehearsals may run on one machine.
  const cookie = secure ? "__Host-muster" : `muster-${port}`;
  const loopback = ["127.0.0.1", "localhost"].map((name) => `${name}:${port}`);
  return {
    cookie,
    setCookie: (text, seconds) =>
      `${cookie}=${text ?? ""}; Path=/; Max-Age=${Math.round(seconds)}; HttpOnly; SameSite=Strict${secure ? "; Secure" : ""}`,
    check: (request, byCookie) => {
      const host = request.headers.host ?? String(request.headers[":authority"] ?? "");
      // With TLS another name fails at the certificate. Without, any site could point a name of its own here and read what is answered.
      if (!secure && !loopback.includes(host))
        throw new HttpError(403, "not-allowed", `a rehearsal answers only at ${loopback.join(" and ")}`);
      if (request.method === "GET" || request.method === "HEAD") return;
      const { origin } = request.headers;
      const own = `${secure ? "https" : "http"}://${host}`;
      if (origin === own || origin === url || (origin === undefined && !byCookie)) return;
      throw new OriginError(403, "not-allowed", `with a session, ${request.method} needs the header Origin: ${own}`);
    },
  };
}

/** Empty if the Cookie header lacks it. */
export function readCookie(header: string, name: string): string {
  const found = header.split(";").find((part) => part.trim().startsWith(`${name}=`));
  return found?.slice(found.indexOf("=") + 1).trim() ?? "";
}
