/** The definitions that commands use without a controller. */
import { basename, dirname, join } from "node:path";
import { BUNDLED_PRODUCTS } from "../../../shared/config/parts.ts";
import {
  type Definitions,
  definitionFiles,
  type LoadedProducts,
  loadProducts,
} from "../../../shared/products/load-products.ts";

const FOLDERS = [BUNDLED_PRODUCTS, "/etc/muster/products.d"];

/** Those of Muster, and those that the user added to this machine. */
export const installedProducts = (): LoadedProducts => loadProducts(FOLDERS);

/** By their folders' names, without the cost of loading them. */
export const listInstalledProducts = (): string[] => [
  ...new Set(FOLDERS.flatMap(definitionFiles).map((file) => basename(dirname(file)))),
];

/** For a cluster file that is not applied yet: also those in the folder `products` beside it. */
export const knownProducts = (clusterFile: string): Definitions =>
  loadProducts([...FOLDERS, join(dirname(clusterFile), "products")]).definitions;
