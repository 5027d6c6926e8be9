/**
 * The code that `muster-agent call PRODUCT` runs, for the actions of a bundled product: `shared/products/PRODUCT/program.ts` exports `run`.
 * In an installation this module is a list, which systemd/bundle/plugins.ts writes.
 */
import { globSync } from "node:fs";
import type { Socket } from "node:net";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { BUNDLED_PRODUCTS } from "../config/parts.ts";

interface Program {
  /** A result is printed as JSON. Earlier definitions call it too, so its arguments and results may grow but never change. */
  run(args: readonly string[], host: ProgramHost): Promise<unknown>;
  /**
   * Whether a running agent may make this call itself. It must be safe to cut off and to repeat, have deadlines, and reach the host only
   * through `connect` and `tryTool`.
   */
  runsInAgent?(args: readonly string[]): boolean;
}

export interface ProgramHost {
  /** Rejects if systemd has no such service. */
  readService(name: string): Promise<Service>;
  /** Passes its output on, and rejects if it fails. As root it runs only what root owns. */
  run(program: string, ...args: string[]): Promise<void>;
  /** The same for a tool that answers at once. Returns its error, or null. */
  tryTool(program: string, ...args: string[]): Promise<string | null>;
  /** Opens a Unix socket until `signal` aborts. A command that runs as root can pass `user` to connect as that user. */
  connect(path: string, signal: AbortSignal, user?: string): Promise<Socket>;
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

export const programs: Readonly<Record<string, () => Promise<Program>>> = Object.fromEntries(
  globSync("*/program.ts", { cwd: BUNDLED_PRODUCTS }).map((file) => [
    dirname(file),
    () => import(pathToFileURL(join(BUNDLED_PRODUCTS, file)).href),
  ]),
);
