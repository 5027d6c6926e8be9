/**
 * Keeps each definition that was installed here, in `STATE/definitions/PRODUCT/DIGEST.yaml`, because a package replaces the file that an
 * open run was planned with. One with scripts gets a folder, `DIGEST/`. `index.json` contains their order, and which of them this version of Muster can read.
 * It must never take a definition from anywhere but the folders of this host.
 */
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import { BUNDLED_PRODUCTS } from "../config/parts.ts";
import { digestOf, loadDefinition, readScripts } from "../definition/load-definition.ts";
import type { Definition } from "../definition/schema.ts";
import { parseJson } from "../document/parse-json.ts";
import { readText } from "../document/read-text.ts";
import type { Logger } from "../log.ts";
import { replaceFileSync } from "../replace-file.ts";
import { BUILD } from "../version.ts";
import { type AvailableDefinitions, definitionName } from "./available-definitions.ts";
import { listReleasedDigests, readReleasedDefinition } from "./released-definitions.ts";

/** Of each product, besides those in use. Nobody upgrades a fleet so often before its last host has the first of them. */
const MAX_KEPT = 8;

const indexSchema = z.object({
  /** The version of Muster that has read them. */
  version: z.string(),
  /** By product, the newest first. */
  products: z.record(
    z.string(),
    z.array(z.object({ digest: z.string().regex(/^[0-9a-f]{12}$/), readable: z.boolean() })),
  ),
});
type Kept = z.infer<typeof indexSchema>["products"][string][number];

export class KeptDefinitions implements AvailableDefinitions {
  readonly #folder: string;
  readonly #installed: ReadonlyMap<string, Definition>;
  readonly #log: Logger;
  readonly #kept = new Map<string, readonly Kept[]>();
  readonly #read = new Map<string, Definition>();
  readonly #released = new Map<string, Definition>();

  /** `installed`: as it is now and as it changes; `keep` must follow each change. */
  constructor(state: string, installed: ReadonlyMap<string, Definition>, log: Logger) {
    this.#folder = join(state, "definitions");
    this.#installed = installed;
    this.#log = log;
    this.#load();
    this.keep();
  }

  digests(product: string): readonly string[] {
    const installed = this.#installed.get(product)?.digest;
    const earlier = (this.#kept.get(product) ?? []).flatMap(({ digest, readable }) => (readable ? [digest] : []));
    for (const released of this.#released.values()) if (released.product === product) earlier.push(released.digest);
    return [...new Set(installed === undefined ? earlier : [installed, ...earlier])];
  }

  find(product: string, digest: string): Definition | null {
    const installed = this.#installed.get(product);
    if (installed?.digest === digest) return installed;
    const isKept = this.#kept.get(product)?.some((kept) => kept.digest === digest && kept.readable);
    if (!isKept) return this.#findReleased(product, digest);
    const known = this.#read.get(digest) ?? this.#readKept(product, digest);
    if (known) this.#read.set(digest, known);
    else this.#replace(product, digest, false);
    return known;
  }

  listReleased(product: string): readonly string[] {
    const folder = join(BUNDLED_PRODUCTS, product);
    // A user's own definition of that name is never replaced by a bundled one.
    if (dirname(this.#installed.get(product)?.file ?? "") !== folder) return [];
    return listReleasedDigests(product);
  }

  /** Copies what is installed now. Without disk space everything works, until the next upgrade. */
  keep(): void {
    try {
      const changed = [...this.#installed].filter(([product, { digest }]) => {
        const [newest] = this.#kept.get(product) ?? [];
        return newest?.digest !== digest || !newest.readable;
      });
      for (const [product, definition] of changed) this.#copy(product, definition);
      if (changed.length > 0) this.#save();
    } catch (error) {
      this.#log.warn({ err: error }, "cannot keep the installed definitions: a run would pause after an upgrade");
    }
  }

  /** Deletes the oldest, but none with a digest in use. */
  prune(inUse: ReadonlySet<string>): void {
    let pruned = false;
    for (const [product, kept] of this.#kept) {
      const gone = kept.filter(({ digest }, i) => i >= MAX_KEPT && !inUse.has(digest));
      if (gone.length === 0) continue;
      pruned = true;
      this.#kept.set(
        product,
        kept.filter((one) => !gone.includes(one)),
      );
      for (const name of gone.flatMap(({ digest }) => [digest, `${digest}.yaml`]))
        rmSync(join(this.#folder, product, name), { force: true, recursive: true });
    }
    if (pruned) this.#save();
  }

  /** The bundled definitions of the previous release are shipped for hosts that never kept them. One becomes available only once a run or a node names it. */
  #findReleased(product: string, digest: string): Definition | null {
    const name = definitionName(product, digest);
    const definition = this.#released.get(name) ?? readReleasedDefinition(product, digest);
    if (definition) this.#released.set(name, definition);
    return definition;
  }

  #copy(product: string, definition: Definition): void {
    const { file, digest } = definition;
    const [text, scripts] = [readText(file), readScripts(definition)];
    // A package has just replaced it. The next `keep` copies what is there then.
    if (digestOf(text, scripts) !== digest) return;
    const copy = this.#path(product, digest, scripts.size > 0);
    mkdirSync(dirname(copy), { recursive: true, mode: 0o700 });
    for (const [name, script] of scripts) replaceFileSync(join(dirname(copy), name), script);
    replaceFileSync(copy, text);
    const others = (this.#kept.get(product) ?? []).filter((kept) => kept.digest !== digest);
    this.#kept.set(product, [{ digest, readable: true }, ...others]);
  }

  /** Null if it is damaged, or this version of Muster does not understand it. */
  #readKept(product: string, digest: string): Definition | null {
    try {
      // Validating all of them again would cost an upgraded agent 10 MB until its next restart.
      const installed = this.#installed.get(product);
      const file = this.#path(product, digest, existsSync(join(this.#folder, product, digest)));
      if (installed?.digest === digest && digestOf(readText(file), readScripts({ ...installed, file })) === digest)
        return installed;
      const definition = loadDefinition(file);
      return definition.digest === digest && definition.product === product ? definition : null;
    } catch (error) {
      this.#log.warn({ product, digest, err: error }, "cannot read an earlier definition");
      return null;
    }
  }

  #replace(product: string, digest: string, readable: boolean): void {
    const kept = this.#kept.get(product) ?? [];
    this.#kept.set(
      product,
      kept.map((one) => (one.digest === digest ? { digest, readable } : one)),
    );
  }

  #load(): void {
    try {
      const { version, products } = indexSchema.parse(parseJson(readFileSync(this.#index, "utf8")));
      for (const [product, kept] of Object.entries(products)) this.#kept.set(product, kept);
      if (version === BUILD) return;
      // Reading takes a while, so only the first start of a version does it.
      for (const [product, kept] of Object.entries(products))
        this.#kept.set(
          product,
          kept.map(({ digest }) => ({ digest, readable: this.#readKept(product, digest) !== null })),
        );
      this.#save();
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return;
      this.#log.warn({ err: error }, "the earlier definitions are lost: a run that was planned with one would pause");
    }
  }

  #save(): void {
    replaceFileSync(this.#index, JSON.stringify({ version: BUILD, products: Object.fromEntries(this.#kept) }));
  }

  get #index(): string {
    return join(this.#folder, "index.json");
  }

  #path(product: string, digest: string, hasScripts: boolean): string {
    return join(this.#folder, product, hasScripts ? `${digest}/definition.yaml` : `${digest}.yaml`);
  }
}
