/**
 * The known clusters: each stored file, read with one of the definitions that this controller has. That is the definition of the cluster's
 * open run, or else the newest that all its hosts have, so a fleet that is upgraded host by host can still be stopped.
 */

import { type Cluster, listNodesOn } from "../../shared/cluster/cluster.ts";
import { productOf, readCluster, readNeeds } from "../../shared/cluster/load-cluster.ts";
import { suggestCluster } from "../../shared/cluster/suggest-cluster.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { MusterError } from "../../shared/errors.ts";
import type { Logger } from "../../shared/log.ts";
import { type AvailableDefinitions, findCommonDigest } from "../../shared/products/available-definitions.ts";
import { type Definitions, describeInvalid } from "../../shared/products/load-products.ts";
import { getServedCluster } from "../cluster/plan/proxies/proxy-target.ts";

export interface KnownCluster {
  readonly cluster: Cluster;
  readonly definition: Definition;
  readonly text: string;
  /** Starts at 1 and increases with each change. */
  readonly version: number;
  /** Set if a file under /etc/muster/clusters differs from the store. */
  readonly warning: string;
  /** The hosts that lack the installed definition, if `definition` is an earlier one because of them. */
  readonly behind: readonly string[];
}

export interface StoredFile {
  readonly file: string;
  readonly text: string;
  readonly version: number;
}

export interface ClusterRegistryDependencies {
  /** The installed definitions, by product. */
  readonly definitions: Definitions;
  readonly held: AvailableDefinitions;
  readonly log: Logger;
  /** Digest of the definition that the cluster's open run was planned with; null without one. */
  readonly inUse: (cluster: string) => string | null;
  /** Lists the cluster's hosts that lack the definition with this digest. */
  readonly without: (cluster: Cluster, digest: string) => readonly string[];
}

/** A cluster or definition for which no plan can be made. `cluster` is empty for an invalid definition that no cluster uses. */
export interface Unusable {
  readonly cluster: string;
  readonly needs: readonly string[];
  readonly message: string;
  /** What to type next. */
  readonly command: string;
}

type Read = Pick<KnownCluster, "cluster" | "definition" | "behind">;

export class ClusterRegistry {
  readonly known = new Map<string, KnownCluster>();
  /** Stored clusters that fit no definition that this controller has. */
  readonly #unread = new Map<string, Pick<Cluster, "name" | "product" | "needs"> & { readonly reason: string }>();
  readonly #hosts = new Map<string, ReadonlyMap<string, string>>();
  /** By host: the clusters with a node there. */
  readonly #clustersOn = new Map<string, Set<string>>();
  /** By a cluster's nodes: the digest of the installed definition, if none of their hosts lacked it at the last review. */
  readonly #digestOnAllHosts = new WeakMap<Cluster["nodes"], string>();
  readonly #dependencies: ClusterRegistryDependencies;

  constructor(dependencies: ClusterRegistryDependencies) {
    this.#dependencies = dependencies;
  }

  all(): KnownCluster[] {
    return [...this.known.values()].toSorted((a, b) => a.cluster.name.localeCompare(b.cluster.name));
  }

  /** Throws MusterError: not-found, definition-invalid. */
  get(name: string): KnownCluster {
    const known = this.known.get(name);
    if (known) return known;
    const unusable = this.#unread.has(name) && this.listUnusable().find(({ cluster }) => cluster === name);
    if (unusable) throw new MusterError("definition-invalid", `${name}: ${unusable.message}`);
    const names = [...this.known.keys()].join(", ") || "none yet: muster apply -f FILE";
    const meant = suggestCluster(name, this.all());
    throw new MusterError("not-found", `there is no cluster "${name}"${meant}; known: ${names}`);
  }

