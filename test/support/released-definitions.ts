/** The bundled definitions of the release 9ecb3e5: in the first format, as users have copied them. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { BUNDLED_PRODUCTS } from "../../shared/config/parts.ts";

/** Their digests. */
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
  gunzipSync(readFileSync(join(BUNDLED_PRODUCTS, product, `3-${RELEASED[product]}.yaml.gz`))).toString();
