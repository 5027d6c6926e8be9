/**
 * A simulated cluster with real processes and SQL ports on its own loopback addresses, and functions to run its vendor commands.
 */
import { spawn } from "node:child_process";
import { basename } from "node:path";
import mysql from "mysql2/promise";
import type { WorldConfig } from "../../../../../../controller/rehearsal/simulator/products/singlestore/config.ts";
import {
  type CommandName,
  commandPath,
} from "../../../../../../controller/rehearsal/simulator/products/singlestore/paths.ts";
import { startWorld } from "../../../../../../controller/rehearsal/simulator/products/singlestore/start.ts";
import { endOf, inText, processesUnder } from "../../../../../support/simulated.ts";
import { begunWorld, freePlace } from "../../real-world.ts";

export { until } from "../../../../../support/simulated.ts";

/** One aggregator and two leaves on one host, one child aggregator on another. */
export async function makeConfig(more: Partial<WorldConfig> = {}): Promise<WorldConfig> {
  const { dir, net } = await freePlace();
  return {
    cluster: "dwh",
    dir,
    speed: 200,
    seed: 3,
    nodes: {
      m1: { roles: ["master-aggregator"], address: `${net}.11`, host: "big", id: "a1b2c3d4e5" },
      l1: { roles: ["leaf"], address: `${net}.11`, host: "big", id: "1111111111", port: 3307 },
      l2: { roles: ["leaf"], address: `${net}.11`, host: "big", id: "2222222222", port: 3308 },
      c1: { roles: ["child-aggregator"], address: `${net}.12` },
    },
    ...more,
  };
}

export const realWorld = async (more: Partial<WorldConfig> = {}) =>
  await begunWorld(await makeConfig(more), startWorld);

/** Its standard input stays open until the test ends it. */
export function begin(dir: string, host: string, command: CommandName, ...argv: string[]) {
  const child = spawn(commandPath(dir, host, command), argv, { stdio: ["pipe", "pipe", "pipe"] });
  child.stdin.on("error", () => {});
  return { child, ended: endOf(child).then(inText) };
}

export function run(dir: string, host: string, command: CommandName, ...argv: string[]) {
  const { child, ended } = begin(dir, host, command, ...argv);
  child.stdin.end();
  return ended;
}

/** What a MySQL client reads from a node's reply. */
export async function query(config: WorldConfig, node: string, sql: string, password = ""): Promise<unknown> {
  const { address = "", port = 3306 } = config.nodes[node] ?? {};
  const connection = await mysql.createConnection({
    host: address,
    port,
    user: "root",
    password,
    connectTimeout: 5_000,
  });
  try {
    const [rows] = await connection.query(sql);
    return rows;
  } finally {
    connection.destroy();
  }
}

/** The live processes of the world's nodes. */
export const processesOf = (dir: string) =>
  processesUnder(dir)
    .map(({ pid, argv, exe }) => ({ pid, argv, program: basename(exe) }))
    .filter(({ program }) => program.startsWith("memsqld"));