  listUnusable(): Unusable[] {
    const { definitions } = this.#dependencies;
    const clusters = [...[...this.known.values()].map(({ cluster }) => cluster), ...this.#unread.values()];
    const unused = [...(definitions.invalid?.keys() ?? [])].filter(
      (name) => !clusters.some(({ product }) => product === name),
    );
    return [...clusters, ...unused.map((product) => ({ name: "", product, needs: [] }))].flatMap(
      ({ name, product, needs }) => {
        const reason = describeInvalid(definitions, product) ?? this.#unread.get(name)?.reason;
        const file = definitions.invalid?.get(product)?.[0]?.file ?? `${name}.yaml`;
        return reason
          ? { cluster: name, needs, message: `plans are refused, because ${reason}`, command: `muster check ${file}` }
          : [];
      },
    );
  }

  /** The host on which a cluster file declares this node or proxy; null if none does. */
  hostOf(cluster: string, node: string): string | null {
    return this.#hosts.get(getServedCluster(cluster))?.get(node) ?? null;
  }

  /** The names of the clusters with a node on this host. */
  listOn(host: string): string[] {
    return [...(this.#clustersOn.get(host) ?? [])].sort((a, b) => a.localeCompare(b));
  }

  /** Makes the stored files the known clusters. */
  load(files: ReadonlyMap<string, StoredFile>): void {
    for (const name of [...this.known.keys(), ...this.#unread.keys()]) if (!files.has(name)) this.delete(name);
    for (const [name, stored] of files) this.add(name, stored);
  }

  delete(name: string): void {
    this.#indexHosts(name, []);
    this.known.delete(name);
    this.#unread.delete(name);
    this.#hosts.delete(name);
  }

  /** Makes a stored file a known cluster. If the file is not valid here, logs an error and keeps the previous version of the cluster. */
  add(cluster: string, stored: StoredFile): void {
    const known = this.known.get(cluster);
    if (known && known.version === stored.version && known.text === stored.text) return;
    try {
      const read = this.#read(cluster, stored);
      this.#indexHosts(cluster, read.cluster.nodes);
      this.known.set(cluster, { ...read, text: stored.text, version: stored.version, warning: "" });
      const { nodes, proxies = [] } = read.cluster;
      this.#hosts.set(cluster, new Map([...nodes, ...proxies].map(({ name, host }) => [name, host])));
      this.#unread.delete(cluster);
    } catch (error) {
      const { file, text } = stored;
      const reason = `the stored cluster file is not valid here: ${(error as Error).message.split("\n")[0]}`;
      if (!known)
        this.#unread.set(cluster, {
          name: cluster,
          product: productOf(file, text) ?? "",
          needs: readNeeds(file, text),
          reason,
        });
      this.#dependencies.log.error(
        { cluster, err: error },
        "a stored cluster file does not match the product definitions installed here",
      );
    }
  }

  /**
   * Chooses the cluster's definition again, and returns whether it has changed. Call it when a host, this controller or a run may need
   * another definition. Pass `host` if only that host's definitions have changed.
   */
  review(name: string, host?: string): boolean {
    const known = this.known.get(name);
    if (!known || (host !== undefined && this.#staysInstalled(known, host))) return false;
    const chosen = this.#chooseDefinition(known.cluster);
    if (chosen.digest === known.definition.digest && String(chosen.behind) === String(known.behind)) return false;
    // During an upgrade this is reached once for each host, and a large file takes a second to read.
    const read =
      chosen.digest === known.definition.digest
        ? { ...known, behind: chosen.behind }
        : this.#read(name, { ...known, file: `${name}.yaml` });
    this.known.set(name, { ...known, ...read });
    const { product } = known.cluster;
    const [before, now] = [known.definition.digest, read.definition.digest];
    if (before !== now) this.#dependencies.log.info({ cluster: name, product, before, now }, "uses another definition");
    return before !== now;
  }

  /** Adds a warning to a cluster whose file differs from the store. The store wins. */
  warn(cluster: string, warning: string): void {
    const known = this.known.get(cluster);
    if (known) this.known.set(cluster, { ...known, warning });
  }

  /** Updates the index of clusters by host. Call it before the known cluster is replaced. */
  #indexHosts(name: string, nodes: Cluster["nodes"]): void {
    for (const { host } of this.known.get(name)?.cluster.nodes ?? []) {
      const names = this.#clustersOn.get(host);
      names?.delete(name);
      if (names?.size === 0) this.#clustersOn.delete(host);
    }
    for (const { host } of nodes) this.#clustersOn.set(host, new Set(this.#clustersOn.get(host)).add(name));
  }

  /**
   * Reads the file with the chosen definition or, if it does not fit that, with the newest that it fits. If it fits none, throws the
   * InputError of the installed definition.
   */
  #read(name: string, { file, text }: Pick<StoredFile, "file" | "text">): Read {
    const { definitions, held } = this.#dependencies;
    let newest: Read | null = null;
    let first: unknown;
    const readWith = (known: ReadonlyMap<string, Definition>): Read | null => {
      try {
        const read = readCluster(file, text, known);
        const { digest, behind } = this.#chooseDefinition({ ...read.cluster, name });
        newest ??= { ...read, behind: [] };
        return digest === read.definition.digest ? { ...read, behind } : null;
      } catch (error) {
        first ??= error;
        return null;
      }
    };
    const usual = readWith(definitions);
    if (usual) return usual;
    const product = newest ? (newest as Read).cluster.product : productOf(file, text);
    for (const digest of product === null ? [] : held.digests(product)) {
      const definition = held.find(product ?? "", digest);
      const read = definition && readWith(new Map([...definitions, [definition.product, definition]]));
      if (read) return read;
    }
    if (newest) return newest;
    throw first;
  }

  /** Whether no host lacked the installed definition, and `host` still has it. Checking all hosts for each host would be quadratic. */
  #staysInstalled({ cluster, definition }: KnownCluster, host: string): boolean {
    const own = { ...cluster, nodes: listNodesOn(cluster, host) };
    return (
      this.#digestOnAllHosts.get(cluster.nodes) === definition.digest &&
      this.#dependencies.without(own, definition.digest).length === 0
    );
  }

  #chooseDefinition(cluster: Cluster): { readonly digest: string; readonly behind: readonly string[] } {
    const { held, inUse, without } = this.#dependencies;
    const digests = held.digests(cluster.product);
    const [installed = ""] = digests;
    const used = inUse(cluster.name);
    this.#digestOnAllHosts.delete(cluster.nodes);
    if (used !== null && held.find(cluster.product, used)) return { digest: used, behind: [] };
    const behind = without(cluster, installed);
    if (behind.length === 0) {
      this.#digestOnAllHosts.set(cluster.nodes, installed);
      return { digest: installed, behind };
    }
    const common = findCommonDigest(held, cluster.product, (digest) => without(cluster, digest).length === 0);
    return common === undefined ? { digest: installed, behind: [] } : { digest: common, behind };
  }
}

/** Drops from `names` the clusters that cannot be read, unless none would be left. */
export function listReadable(
  clusters: Pick<ClusterRegistry, "known" | "listUnusable">,
  names: readonly string[],
): readonly string[] {
  const unusable = clusters.listUnusable().map(({ cluster }) => cluster);
  const readable = [...new Set(names)].filter((name) => clusters.known.has(name) || !unusable.includes(name));
  return readable.length > 0 ? readable : names;
}

export interface FilePreview {
  /** The cluster as it would be. */
  readonly known: KnownCluster;
  readonly changed: boolean;
  /** Undefined for a new cluster. */
  readonly storedText: string | undefined;
}
