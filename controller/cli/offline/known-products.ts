/** The definitions that commands use without a controller. */
import { dirname, join } from "node:path";
import { BUNDLED_PRODUCTS } from "../../../shared/config/parts.ts";
import { type Definitions, type LoadedProducts, loadProducts } from "../../../shared/products/load-products.ts";

const FOLDERS = [BUNDLED_PRODUCTS, "/etc/muster/products.d"];

/** Those of Muster, and those that the user added to this machine. */
export const installedProducts = (): LoadedProducts => loadProducts(FOLDERS);

/** For a cluster file that is not applied yet: also those in the folder `products` beside it. */
export const knownProducts = (clusterFile: string): Definitions =>
  loadProducts([...FOLDERS, join(dirname(clusterFile), "products")]).definitions;
