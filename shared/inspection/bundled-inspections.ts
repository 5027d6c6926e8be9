/** The inspections of bundled products, by PRODUCT/NAME. In an installation this module is a list, which systemd/bundle/plugins.ts writes. */
import { globSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { BUNDLED_PRODUCTS } from "../config/parts.ts";
import type { Inspection } from "./inspection.ts";

/** Each is loaded at its first use: an agent needs only those of its own products. */
export const inspections: Readonly<Record<string, () => Promise<{ inspect: Inspection }>>> = Object.fromEntries(
  globSync("*/inspections/*.ts", { cwd: BUNDLED_PRODUCTS }).map((file) => [
    file.replace(/inspections\/(.*)\.ts$/, "$1"),
    () => import(pathToFileURL(join(BUNDLED_PRODUCTS, file)).href),
  ]),
);
