/**
 * The addresses that the names of a cluster's members have on this host. A product may list a member under an alias, or under a name of a
 * private network, which only the cluster's hosts resolve. They are remembered on disk, so that a new agent reports them at once.
 */
import { lookup } from "node:dns/promises";
import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import { z } from "zod";
import type { Clock } from "../../shared/clock.ts";
import { evaluate, freeNames, type Scope } from "../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../shared/definition/conditions/probe-variable.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { parseJson } from "../../shared/document/parse-json.ts";
import { tryOr } from "../../shared/errors.ts";
import { LIMITS } from "../../shared/limits.ts";
import { replaceFileSync } from "../../shared/replace-file.ts";
import { resolvedNamesSchema } from "../../shared/state/found-server.ts";
import type { NodeRef } from "../node-ref.ts";

/** Between two readings of a node's list, which a run may probe many times a second. */
const READ_MS = 5_000;
/** Between two lookups of the same names. */
const RESOLVE_MS = 5 * 60_000;
/** Of remembered nodes, and of the addresses of one name. */
const MAX = 32;

type ResolvedNames = z.infer<typeof resolvedNamesSchema>;
type LookUp = (name: string) => Promise<readonly { readonly address: string }[]>;

const memorySchema = z.record(z.string(), resolvedNamesSchema);
const membersSchema = z
  .array(
    z.union([
      z.string(),
      z.object({ name: z.string(), host: z.string().optional() }).transform(({ name, host }) => host ?? name),
    ]),
  )
  .max(LIMITS.listedRows);

export class MemberNames {
  readonly #file: string;
  readonly #clock: Pick<Clock, "now">;
  readonly #lookUp: LookUp;
  /** By CLUSTER/NODE. */
  readonly #resolved: Map<string, ResolvedNames>;
  readonly #turns = new Map<string, { readMs: number; resolvedMs: number; names: string }>();
  /** A resolver that does not answer occupies a thread of the agent, so only one lookup runs at a time. */
  #isResolving = false;

  constructor(file: string, clock: Pick<Clock, "now">, lookUp: LookUp = (name) => lookup(name, { all: true })) {
    this.#file = file;
    this.#clock = clock;
    this.#lookUp = lookUp;
    this.#resolved = new Map(
      tryOr(() => Object.entries(memorySchema.parse(parseJson(readFileSync(file, "utf8")))), []),
    );
  }

  listResolved({ cluster, node }: NodeRef): ResolvedNames | undefined {
    return this.#resolved.get(`${cluster}/${node}`);
  }

  /** Does nothing unless the definition reads the node's list of members from this probe. Never rejects. */
  async resolveListed(node: NodeRef, { layout }: Definition, probe: string, readScope: () => Scope): Promise<void> {
    const isTeller = layout?.toldBy?.some((role) => node.roles.includes(role)) ?? true;
    const source = isTeller ? layout?.members : undefined;
    if (this.#isResolving || source === undefined || !freeNames(source).has(variableOf(probe))) return;
    const key = `${node.cluster}/${node.node}`;
    const nowMs = this.#clock.now();
    const turn = this.#turns.get(key) ?? { readMs: -Infinity, resolvedMs: -Infinity, names: "" };
    if (nowMs - turn.readMs < READ_MS) return;
    const names = tryOr(() => listNames(source, readScope()), null);
    if (!names) return;
    this.#turns.set(key, Object.assign(turn, { readMs: nowMs }));
    // A stopped cluster lists nothing.
    if (names.length === 0 || (names.join() === turn.names && nowMs - turn.resolvedMs < RESOLVE_MS)) return;
    Object.assign(turn, { resolvedMs: nowMs, names: names.join() });
    this.#isResolving = true;
    const resolved = await this.#resolve(names, this.#resolved.get(key) ?? []);
    this.#isResolving = false;
    this.#remember(key, resolved);
  }

  /** While the resolver fails, a name keeps the addresses that it had. */
  async #resolve(names: readonly string[], earlier: ResolvedNames): Promise<ResolvedNames> {
    const resolved: ResolvedNames = [];
    for (const name of names)
      try {
        const addresses = new Set((await this.#lookUp(name)).map(({ address }) => address));
        resolved.push({ name, addresses: [...addresses].sort().slice(0, MAX) });
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "ENOTFOUND")
          resolved.push(...earlier.filter((one) => one.name === name));
      }
    return resolved;
  }

  #remember(key: string, resolved: ResolvedNames): void {
    if (JSON.stringify(resolved) === JSON.stringify(this.#resolved.get(key) ?? [])) return;
    this.#resolved.delete(key);
    this.#resolved.set(key, resolved);
    const newest = Object.fromEntries([...this.#resolved].slice(-MAX));
    tryOr(() => replaceFileSync(this.#file, JSON.stringify(newest)), undefined);
  }
}

/** Host names in lower case, without ports. Null if the list is unknown. */
function listNames(source: string, scope: Scope): string[] | null {
  const result = evaluate(source, scope);
  if (!result.known) return null;
  const hosts = membersSchema.parse(result.value).map((entry) => entry.toLowerCase().replace(/:\d{1,5}$/, ""));
  return [...new Set(hosts.filter((host) => /^\w[\w.-]{0,252}$/.test(host) && isIP(host) === 0))].sort();
}
