/**
 * The code that `muster-agent call PRODUCT` runs, for the actions of a bundled product: `shared/products/PRODUCT/program.ts` exports `run`.
 * In an installation this module is a list, which systemd/bundle/plugins.ts writes.
 */
import { globSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { BUNDLED_PRODUCTS } from "../config/parts.ts";

/** A result is printed as JSON. Earlier definitions call it too, so its arguments and results may grow but never change. */
type Program = (args: readonly string[], host: ProgramHost) => Promise<unknown>;

export interface ProgramHost {
  /** Rejects if systemd has no such service. */
  readService(name: string): Promise<Service>;
  /** Passes its output on, and rejects if it fails. As root it runs only what root owns. */
  run(program: string, ...args: string[]): Promise<void>;
}

/** A unit and its ExecStart, whose variables are not expanded. */
export interface Service {
  readonly id: string;
  readonly file: string;
  readonly program: string;
  readonly argv: readonly string[];
  /** The command's prefixes, by systemd's names for them. */
  readonly flags: readonly string[];
}

export const programs: Readonly<Record<string, () => Promise<{ run: Program }>>> = Object.fromEntries(
  globSync("*/program.ts", { cwd: BUNDLED_PRODUCTS }).map((file) => [
    dirname(file),
    () => import(pathToFileURL(join(BUNDLED_PRODUCTS, file)).href),
  ]),
);
