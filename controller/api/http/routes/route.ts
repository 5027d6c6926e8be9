/**
 * One entry in the table of routes: method, path, what the request may contain, and the call of the Fleet service that answers it. Documentation and
 * checks follow from the same entry.
 */
import { z } from "zod";
import type { Caller } from "../../../../shared/identity/caller.ts";
import type { FleetMethod } from "../../../../shared/wire/fleet-client.ts";
import type { RequestOf, ResponseOf, UnaryMethod } from "../../../../shared/wire/fleet-methods.ts";
import type { LocalCalls } from "../../local-calls.ts";
import type { Person } from "../sessions/signed-text.ts";
import type { EventStream } from "../streams/event-stream.ts";

export type Method = "GET" | "POST" | "PUT" | "DELETE";

/** Who asks, and with what the answer is made. */
export interface RequestContext {
  readonly caller: Caller;
  /** This person's name, as runs record it. */
  readonly who: string;
  /** Of a session. Null for a certificate, and for a stranger. */
  readonly person: Person | null;
  readonly calls: LocalCalls;
  /** Aborts when the caller goes away or the server stops. */
  readonly signal: AbortSignal;
  /** Of the request, in small letters. */
  header(name: string): string;
}

interface Reply {
  readonly status: number;
  /** Becomes JSON, unless the headers say what it is. */
  readonly body: unknown;
  readonly headers?: Readonly<Record<string, string>>;
}

type Input = Readonly<Record<string, unknown>>;

export interface Route {
  readonly method: Method;
  /** With names in braces: /v1/runs/{run}. */
  readonly path: string;
  /** One sentence for the documentation. */
  readonly says: string;
  /** The call behind it; null for those that only the HTTP API has. */
  readonly rpc: FleetMethod | null;
  /** Its operationId. Default: the name of the call. */
  readonly name?: string;
  /** What a good answer contains: a message of the Fleet service, or a schema. Default: what the call answers. */
  readonly answers?: string | z.ZodType;
  /** Answers also those who have not proved who they are. */
  readonly open?: true;
  readonly query: z.ZodObject;
  /** Null: the request has no body. */
  readonly body: z.ZodObject | null;
  /** The body is a YAML or JSON file, which becomes the field `text`. */
  readonly takesFile?: true;
  /** Headers that it reads, with what they are for. */
  readonly headers?: Readonly<Record<string, string>>;
  /** The status of a good answer. */
  readonly status: number;
  readonly answer:
    | { readonly is: "reply"; readonly reply: (input: Input, context: RequestContext) => Promise<Reply> }
    /** `events`: each kind of event, with the message that it carries. */
    | {
        readonly is: "stream";
        readonly events: Readonly<Record<string, string>>;
        readonly stream: (input: Input, context: RequestContext, to: EventStream) => Promise<void>;
      };
}

/** The names in a path's braces. */
type PathNames<Path extends string> = Path extends `${string}{${infer Name}}${infer Rest}`
  ? Name | PathNames<Rest>
  : never;

type InputOf<Path extends string, Query, Body> = Readonly<Record<PathNames<Path>, string>> &
  Parsed<Query> &
  Parsed<Body>;
type Parsed<Schema> = Schema extends z.ZodObject ? z.infer<Schema> : unknown;

interface CallOptions<Path extends string, Query, Body, M extends UnaryMethod> {
  readonly says: string;
  readonly rpc: M;
  readonly query?: Query;
  readonly body?: Body;
  readonly headers?: Readonly<Record<string, string>>;
  readonly status?: number;
  readonly answers?: string;
  /** Left out: the input is the request, with the caller as `who`. */
  readonly request?: (input: InputOf<Path, Query, Body>, context: RequestContext) => RequestOf<M>;
  /** What is answered, if not the whole message. Throws where the message says that nothing was done. */
  readonly reply?: (message: ResponseOf<M>) => Omit<Reply, "status">;
}

/** A route whose input has a field that its call lacks must say how the request is made. */
type MustTranslate<Input, M extends UnaryMethod> = keyof Input extends keyof RequestOf<M>
  ? unknown
  : { request: unknown };

export const nothing = z.strictObject({});

/** A route that is one call: its answer is the call's message. */
export function callRoute<
  const Path extends string,
  M extends UnaryMethod,
  Query extends z.ZodObject | null = null,
  Body extends z.ZodObject | null = null,
>(
  method: Method,
  path: Path,
  options: CallOptions<Path, Query, Body, M> & NoInfer<MustTranslate<InputOf<Path, Query, Body>, M>>,
): Route {
  const { says, rpc, query, body = null, headers = {}, status = 200, answers, request, reply } = options;
  return {
    ...{ method, path, says, rpc, query: query ?? nothing, body, headers, status },
    ...(answers === undefined ? {} : { answers }),
    answer: {
      is: "reply",
      reply: async (input, context) => {
        const asked = request?.(input as InputOf<Path, Query, Body>, context) ?? { ...input, who: context.who };
        const message = await context.calls.call(rpc, asked as RequestOf<M>, context.caller, context.signal);
        return { status, ...(reply?.(message) ?? { body: message }) };
      },
    },
  };
}
