/**
 * The NATS servers of a daemon: those in its configuration, or those that its host has learned since it joined the fleet.
 */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { isLoopback } from "../config/endpoint.ts";
import type { ConfiguredNats, NatsConfig } from "../config/parts.ts";
import { replaceFileSync } from "../replace-file.ts";

/** One address a line. */
const fileIn = (state: string) => join(state, "identity", "nats-servers");
const locateLearned = (state: string): string => join(state, "nats-group-servers");
/** Where the first controller has it. */
export const ON_THIS_HOST = "nats://127.0.0.1:4222";

export function natsOf({ nats, state }: { readonly nats: ConfiguredNats; readonly state: string }): NatsConfig {
  return { ...nats, servers: nats.servers ?? toldServers(state) };
}

/** `controller`: the HOST:PORT at which this host joined. A controller beside its nats-server names it by a loopback address. */
export function keepNatsServers(state: string, controller: string, servers: readonly string[]): void {
  rmSync(locateLearned(state), { force: true });
  const joinedAt = controller.slice(0, controller.lastIndexOf(":"));
  replaceFileSync(fileIn(state), servers.map((server) => `${seenFromHere(server, joinedAt)}\n`).join(""));
}

/** Keeps the servers of a NATS group. Returns at once if nothing has changed. */
export function learnNatsServers(state: string, servers: readonly string[]): void {
  const file = locateLearned(state);
  if (servers.length > 0 && readLines(file).join() !== servers.join()) replaceFileSync(file, `${servers.join("\n")}\n`);
}

/** In random order, to spread the agents. Those of the join come last: this host may be unable to resolve the others' names. */
export function listServersToTry(state: string): string[] {
  const servers = toldServers(state);
  const first = Math.floor(Math.random() * servers.length);
  return [...new Set([...servers.slice(first), ...servers, ...readLines(fileIn(state))])];
}

export const hasJoined = (state: string): boolean => existsSync(fileIn(state));

function toldServers(state: string): string[] {
  return [locateLearned(state), fileIn(state)].map(readLines).find((lines) => lines.length > 0) ?? [ON_THIS_HOST];
}

const readLines = (file: string): string[] =>
  existsSync(file) ? readFileSync(file, "utf8").split("\n").filter(Boolean) : [];

function seenFromHere(server: string, joinedAt: string): string {
  const [, scheme = "", host = "", port = ""] = /^(\w+:\/\/)?(\[[^\]]*\]|[^:/]*)(.*)$/.exec(server) ?? [];
  return isLoopback(host) ? `${scheme}${joinedAt}${port}` : server;
}
