/** The bundled definitions of earlier releases. They are shipped so that a controller that never kept them can work with older agents. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { BUNDLED_PRODUCTS } from "../config/parts.ts";
import { readDefinition } from "../definition/load-definition.ts";
import type { Definition } from "../definition/schema.ts";

/** The files in each product's folder, the newest release first. Each is named after its digest. */
const FILES: Readonly<Record<string, readonly string[]>> = {
  atscale: ["34814cbc0cf9.json.gz", "eb703c67c4f9.yaml.gz", "093b3a85a2be.yaml.gz"],
  etcd: ["e4af7be2d7b4.json.gz", "c900067324fb.yaml.gz"],
  galera: ["d147626b7a20.json.gz", "cfbb53edd5b6.yaml.gz"],
  haproxy: ["f5626a0d58be.json.gz"],
  mongodb: ["dd0c94dd6aa0.json.gz", "37bb95e110fd.yaml.gz"],
  mysql: ["546f3e8fd031.json.gz", "cd351c5566ff.yaml.gz"],
  ocient: ["efa45ab81255.json.gz", "3e3a3d0ab98c.yaml.gz", "414248fe19d1.yaml.gz"],
  patroni: ["d9a8931c50c3.json.gz", "7b76f200a220.yaml.gz"],
  pgbouncer: ["2d25a29861eb.json.gz"],
  rabbitmq: ["b95089432414.json.gz", "db6e3b9fa52a.yaml.gz"],
  redis: ["7d033db40242.json.gz", "e1ea242e4eaf.yaml.gz"],
  singlestore: ["df50d48671ea.json.gz", "5809e6e219cc.yaml.gz", "8a5aed240e80.yaml.gz"],
};

/** What a `.json.gz` holds. A `.yaml.gz` holds only the text. */
interface PackedDefinition {
  readonly text: string;
  readonly scripts: Readonly<Record<string, string>>;
}

const listFiles = (product: string): readonly string[] => (Object.hasOwn(FILES, product) && FILES[product]) || [];

/** The newest release first. */
export const listReleasedDigests = (product: string): string[] =>
  listFiles(product).map((name) => name.slice(0, name.indexOf(".")));

/** Null if no such definition is shipped. */
export function readReleasedDefinition(product: string, digest: string): Definition | null {
  const name = listFiles(product)[listReleasedDigests(product).indexOf(digest)];
  const file = name && join(BUNDLED_PRODUCTS, product, name);
  if (!file || !existsSync(file)) return null;
  const content = gunzipSync(readFileSync(file)).toString();
  if (file.endsWith(".yaml.gz")) return readDefinition(file, content);
  const { text, scripts }: PackedDefinition = JSON.parse(content);
  return readDefinition(file, text, scripts);
}
