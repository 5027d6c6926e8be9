/**
 * Reads the result of a virtual SingleStore run from the hosts' own record of commands and times.
 */
import { expect } from "vitest";
import { clean as cleanAnywhere } from "../simulation/cases/checks.ts";
import type { SingleStoreScene } from "../simulation/cases/scenes.ts";

/** No harm, no repeated or forced command, no moved partition, no unanswered prompt. */
export function clean(scene: SingleStoreScene): void {
  cleanAnywhere(scene);
  const words = scene.hosts.given.map(({ argv }) => argv.join(" "));
  // EXPLAIN only reads, and moves nothing.
  const moving =
    /--force| --all\b| -a\b|\b(attach|detach) lea|\brebalance (?!delay)|restore redundancy|promote|set as master/i;
  expect(words.filter((text) => moving.test(text) && !/\bexplain /i.test(text))).toEqual([]);
  const changing = words.filter((text) => /(start|stop|restart)-node/.test(text));
  expect(changing.filter((text) => !/--memsql-id [0-9A-F]{10,40} --yes$/.test(text))).toEqual([]);
}

/** When a command last began on the node; fails if none ever did. */
export function beganAt({ hosts }: SingleStoreScene, node: string, command: string): number {
  const found = hosts.begun.findLast((one) => one.node === node && one.command === command);
  if (!found) throw new Error(`${node} ${command} never began`);
  return found.atMs;
}

/** How often the node itself was queried for its databases after `from` and before `to`, by its own id on its own host. */
export function askedItself({ hosts }: SingleStoreScene, node: string, from: number, to: number): number {
  const { id = "", host = "" } = hosts.world.setup.nodes[node] ?? {};
  return hosts.given.filter(
    ({ atMs, node: at, argv }) =>
      atMs > from && atMs < to && at === host && argv.includes(id) && argv.includes("SHOW DATABASES EXTENDED"),
  ).length;
}
