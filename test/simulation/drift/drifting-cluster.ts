/** A simulated cluster whose members change under an unchanged cluster file. */
import { beginWorld as beginAtscale } from "../../../controller/rehearsal/simulator/products/atscale/world/begin.ts";
import { beginWorld as beginOcient } from "../../../controller/rehearsal/simulator/products/ocient/world/begin.ts";
import { beginWorld as beginSingleStore } from "../../../controller/rehearsal/simulator/products/singlestore/world/begin.ts";
import { AtscaleHosts, FIVE } from "../products/atscale.ts";
import { loadBundled, type ProductWorld, type Site } from "../products/model.ts";
import { OcientHosts } from "../products/ocient.ts";
import { SingleStoreHosts } from "../products/singlestore.ts";

/** By node, its roles. The order decides SingleStore's availability groups. */
export type Layout = Readonly<Record<string, readonly string[]>>;
type Start = "up" | "stopped";

/** The node that no cluster file has. */
export const NEWCOMER = "x9";

/** `spare`: the nodes that can leave, each with another role that it can take. `listing`: the node and probe that list the members. */
export const DRIFTING = {
  atscale: {
    definition: loadBundled("atscale"),
    layout: FIVE as Layout,
    spare: { q2: "engine", e2: "query-engine" },
    listing: ["c1", "hosts"],
    lines: ["stop", "restart"],
    build: (site: Site, start: Start) => new AtscaleHosts(site, { seed: 1, leader: "e1", start }),
    begin: beginAtscale,
  },
  ocient: {
    definition: loadBundled("ocient"),
    layout: {
      ...{ a1: ["administrator"], a2: ["administrator"], a3: ["administrator"], s1: ["sql"], s2: ["sql"] },
      ...{ f1: ["foundation"], f2: ["foundation"], l1: ["loader"] },
    } as Layout,
    spare: { f2: "sql", s2: "foundation", a3: "foundation" },
    listing: ["s1", "listing"],
    lines: ["stop", "restart", "roll"],
    build: (site: Site, start: Start) => new OcientHosts(site, { start }),
    begin: beginOcient,
  },
  singlestore: {
    definition: loadBundled("singlestore"),
    layout: {
      ...{ m1: ["master-aggregator"], c1: ["child-aggregator"], c2: ["child-aggregator"] },
      ...{ l1: ["leaf"], l2: ["leaf"], l3: ["leaf"], l4: ["leaf"] },
    } as Layout,
    spare: { l4: "child-aggregator", c2: "leaf" },
    listing: ["m1", "cluster"],
    lines: ["stop", "restart", "roll", "roll --by-group"],
    build: (site: Site, start: Start) =>
      new SingleStoreHosts(site, { start, attachDelaySeconds: 5, fanout: "load_balanced" }),
    begin: beginSingleStore,
  },
};
export type DriftingProduct = keyof typeof DRIFTING;

interface AnyWorld {
  setup: { nodes: Record<string, object> };
  hosts: Record<string, unknown>;
  nodes?: Record<string, unknown>;
  metadata?: unknown;
  agenda: { due: { kind: string; call?: string; node?: string } }[];
  calls: Record<string, { node: string }>;
}

export class DriftingCluster implements ProductWorld {
  readonly members;
  layout: Layout = {};
  /** Hosts on which a server of another product runs. */
  readonly strangers = new Set<string>();
  /** Answers for the nodes that have left: their hosts stay, and their servers are stopped. */
  readonly #left;
  readonly #product;
  readonly #declarations;

  constructor(product: DriftingProduct, site: Site) {
    this.#product = DRIFTING[product];
    const { nodes } = site.cluster;
    const more = nodes.slice(-1).map((node) => ({ ...node, name: NEWCOMER, host: NEWCOMER }));
    this.members = this.#product.build({ ...site, cluster: { ...site.cluster, nodes: [...nodes, ...more] } }, "up");
    this.#left = this.#product.build(site, "stopped");
    this.#declarations = (this.members.world as AnyWorld).setup.nodes;
    this.change(this.#product.layout);
  }

  /** A node that is new, or has a new role, runs. SingleStore spreads its partitions again, so all its nodes must be up. */
  change(layout: Layout): void {
    const world = this.members.world as AnyWorld;
    const nodes = Object.entries(layout).map(([name, roles]) => [
      name,
      { ...this.#declarations[name], roles, role: roles[0] },
    ]);
    const fresh: AnyWorld = this.#product.begin({ ...world.setup, nodes: Object.fromEntries(nodes) } as never);
    for (const name of Object.keys(layout))
      if (layout[name] === this.layout[name]) fresh.hosts[name] = world.hosts[name];
    Object.assign(world, { setup: fresh.setup, hosts: fresh.hosts });
    // What was due for a node that has left never happens.
    world.agenda = world.agenda.filter(({ due }) => {
      const node = due.node ?? world.calls[due.call ?? ""]?.node;
      return node === undefined || node in layout;
    });
    if (fresh.nodes) {
      for (const [name, node] of Object.entries(fresh.nodes))
        Object.assign(node as object, world.nodes?.[name], { copies: (node as { copies: unknown }).copies });
      Object.assign(world, { nodes: fresh.nodes, metadata: fresh.metadata });
    }
    this.layout = layout;
  }

  get harms() {
    return this.members.harms;
  }

  run = (node: string, action: string, argv: readonly string[]) => this.#select(node).run(node, action, argv);
  // A probe that is under way when its node leaves is answered again.
  probe = (node: string, probe: string) =>
    this.#select(node)
      .probe(node, probe)
      .catch(() => this.#left.probe(node, probe));
  beginRun = (verb: string) => (this.members as ProductWorld).beginRun?.(verb);
  killed = (node: string) => this.#select(node).killed(node);
  revived = (node: string) => this.#select(node).revived(node);
  isRunning = (node: string) => this.#select(node).isRunning(node);
  findServers = (host: string) => [
    ...this.#select(host).findServers(host),
    ...(this.strangers.has(host) ? [{ products: ["redis"], program: "redis-server", unit: "cache", pid: 7 }] : []),
  ];

  /** By the simulated world alone. */
  listRunning = (): string[] => [...Object.keys(this.layout).filter(this.isRunning), ...this.strangers];

  #select = (node: string) => (node in this.layout ? this.members : this.#left);
}
