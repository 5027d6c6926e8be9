/**
 * Derives from the world's state which processes, ports and files must exist. The shell creates them.
 */
import type { Wanted } from "../../../hosts.ts";
import type { AnyPort } from "../../../ports.ts";
import type { AnyProcess } from "../../../processes.ts";
import type { Endpoint } from "./endpoints.ts";
import { hasFault, isDead } from "./faults.ts";
import { isRunning } from "./scene.ts";
import { STANDARD_PORTS, type World } from "./state.ts";
import { servicesOf } from "./topology.ts";

interface WantedWithFiles extends Wanted<WantedProcess, WantedPort> {
  /** Nodes without atscale_stop. */
  readonly withoutStop: readonly string[];
  readonly files: readonly WantedFile[];
}

export interface WantedProcess extends AnyProcess {
  readonly program: string;
  /** What it calls itself, if that is not its program's path. */
  readonly title?: string;
  /** Somebody else's program, outside the install root. */
  readonly stranger: boolean;
}

export interface WantedFile {
  readonly node: string;
  /** Under the install root. */
  readonly path: string;
  readonly text: string;
  /** It has another owner than the install root. */
  readonly foreign: boolean;
}

/** `sql` answers statements, and the others answer HTTP requests. */
export interface WantedPort extends AnyPort {
  readonly serves: Endpoint | "sql";
}

export function wanted(world: World): WantedWithFiles {
  const nodes = Object.keys(world.setup.nodes);
  return {
    processes: nodes.flatMap((node) => processesOf(world, node)),
    ports: nodes.flatMap((node) => portsOf(world, node)),
    withoutStop: nodes.filter((node) => hasFault(world, node, "missing-binary")),
    files: nodes.flatMap((node) => filesOf(world, node)),
  };
}

export function processesOf(world: World, node: string): WantedProcess[] {
  const host = world.hosts[node];
  if (!host || isDead(world, node)) return [];
  const plain = (program: string, key: string, stranger = false): WantedProcess => ({
    key: `${node}/${key}`,
    node,
    program,
    service: null,
    stranger,
  });
  const services = Object.entries(host.services)
    .filter(([, { state }]) => host.supervisor === "up" && ["STARTING", "RUNNING", "STOPPING"].includes(state))
    .map(([name, { run }]) => ({ ...plain(name, `${name}/${run}`), service: { name, run } }));
  const phase = host.postgres?.phase;
  // Patroni names its cluster in the titles.
  const title = "postgres: atscale_postgres14_cluster: background writer";
  return [
    ...services,
    ...(host.supervisor === "up" ? [plain("supervisord", "supervisord")] : []),
    ...(phase === "running" || phase === "lingering" ? [plain("postgres", "postgres")] : []),
    ...(phase === "lingering" && host.postgres?.leftAlone ? [{ ...plain("postgres", title), title }] : []),
    ...(host.leftover === null ? [] : [plain(host.leftover, "leftover")]),
    ...(hasFault(world, node, "extra-process") ? [plain("less", "less", true)] : []),
  ];
}

function filesOf(world: World, node: string): WantedFile[] {
  return [
    { node, path: "conf/atscale.yaml", text: printConfig(world, node), foreign: false },
    { node, path: "log/engine.log", text: ENGINE_LOG, foreign: hasFault(world, node, "root-owned") },
    ...Object.entries(world.hosts[node]?.services ?? {}).flatMap(([name, { logged }]) =>
      logged ? [{ node, path: `log/${name}.stdout`, text: logged, foreign: false }] : [],
    ),
  ];
}

const ENGINE_LOG = "INFO  engine log of a simulated host; its text does not change\n";

export function portsOf(world: World, node: string): WantedPort[] {
  const host = world.hosts[node];
  if (!host) return [];
  const phase = host.postgres?.phase;
  const listens = world.setup.ports ?? STANDARD_PORTS;
  const ports: WantedPort[] = [];
  if (host.supervisor === "up" && isRunning(world, node, "modeler") && !hasFault(world, node, "endpoints-closed"))
    ports.push(
      { node, port: listens.designCenter, serves: "design-center" },
      { node, port: listens.authentication, serves: "authentication" },
    );
  if (host.ping !== "closed") ports.push({ node, port: listens.engine, serves: "ping" });
  if (phase === "running" || phase === "lingering") ports.push({ node, port: listens.postgres, serves: "sql" });
  return ports;
}

/** conf/atscale.yaml: the roles of the hosts. The vendor says it must be identical on every host. */
export function printConfig(world: World, node: string): string {
  const { setup } = world;
  const hosts = Object.entries(setup.nodes).map(([name, { member }]) => {
    // A host was replaced, and its own file was not updated.
    const stale = name === node && hasFault(world, node, "config-differs");
    const services = servicesOf(setup, name).toSorted().join(", ");
    return `  - dnsname: ${stale ? `old-${member}` : member}\n    services: [${services}]\n    override: {}\n`;
  });
  return `# Must be identical on every host.\nservice_account: atscale\nhosts:\n${hosts.join("")}`;
}
