/**
 * The servers of this host, and which node has which. They are searched again when a listener, a process or a configuration file changes,
 * and remembered on disk: a stopped server must be started as it ran.
 */
import { existsSync, readFileSync, statSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { z } from "zod";
import type { Clock } from "../../shared/clock.ts";
import type { Scope } from "../../shared/definition/conditions/expression.ts";
import { type OptionValues, readOptionValues } from "../../shared/definition/options.ts";
import type { ServerDefinition } from "../../shared/definition/schema/server-schema.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { parseJson } from "../../shared/document/parse-json.ts";
import { tryOr } from "../../shared/errors.ts";
import { replaceFileSync } from "../../shared/replace-file.ts";
import { DISCOVERY, type FoundServer, foundServerSchema, type Site } from "../../shared/state/found-server.ts";
import { describeError } from "../../shared/text.ts";
import { listHostAddresses } from "../host/addresses.ts";
import type { NodeRef } from "../node-ref.ts";
import type { ProbeDependencies, ServerFinder } from "../probes/probe-dependencies.ts";
import { withoutSuffix } from "../systemd/next-start.ts";
import { describeDrift, findImpostor, findOptions, type NodeServers } from "./found-options.ts";
import { MemberNames } from "./member-names.ts";
import { readServerSettings } from "./read-server-settings.ts";
import { type SearchResult, searchServers } from "./search-servers.ts";
import { type OwnedListener, readTcpListeners } from "./sockets.ts";

/** Between two checks for a change. One costs a millisecond or two. */
const CHECK_MS = 250;
/** For changes that no check notices, such as a file that the configuration includes. */
const SEARCH_MS = 5 * 60_000;
/** One search serves all probes of a discovery. */
const DISCOVERY_SEARCH_MS = 5_000;
/** A result that is older was not followed by heartbeats, so a probe waits for the next. */
const USABLE_MS = 2 * 60_000;
/** By then a server has opened its ports, or its status says why not. */
const SETTLED_MS = 60_000;
/** Of remembered entries of each kind. */
const MAX = 128;

const memorySchema = z.object({
  /** By product. */
  servers: z.record(z.string(), z.array(foundServerSchema)),
  /** By CLUSTER/NODE/SERVER: a unit that neither the cluster file nor the definition names. */
  units: z.record(z.string(), z.string()),
  /** By PRODUCT/UNIT,UNIT. */
  options: z.record(z.string(), z.record(z.string(), z.any())),
  /** By PRODUCT/SERVER/UNIT: the settings when the server last ran. A stopped server's files are read on top of them. */
  ranWith: z.record(z.string(), foundServerSchema.shape.settings).default({}),
});

interface ProductState {
  result: SearchResult;
  /** As of the last check. */
  listeners: readonly OwnedListener[];
  /** Of everything that the result depends on. */
  stamp: string;
  checkedMs: number;
  searchedMs: number;
  /** Why the last search failed, or "". */
  error: string;
  pending: Promise<void> | null;
  /** By SERVER/UNIT. */
  readonly scripts: Map<string, ScriptRun>;
  /** By CLUSTER/NODE. Emptied by each search. */
  readonly nodes: Map<string, NodeState>;
}

interface ScriptRun extends Pick<FoundServer, "settings" | "error"> {
  readonly stamp: string;
  readonly pid: number;
  /** When this process was first seen. */
  readonly sinceMs: number;
}

interface NodeState {
  readonly stamp: string;
  readonly units: Readonly<Record<string, string>>;
  readonly found: NodeServers;
  readonly values: OptionValues;
}

export class HostServers implements ServerFinder {
  readonly #file: string | null;
  readonly #clock: Pick<Clock, "now">;
  readonly #pins: ProbeDependencies["pinnedOptions"];
  readonly #memory: z.infer<typeof memorySchema> = { servers: {}, units: {}, options: {}, ranWith: {} };
  readonly #products = new Map<string, ProductState>();
  /** By product and CLUSTER/NODE: the units of the nodes that were probed. */
  readonly #claims = new Map<string, readonly string[]>();
  readonly #names: MemberNames | null;
  #saved = "";

  /** `state`: the agent's folder; null to remember nothing. */
  constructor(state: string | null, pins: ProbeDependencies["pinnedOptions"], clock: Pick<Clock, "now">) {
    const file = state === null ? null : join(state, "servers.json");
    this.#file = file;
    this.#pins = pins;
    this.#clock = clock;
    this.#names = state === null ? null : new MemberNames(join(state, "member-names.json"), clock);
    if (file) this.#memory = tryOr(() => memorySchema.parse(parseJson(readFileSync(file, "utf8"))), this.#memory);
  }

  /** With a usable result a search goes on in the background, so that it adds nothing to an outage. */
  async refresh(
    node: NodeRef,
    definition: Definition,
    dependencies: ProbeDependencies,
    signal: AbortSignal,
  ): Promise<void> {
    if (!definition.servers) return;
    const state = this.#stateOf(node.product);
    const ageMs = this.#clock.now() - state.checkedMs;
    const isDiscovery = node.cluster === DISCOVERY;
    if (ageMs >= CHECK_MS)
      state.pending ??= this.#search(state, definition, dependencies, isDiscovery, signal).finally(() => {
        state.checkedMs = this.#clock.now();
        state.pending = null;
      });
    if (ageMs > USABLE_MS || isDiscovery) await state.pending;
  }

  /** After a task or a patch any file may have changed, so the next probe waits for a whole new search. */
  async expire(): Promise<void> {
    for (const state of this.#products.values()) {
      await state.pending;
      Object.assign(state, { checkedMs: -Infinity, searchedMs: -Infinity });
    }
  }

  findOptions(node: NodeRef, definition: Definition): OptionValues {
    return definition.servers ? this.#nodeState(node, definition).values : {};
  }

  /** Whether this server was ever seen running in the node's unit. */
  hasSeen(node: NodeRef, definition: Definition, server: string): boolean {
    return server in this.#nodeState(node, definition).found;
  }

  whyImpostor(node: NodeRef, definition: Definition, values: OptionValues, templates: object): string | null {
    if (!definition.servers) return null;
    const uids = Object.values(this.#nodeState(node, definition).found).flatMap(({ uid }) => uid ?? []);
    return findImpostor(definition, values, templates, uids, this.#stateOf(node.product).listeners);
  }

  noteListing(node: NodeRef, definition: Definition, probe: string, readScope: () => Scope): void {
    if (node.cluster === DISCOVERY) return;
    void this.#names?.resolveListed(node, definition, probe, () => ({
      ...readScope(),
      found: this.#nodeState(node, definition).found,
    }));
  }

  describeSite(node: NodeRef, definition: Definition): Site {
    const { product } = node;
    const state = this.#stateOf(product);
    const { units, found, values } = this.#nodeState(node, definition);
    const servers = this.#memory.servers[product] ?? [];
    const claimed = [...this.#claims].flatMap(([key, own]) => (key.startsWith(`${product}/`) ? own : []));
    const ignored = [...claimed, ...Object.values(node.options).filter(Array.isArray).flat()];
    const drift = describeDrift({
      definition,
      roles: node.roles,
      units,
      found,
      values,
      file: node.options,
      pinned: this.#pinned(definition),
      unclaimed: servers.filter(({ running, unit }) => running && !ignored.includes(unit)),
      isSettled: Object.values(found).every(
        ({ server, unit }) => this.#clock.now() - (state.scripts.get(`${server}/${unit}`)?.sinceMs ?? 0) > SETTLED_MS,
      ),
    });
    const unnamed = Object.entries(definition.servers ?? {}).map(([name, server]) => [
      name,
      this.#chooseUnit(definition, name, server, null),
    ]);
    const isDiscovery = node.cluster === DISCOVERY;
    const resolved = this.#names?.listResolved(node);
    return {
      ...(resolved && { resolved }),
      servers: isDiscovery ? servers : Object.values(found),
      strays: isDiscovery ? [...state.result.strays] : [],
      units,
      unnamed: Object.fromEntries(unnamed),
      drift: state.error === "" ? drift : [...drift, `its servers could not be looked for: ${state.error}`],
      addresses:
        isDiscovery || definition.layout?.members
          ? [hostname(), ...listHostAddresses().map(({ address }) => address)]
          : [],
    };
  }

  #stateOf(product: string): ProductState {
    const state = this.#products.get(product) ?? {
      ...{ result: { running: [], strays: [], units: [] }, stamp: "", error: "", pending: null, listeners: [] },
      ...{ checkedMs: -Infinity, searchedMs: -Infinity, scripts: new Map(), nodes: new Map() },
    };
    this.#products.set(product, state);
    return state;
  }

  #pinned(definition: Definition): Readonly<Record<string, unknown>> {
    return readOptionValues(definition, this.#pins[definition.product] ?? {});
  }

  #nodeState(node: NodeRef, definition: Definition): NodeState {
    const { nodes, result } = this.#stateOf(node.product);
    const key = `${node.cluster}/${node.node}`;
    const stamp = JSON.stringify([definition.digest, node.roles, node.options]);
    const known = nodes.get(key);
    if (known?.stamp === stamp) return known;
    const stated = { ...node.options, ...this.#pinned(definition) };
    const units: Record<string, string> = {};
    const found: Record<string, FoundServer> = {};
    const ofUnits: Record<string, string> = {};
    for (const [name, server] of Object.entries(definition.servers ?? {})) {
      if (server.on && !server.on.some((role) => node.roles.includes(role))) continue;
      const named = stated[server.unit];
      const wanted =
        typeof named === "string"
          ? withoutSuffix(named)
          : this.#chooseUnit(definition, name, server, node.cluster === DISCOVERY ? null : key);
      const unit = result.units.find(({ names }) => names.includes(wanted))?.names[0] ?? wanted;
      const own = this.#memory.servers[node.product]?.find((one) => one.server === name && one.unit === unit);
      units[name] = unit;
      if (own) found[name] = own;
      if (named === undefined) ofUnits[server.unit] = wanted;
    }
    const remembered = `${node.product}/${Object.values(units).join()}`;
    const values = findOptions(definition, found, stated, this.#memory.options[remembered] ?? {}, existsSync);
    // An edit of a stopped server's files may be taken back, and must then leave nothing behind.
    if (Object.values(found).some(({ running }) => running)) this.#memory.options[remembered] = values;
    if (node.cluster !== DISCOVERY) this.#claims.set(`${node.product}/${key}`, Object.values(units));
    const state = { stamp, units, found, values: { ...values, ...ofUnits } };
    nodes.set(key, state);
    this.#save();
    return state;
  }

  /**
   * For a node that names no unit: the one that it had, else the default. Only where that does not exist, the one server that runs and is
   * no other node's: beside a stopped default unit it may be another database. `node`: CLUSTER/NODE, or null to bind nothing.
   */
  #chooseUnit(definition: Definition, name: string, server: ServerDefinition, node: string | null): string {
    const { product } = definition;
    const { result } = this.#stateOf(product);
    const isMissing = (unit: string): boolean =>
      result.units.some(({ names, isLoaded }) => names.includes(unit) && !isLoaded);
    // A discovery must recognize the server that a managed node has without naming it.
    const managed = [...this.#claims.keys()].flatMap((key) =>
      key.startsWith(`${product}/`) ? key.slice(product.length + 1) : [],
    );
    const [earlier] = (node === null ? managed : [node]).flatMap((one) => this.#memory.units[`${one}/${name}`] ?? []);
    if (earlier !== undefined && !isMissing(earlier)) return earlier;
    const byDefault = String(definition.options[server.unit]?.default);
    const [only, ...more] = (this.#memory.servers[product] ?? []).filter((one) => one.running && one.server === name);
    const isTaken = [...this.#claims].some(
      ([key, own]) => key !== `${product}/${node}` && own.includes(only?.unit ?? ""),
    );
    if (!isMissing(byDefault) || !only || more.length > 0 || isTaken) return byDefault;
    if (node !== null) this.#memory.units[`${node}/${name}`] = only.unit;
    return only.unit;
  }

  /** Never rejects: after a failure the last result stays. */
  async #search(
    state: ProductState,
    definition: Definition,
    dependencies: ProbeDependencies,
    isDiscovery: boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const { product, servers = {}, digest } = definition;
    try {
      const earlier = this.#memory.servers[product] ?? [];
      const listeners = readTcpListeners(dependencies.proc);
      state.listeners = [...listeners.values()];
      const takeStamp = (): string =>
        JSON.stringify([
          digest,
          [...listeners.keys()],
          state.result.running.map(({ pid }) => existsSync(`${dependencies.proc}/${pid}`)),
          this.#memory.servers[product]?.map(stampFiles),
        ]);
      const isDue = this.#clock.now() - state.searchedMs > (isDiscovery ? DISCOVERY_SEARCH_MS : SEARCH_MS);
      if (!isDue && takeStamp() === state.stamp) return;
      const pins = this.#pinned(definition);
      const options = Object.values(servers).map(({ unit }) => unit);
      const pinned = options.flatMap((name) => (pins[name] ? withoutSuffix(String(pins[name])) : []));
      const defaults = options.map((name) => String(definition.options[name]?.default));
      const units = [...defaults, ...pinned, ...earlier.map(({ unit }) => unit), ...Object.values(this.#memory.units)];
      const result = await searchServers({ servers, units, pinned, listeners }, dependencies, signal);
      const stopped = earlier.flatMap((one) => {
        const unit = result.units.find(({ names, isLoaded }) => names[0] === one.unit && isLoaded);
        if (!unit || result.running.some((now) => now.server === one.server && now.unit === one.unit)) return [];
        const nothing = { listens: [], ports: [], sockets: [], processes: [] };
        return [{ ...one, ...nothing, running: false, enabled: unit.enabled, pid: 0 }];
      });
      const found: FoundServer[] = [];
      for (const { pid, ...one } of [...result.running, ...stopped].slice(0, MAX)) {
        const key = `${one.server}/${one.unit}`;
        const last = state.scripts.get(key);
        const isSame = !isDue && last && (pid === 0 || pid === last.pid) && last.stamp === stampFiles(last);
        const ranWith = pid === 0 ? this.#memory.ranWith[`${product}/${key}`] : undefined;
        const given = { ...one, settings: ranWith ?? one.settings };
        const read = isSame ? last : await readServerSettings(servers[one.server], given, pid, dependencies, signal);
        const sinceMs = last?.pid === pid ? last.sinceMs : this.#clock.now();
        const { settings, error } = read;
        state.scripts.set(key, { settings, error, stamp: stampFiles(read), pid, sinceMs });
        if (settings.unrelated) continue;
        if (pid !== 0) this.#memory.ranWith[`${product}/${key}`] = settings;
        const others = result.running.filter(({ server, unit }) => server === one.server && unit !== one.unit);
        found.push({ ...one, settings, error, otherUnits: others.map(({ unit }) => unit) });
      }
      // A server that ended meanwhile must not become part of the stamp.
      const isWhole = result.running.every(({ pid }) => existsSync(`${dependencies.proc}/${pid}`));
      this.#memory.servers[product] = found;
      Object.assign(state, { result, error: "", searchedMs: isDue ? this.#clock.now() : state.searchedMs });
      state.stamp = isWhole ? takeStamp() : "";
      state.nodes.clear();
      this.#save();
    } catch (error) {
      state.error = describeError(error);
    }
  }

  /** A full disk only costs the memory after a restart. */
  #save(): void {
    for (const entries of [this.#memory.units, this.#memory.options, this.#memory.ranWith])
      for (const key of Object.keys(entries).slice(0, -MAX)) delete entries[key];
    const text = JSON.stringify(this.#memory);
    const file = this.#file;
    if (file === null || text === this.#saved) return;
    tryOr(() => replaceFileSync(file, text), undefined);
    this.#saved = text;
  }
}

/** Changes when a file that the settings name does. Logs and data change all the time. */
function stampFiles({ settings }: Pick<FoundServer, "settings">): string {
  const files = Object.entries(settings).filter(([key, value]) => key.startsWith("config") && value.startsWith("/"));
  return files.map(([, file]) => tryOr(() => statSync(file).ctimeMs, 0)).join();
}
