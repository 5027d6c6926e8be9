/**
 * The same restart by Muster and by other tools. Each phase waits for the one before, and the nodes of a phase run together.
 */
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { MusterError } from "../../../shared/errors.ts";
import type { Logger } from "../../../shared/log.ts";
import { runToEnd } from "../run-to-end.ts";
import { isUp, leads, restart } from "../runs.ts";
import { even, hostNames, ROLES, type Shape } from "../shapes.ts";
import { type Stage, setStage } from "../stage.ts";
import type { OrderedPhase } from "./judge.ts";
import { PEERS, type Peer, type PeerCommand } from "./peers.ts";
import { findProgram, installLine, type Missing, missingOf, SSH } from "./programs.ts";
import { startSshHosts } from "./ssh-hosts.ts";
import { type Taken, takeTurns, type Way } from "./take-turns.ts";

export interface ComparisonOptions {
  readonly nodes: number;
  readonly agentsPerProcess: number;
  readonly rounds: number;
  readonly log: Logger;
  readonly signal: AbortSignal;
}
export interface Comparison {
  readonly nodes: number;
  readonly commands: number;
  readonly phases: number;
  /** Muster first. */
  readonly measured: readonly Taken[];
  /** Not measured, since a program is not installed; `install` brings it. */
  readonly missing: readonly (Missing & { readonly name: string; readonly install: string })[];
}

/** Its last words, if it fails. */
const SAID = 2_000;
/** With more, a slow one would take minutes. */
const SLOW_UP_TO_NODES = 8;
/** After a run every agent renews its ledger, here on the same cores. */
const CLEANUP_MS_PER_NODE = 20;
const INSTALL = fileURLToPath(new URL("../../../systemd/install.sh", import.meta.url));

export async function comparePeers({ nodes, rounds, ...options }: ComparisonOptions): Promise<Comparison> {
  const { signal } = options;
  const hosts = hostNames(nodes);
  await using stage = await setStage({ ...options, hosts });
  await leads(stage);
  const shape = even("peers", hosts);
  await stage.apply(shape.cluster, shape.nodes);
  await isUp(stage, shape.cluster);
  const phases = phasesOf(shape);
  const [here, missing] = present(nodes);
  const ssh = join(stage.dir, "ssh");
  await mkdir(ssh);
  await using kept =
    here.length > 0 ? await startSshHosts(ssh, Object.keys(shape.nodes), findProgram("sshd") ?? "", signal) : null;
  const program = join(stage.files, "work.sh");
  const cleanupMs = nodes * CLEANUP_MS_PER_NODE;
  const ways: Way[] = (await musterWays(stage, shape.cluster, signal)).map((one) => ({ ...one, cleanupMs }));
  for (const [i, peer] of here.entries()) {
    const dir = join(stage.dir, `peer-${i}`);
    await mkdir(dir);
    const command = await peer.prepare({ dir, config: kept?.config ?? "", phases, program });
    ways.push(way(peer.name, command, signal, peer.slow));
  }
  const measured = await takeTurns(ways, phases, join(stage.files, "log"), rounds, signal);
  return { nodes, commands: 2 * nodes, phases: phases.length, measured, missing };
}

/** In the order of the product: last up, first down. */
function phasesOf({ nodes }: Shape): OrderedPhase[] {
  const up = ROLES.map((role) => Object.keys(nodes).filter((node) => nodes[node]?.role === role));
  return [
    ...up.toReversed().map((nodes) => ({ action: "stop" as const, nodes })),
    ...up.map((nodes) => ({ action: "start" as const, nodes })),
  ];
}

function present(nodes: number): [here: Peer[], missing: Comparison["missing"]] {
  const wanted = PEERS.filter(({ slow }) => !slow || nodes <= SLOW_UP_TO_NODES);
  const all = wanted.map((peer) => ({ peer, missing: missingOf([...SSH, ...peer.needs]) }));
  return [
    all.flatMap(({ peer, missing }) => (missing ? [] : [peer])),
    all.flatMap(({ peer, missing }) =>
      missing ? [{ name: peer.name, ...missing, install: installLine(missing.packages) }] : [],
    ),
  ];
}

/** Asked over a kept connection, and typed: then Node starts first, as Python does for Ansible. */
async function musterWays(stage: Stage, cluster: string, signal: AbortSignal): Promise<Way[]> {
  const tree = join(stage.dir, "installed");
  await way("install.sh", { argv: [INSTALL, "controller"], env: { DESTDIR: tree } }, signal).restart();
  const controller = `unix:${join(stage.dir, "api.sock")}`;
  const typed = ["restart", cluster, "--yes", "--reason", "bench", "--controller", controller, "-o", "json"];
  return [
    { name: "Muster", slow: false, restart: async () => void (await restart(stage, cluster, 1, 0)) },
    way("muster restart, typed", { argv: [join(tree, "usr/bin/muster"), ...typed], env: {} }, signal),
  ];
}

function way(name: string, { argv, env }: PeerCommand, signal: AbortSignal, slow = false): Way {
  const work = async () => {
    const { code, stdout, stderr } = await runToEnd(argv, env, signal);
    const said = `${stdout}${stderr}`.slice(-SAID);
    if (code !== 0) throw new MusterError("internal", `${name} ended with ${code}: ${said}`);
  };
  return { name, slow, restart: work };
}
