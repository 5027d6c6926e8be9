/**
 * The code that `muster-agent call PRODUCT` runs, for the actions of a bundled product: `shared/products/PRODUCT/program.ts` exports `run`.
 * In an installation this module is a list, which systemd/bundle/plugins.ts writes.
 */
import { globSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { BUNDLED_PRODUCTS } from "../config/parts.ts";

/** A result is printed as JSON. Earlier definitions call it too, so its arguments and results may grow but never change. */
type Program = (args: readonly string[]) => Promise<unknown>;

export const programs: Readonly<Record<string, () => Promise<{ run: Program }>>> = Object.fromEntries(
  globSync("*/program.ts", { cwd: BUNDLED_PRODUCTS }).map((file) => [
    dirname(file),
    () => import(pathToFileURL(join(BUNDLED_PRODUCTS, file)).href),
  ]),
);
