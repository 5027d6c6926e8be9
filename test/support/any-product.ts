/** Rehearses a product that has no simulator of its own, as a user would: with a cluster file and the definition beside it. */
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { neededProgram } from "../../controller/rehearsal/programs.ts";

/** Two tiers: the doors in front of the stores close first and open last. */
const TIERS = `
product: tiers
title: Tiers
source: made up
roles: { store: { min: 1, title: Store }, door: { min: 1, title: Door } }
actions:
  stop: { run: [/bin/false], goal: gone }
  start: { run: [/bin/false], goal: there }
probes: { port: { tcp: ["7"] } }
conditions:
  gone: { says: port closed, all: [{ that: 'port.ports.all(p, p.state == "closed")' }] }
  there: { says: port open, all: [{ that: 'port.ports.all(p, p.state == "open")' }] }
procedures:
  stop:
    phases:
      - { phase: Doors, on: { roles: [door] }, do: stop, mode: parallel, within: 2m, why: nobody comes in }
      - { phase: Stores, on: { roles: [store] }, do: stop, within: 2m, why: nobody is inside }
  start:
    phases:
      - { phase: Stores, on: { roles: [store] }, do: start, within: 2m, why: they serve the doors }
      - { phase: Doors, on: { roles: [door] }, do: start, within: 2m, why: last }
  restart: { parts: [stop, start] }
  roll:
    each: { on: all }
    phases:
      - { phase: Stop, on: all, do: stop, within: 2m, why: one at a time }
      - { phase: Start, on: all, do: start, within: 2m, why: before the next }
`;
export const TIERS_CLUSTER = `cluster: shop
product: tiers
nodes: { d1: { roles: [door] }, s1: { roles: [store] }, s2: { roles: [store] } }
`;

export interface Rehearsed {
  readonly exitCode: number | undefined;
  readonly result: string;
  readonly knows: string;
  readonly harm: readonly unknown[];
  readonly twice: readonly unknown[];
  readonly pause: { readonly rule: string; readonly node: string } | null;
  /** "s1 stop", in the order of the simulator's record. */
  readonly commands: readonly string[];
}

/** `definition`: text of one more product, beside the cluster file. */
export async function rehearseAny(
  clusterFile: string,
  verb: string,
  faults: readonly string[] = [],
  definition = TIERS,
): Promise<Rehearsed> {
  const dir = await mkdtemp(join(tmpdir(), "muster-any-product-"));
  try {
    const file = join(dir, "cluster.yaml");
    const product = /^product: (\S+)/m.exec(definition)?.[1] ?? "";
    await mkdir(join(dir, "products", product), { recursive: true });
    await writeFile(join(dir, "products", product, "product.yaml"), definition);
    await writeFile(file, clusterFile);
    const options = ["-f", file, "--speed", "60", "-o", "json", ...faults.flatMap((fault) => ["--fault", fault])];
    const args = [neededProgram("controller/cli/main.ts"), "rehearse", verb, ...options];
    const { exitCode, stdout } = await execa(process.execPath, args, { reject: false, env: { TMPDIR: dir } });
    const told = JSON.parse(stdout);
    const commands = told.commands?.map(({ node, command }: Record<string, string>) => `${node} ${command}`);
    return { ...told, exitCode, commands };
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}
