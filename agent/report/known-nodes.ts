/**
 * The nodes that controllers named to this agent, kept on disk so that a restarted agent reports without a controller.
 */

import { mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import { parseJson } from "../../shared/document/parse-json.ts";
import { LIMITS } from "../../shared/limits.ts";
import { replaceFileSync } from "../../shared/replace-file.ts";
import type { NodeRef } from "../node-ref.ts";

export const nodesFile = (state: string): string => join(state, "nodes.json");

const fileSchema = z.object({
  beatMs: z.int().min(0),
  nodes: z.array(
    z.object({
      cluster: z.string(),
      node: z.string(),
      product: z.string(),
      roles: z.array(z.string()),
      digest: z.string(),
      options: z.record(z.string(), z.unknown()),
      keys: z.object({ id: z.string().nullable(), port: z.number().nullable(), member: z.string().nullable() }),
    }),
  ),
});

export class KnownNodes {
  readonly #file: string;
  readonly #nodes = new Map<string, NodeRef>();
  #beatMs = 0;
  /** What is wrong with the file, for people; empty if nothing is. The nodes in memory are kept in any case. */
  problem = "";

  constructor(file: string) {
    this.#file = file;
    this.#load();
  }

  all(): NodeRef[] {
    return [...this.#nodes.values()];
  }
  /** The last requested heartbeat interval; 0 if none was. */
  get beatMs(): number {
    return this.#beatMs;
  }

  /**
   * Replaces what was known of a node. `beatMs` 0 keeps the interval. Another interval alone is not written: each run begins and ends with one,
   * its controller would wait for the disk, and names the interval again when the agent has restarted.
   */
  learn(nodes: readonly NodeRef[], beatMs: number, removed: readonly string[] = []): void {
    const before = JSON.stringify(this.all());
    for (const [name, { cluster }] of this.#nodes) if (removed.includes(cluster)) this.#nodes.delete(name);
    for (const node of nodes) {
      const name = `${node.cluster}/${node.node}`;
      if (this.#nodes.has(name) || this.#nodes.size < LIMITS.nodesPerHost) this.#nodes.set(name, node);
    }
    if (beatMs > 0) this.#beatMs = beatMs;
    if (JSON.stringify(this.all()) !== before || this.problem) this.#save();
  }

  #text(): string {
    return JSON.stringify({ beatMs: this.#beatMs, nodes: this.all() });
  }

  #load(): void {
    try {
      const { beatMs, nodes } = fileSchema.parse(parseJson(readFileSync(this.#file, "utf8")));
      this.#beatMs = beatMs;
      for (const node of nodes) this.#nodes.set(`${node.cluster}/${node.node}`, node);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return;
      this.problem = `${this.#file} cannot be read: the agent knows its nodes again once the controller names them`;
    }
  }

  /** Writes all or nothing. A full disk does not stop the agent from probing. */
  #save(): void {
    try {
      mkdirSync(dirname(this.#file), { recursive: true });
      replaceFileSync(this.#file, this.#text());
      this.problem = "";
    } catch (error) {
      this.problem = `${this.#file} cannot be written (${(error as NodeJS.ErrnoException).code ?? error}): after a restart this agent would not know its nodes`;
    }
  }
}
