/**
 * What the shell needs from a product: a pure model of the cluster, and the real processes, ports and files that follow it.
 */
import type { z } from "zod";
import type { AnyConfig } from "./config.ts";
import type { Effect, Request, WorldEvent } from "./model.ts";
import type { AnyWorld } from "./world/state.ts";

/** What is particular to a product. `W`: its world. `C`: its configuration, with defaults filled in. `X`: its own effects. */
export interface Simulator<W extends AnyWorld, C extends AnyConfig, X extends AnyEffect = never> {
  readonly schema: z.ZodType<C>;
  /** Every fault with its effect; those that end in "=" take a number. */
  readonly faults: Readonly<Record<string, string>>;
  /** Creates each host's file tree with the vendor's commands. Can be repeated on the same directory. */
  prepare(config: C): Promise<void>;
  begin(config: C, epochMs: number): W;
  step(world: W, event: WorldEvent, nowMs: number): { readonly world: W; readonly effects: readonly (Effect | X)[] };
  /** For a model whose judge depends on the procedure. */
  beginRun?(world: W, run: AnnouncedRun): W;
  /** The call by which a host reboots, if the model knows reboots. */
  readonly reboot?: Pick<Request, "command" | "argv">;
  /** Whether anything of the product runs on this node. */
  isRunning(world: W, node: string): boolean;
  /** A summary of the world for state.json. */
  summarize(world: W): object;
  /** `world` returns the current world. */
  machine(config: C, world: () => W, news: ProcessNews): Machine<W, X>;
}

export interface AnnouncedRun {
  readonly procedure: string;
  readonly leftOut: readonly string[];
  readonly hasCanary: boolean;
  /** The task that stands for a vendor's tool, and so restarts every node. */
  readonly byTask?: string | undefined;
}

export interface AnyEffect {
  readonly type: string;
}

/** What must exist on this computer: processes, ports, files. */
export interface Machine<W, X = never> {
  /** Creates and removes them to match the world's state. */
  see(world: W): Promise<void>;
  /** Kills every process without telling the world, so that the next `see` replaces it. */
  replaceProcesses?(): void;
  /** Performs an effect that only this product has. */
  perform?(effect: X): void;
  /** Reads what a request refers to, such as a file of statements. */
  read?(request: Request): Request;
  close(): Promise<void>;
}

/** Reports processes, and requests that came through ports, to the world. */
export interface ProcessNews {
  spawned(which: { node: string; service: string; run: number }, pid: number): void;
  /** Null if the process does not belong to a service. */
  died(which: { node: string; service: string; run: number } | null): void;
  /** A request through a port instead of a script; its pid is 0. */
  called(request: Request): void;
}
