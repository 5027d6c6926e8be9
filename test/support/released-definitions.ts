/** The bundled definitions of earlier releases, as users have copied them. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { readDefinition } from "../../shared/definition/load-definition.ts";
import type { Definition } from "../../shared/definition/schema.ts";

const FOLDER = join(import.meta.dirname, "../fixtures/released/definitions");

/** The digests of the release 9ecb3e5, whose definitions are in the first format. */
export const RELEASED: Readonly<Record<string, string>> = {
  atscale: "eb703c67c4f9",
  etcd: "c900067324fb",
  galera: "cfbb53edd5b6",
  mongodb: "37bb95e110fd",
  mysql: "cd351c5566ff",
  ocient: "3e3a3d0ab98c",
  patroni: "7b76f200a220",
  rabbitmq: "db6e3b9fa52a",
  redis: "e1ea242e4eaf",
  singlestore: "5809e6e219cc",
};

export const readReleased = (product: string): string =>
  gunzipSync(readFileSync(join(FOLDER, `${product}-3-${RELEASED[product]}.yaml.gz`))).toString();

/** The digests of the release d380e60, whose definitions have scripts beside them. */
export const RELEASED_WITH_SCRIPTS: Readonly<Record<string, string>> = {
  atscale: "34814cbc0cf9",
  etcd: "e4af7be2d7b4",
  galera: "d147626b7a20",
  haproxy: "f5626a0d58be",
  mongodb: "dd0c94dd6aa0",
  mysql: "546f3e8fd031",
  ocient: "efa45ab81255",
  patroni: "d9a8931c50c3",
  pgbouncer: "2d25a29861eb",
  rabbitmq: "b95089432414",
  redis: "7d033db40242",
  singlestore: "df50d48671ea",
};

/** The files of a product's folder in d380e60, by name. */
export function readReleasedFolder(product: string): Record<string, string> {
  const packed = readFileSync(join(FOLDER, `${product}-4-${RELEASED_WITH_SCRIPTS[product]}.json.gz`));
  const { text, scripts } = JSON.parse(gunzipSync(packed).toString());
  return { ...scripts, "product.yaml": text };
}

/** A product's definition in d380e60. */
export function loadReleased(product: string): Definition {
  const { "product.yaml": text = "", ...scripts } = readReleasedFolder(product);
  return readDefinition(`${product}.yaml`, text, scripts);
}
