/** Finds the route of a request, and reads its path, query and body against the route's schemas. All errors are told at once. */
import type { IncomingMessage } from "node:http";
import type { z } from "zod";
import { shorten } from "../../../shared/document/nearest.ts";
import { parseSmallJson } from "../../../shared/document/parse-json.ts";
import { InputError, type Problem } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { HttpError } from "./problem.ts";
import type { RequestContext, Route } from "./routes/route.ts";

interface FoundRoute {
  readonly route: Route;
  /** What stands in the path in place of the names in braces. */
  readonly parts: Readonly<Record<string, string>>;
}

/** Throws HttpError: 404, or 405 that names the methods of this path. */
export function findRoute(routes: readonly Route[], method: string, path: string): FoundRoute {
  const given = path.split("/").map(decoded);
  const there = routes.flatMap((route) => {
    const parts = match(route.path.split("/"), given);
    return parts ? [{ route, parts }] : [];
  });
  // HEAD is GET without the body.
  const found = there.find(({ route }) => route.method === (method === "HEAD" ? "GET" : method));
  if (found) return found;
  if (there.length === 0) throw new HttpError(404, "not-found", `there is no ${path.slice(0, 200)}; see /openapi.json`);
  const allow = there.map(({ route }) => route.method).join(", ");
  throw new HttpError(405, "bad-input", `${path.slice(0, 200)} takes ${allow}, not ${method}`, { allow });
}

function match(pattern: readonly string[], given: readonly (string | null)[]): Record<string, string> | null {
  if (pattern.length !== given.length) return null;
  const parts: Record<string, string> = {};
  for (const [index, expected] of pattern.entries()) {
    const part = given[index] ?? null;
    if (expected.startsWith("{") && part) parts[expected.slice(1, -1)] = part;
    else if (part !== expected) return null;
  }
  return parts;
}

function decoded(part: string): string | null {
  try {
    return decodeURIComponent(part);
  } catch {
    return null;
  }
}

/** A body of 1 MiB over a slow line. */
const BODY_WITHIN_MS = 20_000;

const NAME_MISSING = {
  error: ({ input }: { readonly input?: unknown }) => (input === undefined ? "missing" : undefined),
};

/** Throws InputError, or HttpError for a body that is too long, too slow or of another type. */
export async function readInput(
  { route, parts }: FoundRoute,
  query: URLSearchParams,
  request: IncomingMessage,
): Promise<Readonly<Record<string, unknown>>> {
  const repeated = [...new Set(query.keys())].filter((key) => query.getAll(key).length > 1);
  const wrong = repeated.map((key) => problem("query", `${key} is there more than once`, "write it once"));
  const max = route.open ? LIMITS.strangersBodyBytes : LIMITS.httpBodyBytes;
  const body = route.body && (await (route.takesFile ? readFileBody(request) : readJson(request, max)));
  const inQuery = route.query.safeParse(Object.fromEntries(query), NAME_MISSING);
  const inBody = route.body?.safeParse(body, NAME_MISSING);
  const long = Object.entries(parts).filter(([, part]) => part.length > LIMITS.nameCharacters);
  const problems = [
    ...wrong,
    ...long.map(([key]) => problem("path", `${key} is too long`, "write the name of one that there is")),
    ...problemsIn("query", inQuery.error),
    ...problemsIn("body", inBody?.error),
  ];
  if (problems.length > 0) throw new InputError(problems.slice(0, LIMITS.problems));
  return { ...inQuery.data, ...inBody?.data, ...parts };
}

/** Throws InputError. An absent header is an empty text. */
export function readHeader<T>({ header }: Pick<RequestContext, "header">, name: string, schema: z.ZodType<T>): T {
  const { data, error } = schema.safeParse(header(name.toLowerCase()));
  if (error) throw new InputError(problemsIn(name, error));
  return data as T;
}

const problem = (file: string, message: string, fix: string): Problem => ({ file, line: 0, message, fix });

const problemsIn = (file: string, error: z.ZodError | undefined): Problem[] =>
  (error?.issues ?? []).map((issue) => {
    const where = issue.path.map(String).map(shorten).join(".");
    // This message quotes every unknown key, whole.
    const says = issue.code === "unrecognized_keys" ? shorten(issue.message) : issue.message;
    return problem(file, where === "" ? says : `${where}: ${says}`, "see /openapi.json");
  });

async function readFileBody(request: IncomingMessage): Promise<{ readonly text: string }> {
  if (!/^(application|text)\/((x-)?yaml|json)\s*(;|$)/i.test(request.headers["content-type"] ?? ""))
    throw new HttpError(415, "bad-input", "send the file with the header Content-Type: application/yaml");
  return { text: await readText(request, LIMITS.clusterFile.bytes) };
}

async function readJson(request: IncomingMessage, max: number): Promise<unknown> {
  if (request.headers["content-type"] === undefined && (await readText(request, max)) === "") return {};
  if (!/^application\/json\s*(;|$)/i.test(request.headers["content-type"] ?? ""))
    throw new HttpError(415, "bad-input", "write the body as JSON, with the header Content-Type: application/json");
  const text = await readText(request, max);
  try {
    return text === "" ? {} : parseSmallJson(text, LIMITS.httpBodyValues);
  } catch (error) {
    throw new InputError([problem("body", (error as Error).message, "write one JSON object")]);
  }
}

async function readText(request: IncomingMessage, max: number): Promise<string> {
  const tooLong = () =>
    new HttpError(413, "bad-input", `the body is longer than ${max} bytes`, { connection: "close" });
  const tooSlow = () => new HttpError(408, "bad-input", `the body took longer than ${BODY_WITHIN_MS / 1000} s`);
  if (Number(request.headers["content-length"] ?? 0) > max) throw tooLong();
  const late = setTimeout(() => request.destroy(tooSlow()), BODY_WITHIN_MS);
  const chunks: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const chunk of request as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > max) throw tooLong();
      chunks.push(chunk);
    }
  } finally {
    clearTimeout(late);
  }
  return Buffer.concat(chunks).toString("utf8");
}
