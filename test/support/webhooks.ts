/** Stands in for the services that take webhooks: keeps what arrives, and answers as told. */
import { once } from "node:events";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";

interface Arrived {
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: unknown;
}

interface Answer {
  readonly status: number;
  readonly body: string;
  readonly headers?: Record<string, string>;
}

export const TAKEN: Answer = { status: 200, body: "ok" };

export interface Webhooks extends AsyncDisposable {
  readonly url: string;
  readonly arrived: Arrived[];
  /** By path: how it answers from now on. Default: 200. */
  readonly answers: Map<string, Answer | ((body: string) => Answer | Promise<Answer>)>;
}

export async function startWebhooks(): Promise<Webhooks> {
  const arrived: Arrived[] = [];
  const answers: Webhooks["answers"] = new Map();
  const server = createServer(async (request, response) => {
    const { url: path = "", headers } = request;
    const sent = await text(request);
    arrived.push({ path, headers, body: JSON.parse(sent) });
    const answer = answers.get(path) ?? TAKEN;
    const { status, body, headers: more } = typeof answer === "function" ? await answer(sent) : answer;
    response.writeHead(status, status === 302 ? { location: "/elsewhere" } : more).end(body);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    arrived,
    answers,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await new Promise((done) => server.close(done));
    },
  };
}
