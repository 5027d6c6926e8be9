/** The bundled definitions of the previous release. They are shipped so that a controller that never kept them can work with its agents. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { BUNDLED_PRODUCTS } from "../config/parts.ts";
import { readDefinition } from "../definition/load-definition.ts";
import type { Definition } from "../definition/schema.ts";

/** In each product's folder: the number of the release, counted from the first, and the digest. */
const FILE_NAME = /^(\d+)-([0-9a-f]{12})\.json\.gz$/;

interface PackedDefinition {
  readonly text: string;
  readonly scripts: Readonly<Record<string, string>>;
}

/** The newest release first. */
function listFiles(product: string): { readonly file: string; readonly digest: string }[] {
  const folder = join(BUNDLED_PRODUCTS, product);
  if (!/^[a-z]+$/.test(product) || !existsSync(folder)) return [];
  const files = readdirSync(folder).flatMap((name) => {
    const [, release, digest] = FILE_NAME.exec(name) ?? [];
    return digest ? { file: join(folder, name), digest, release: Number(release) } : [];
  });
  return files.toSorted((a, b) => b.release - a.release);
}

/** The newest release first. */
export const listReleasedDigests = (product: string): string[] => listFiles(product).map(({ digest }) => digest);

/** Null if no such definition is shipped. */
export function readReleasedDefinition(product: string, digest: string): Definition | null {
  const file = listFiles(product).find((one) => one.digest === digest)?.file;
  if (!file) return null;
  const { text, scripts }: PackedDefinition = JSON.parse(gunzipSync(readFileSync(file)).toString());
  return readDefinition(file, text, scripts);
}
