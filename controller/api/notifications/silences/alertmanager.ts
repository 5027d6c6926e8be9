/** Silences of an Alertmanager, over its API v2. Every call fails with MusterError("not-delivered"). */
import { z } from "zod";
import type { Cluster } from "../../../../shared/cluster/cluster.ts";
import type { AlertmanagerConfig } from "../../../../shared/config/notifications.ts";
import { MusterError } from "../../../../shared/errors.ts";
import { LIMITS } from "../../../../shared/limits.ts";
import { callOutside, type OutsideRequest, readLogin } from "../../../runtime/agents/call-outside.ts";

export interface Silence {
  readonly id: string;
  readonly by: string;
  readonly startsAt: string;
  readonly endsAtMs: number;
  /** Its time has passed, or a person has ended it. */
  readonly ended: boolean;
}

interface WantedSilence {
  readonly matchers: readonly Matcher[];
  readonly by: string;
  readonly comment: string;
  readonly startsAt: string;
  readonly endsAt: string;
}

const silenceSchema = z.object({
  id: z.string(),
  createdBy: z.string(),
  startsAt: z.string(),
  endsAt: z.string(),
  status: z.object({ state: z.enum(["active", "pending", "expired"]) }),
});
const madeSchema = z.object({ silenceID: z.string() });

export class Alertmanager {
  readonly #config: AlertmanagerConfig;
  readonly #signal: AbortSignal;

  constructor(config: AlertmanagerConfig, signal: AbortSignal) {
    this.#config = config;
    this.#signal = signal;
  }

  /** Only those of Muster. Ended ones are listed for days, and each may name a thousand hosts. */
  async list(): Promise<readonly Silence[]> {
    const path = `silences?filter=${encodeURIComponent(OWN_SILENCES)}`;
    return read(z.array(silenceSchema), await this.#call(path, { method: "GET", answerBytes: LIMITS.parsedBytes })).map(
      silenceOf,
    );
  }

  /** `id`: of the one to change. Returns its id, which may be another one. */
  async set({ by, ...wanted }: WantedSilence, id?: string): Promise<string> {
    const body = { ...wanted, createdBy: by, ...(id === undefined ? {} : { id }) };
    return read(madeSchema, await this.#call("silences", { body })).silenceID;
  }

  async end(id: string): Promise<void> {
    await this.#call(`silence/${encodeURIComponent(id)}`, { method: "DELETE" });
  }

  async #call(path: string, request: Pick<OutsideRequest, "method" | "body" | "answerBytes">): Promise<string> {
    return await callOutside({
      ...request,
      ...readLogin(this.#config),
      url: `${this.#config.url.replace(/\/$/, "")}/api/v2/${path}`,
      signal: this.#signal,
    });
  }
}

function silenceOf({ id, createdBy, startsAt, endsAt, status }: z.infer<typeof silenceSchema>): Silence {
  return { id, by: createdBy, startsAt, endsAtMs: Date.parse(endsAt), ended: status.state === "expired" };
}

function read<T>(schema: z.ZodType<T>, text: string): T {
  try {
    return schema.parse(JSON.parse(text));
  } catch (cause) {
    throw new MusterError("not-delivered", "the answer is not that of an Alertmanager", { cause });
  }
}

// Which alerts a silence of a cluster covers, by the labels that the configuration names. Pure.

interface Matcher {
  readonly name: string;
  readonly value: string;
  readonly isRegex: boolean;
  readonly isEqual: boolean;
}

/** Muster's own alerts say when a run needs somebody: nothing may silence them. */
const NOT_OURS: Matcher = { name: "alertname", value: "Muster.*", isRegex: true, isEqual: false };
/** Alertmanager cannot filter silences by author, only by a matcher that they contain. */
const OWN_SILENCES = `${NOT_OURS.name}!~"${NOT_OURS.value}"`;

/** `labels`: LABEL=VALUE. */
export function matchersOf(labels: readonly string[], { name: cluster, nodes }: Cluster): Matcher[] {
  const hosts = [...new Set(nodes.map(({ host }) => quoted(host)))].join("|");
  const wanted = labels.map((label): Matcher => {
    const name = label.slice(0, label.indexOf("="));
    const text = label.slice(name.length + 1);
    if (!text.includes("{hosts}"))
      return { name, value: text.replaceAll("{cluster}", cluster), isRegex: false, isEqual: true };
    const parts = text.split(/(\{hosts\}|\{cluster\})/).map((part) => {
      if (part === "{hosts}") return `(?:${hosts})(?::[0-9]+)?`;
      return quoted(part === "{cluster}" ? cluster : part);
    });
    return { name, value: parts.join(""), isRegex: true, isEqual: true };
  });
  return [...wanted, NOT_OURS];
}

const quoted = (text: string) => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, "\\$&");
