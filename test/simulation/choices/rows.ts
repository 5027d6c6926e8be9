/** The rows of the table of bad nights: each fault of a product's simulator, on each kind of node, in each procedure. */

import { faults as atscaleFaults } from "../../../controller/rehearsal/simulator/products/atscale/world/faults.ts";
import { faults as ocientFaults } from "../../../controller/rehearsal/simulator/products/ocient/world/faults.ts";
import { faults as singlestoreFaults } from "../../../controller/rehearsal/simulator/products/singlestore/world/faults.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { AtscaleHosts, product as atscale, THREE } from "../products/atscale.ts";
import { type Site, writeCluster } from "../products/model.ts";
import { OcientHosts, ocient } from "../products/ocient.ts";
import { LONGEST_WAIT_MS, shortenWaits } from "../products/shorten-waits.ts";
import { SingleStoreHosts, singlestore } from "../products/singlestore.ts";

export type Hosts = AtscaleHosts | OcientHosts | SingleStoreHosts;

export interface Table {
  readonly definition: Definition;
  /** The cluster file. The cluster's name is `db`. */
  readonly text: string;
  readonly build: (site: Site) => Hosts;
  readonly faults: Readonly<Record<string, string>>;
  /** One node of each kind. */
  readonly targets: readonly string[];
  /** Faults of a part that only some nodes have, or of the whole cluster, with their targets. `*` is every node at once. */
  readonly narrowed: readonly (readonly [RegExp, ...string[]])[];
  readonly procedures: readonly string[];
}

export interface Row {
  readonly table: Table;
  readonly procedure: string;
  readonly node: string;
  readonly fault: string;
}

const declare = (role: string, digit: number) => ({ roles: [role], id: `A${digit}`.repeat(20) });

/** Only a soak can find that fault: see ROLLOUT_TABLES. */
const omitLateCrash = ({ "crashes-later": _, ...faults }: Table["faults"]) => faults;

export const TABLES = {
  atscale: {
    definition: shortenWaits(atscale.definition),
    text: writeCluster("db", "atscale", { ...THREE, q1: ["query-engine"] }, { balancer: true }),
    build: (site) => new AtscaleHosts(site, { seed: 1, leader: "e1", start: "up" }),
    faults: atscaleFaults,
    targets: ["c1", "e1", "e2", "q1"],
    narrowed: [
      [/^(leader-moves|paused|no-leader|other-system-id|undeclared-member|replica-lag|lag-|not-receiving)/, "e2"],
      [/^(volume-|postgres-|store-error|warnings|login-|controldata-|disagree|member-|design-|auth)/, "e1", "e2"],
      [/^(huge-output|missing-binary|extra-process|config-differs|root-owned|exited-service)/, "e2"],
    ],
    procedures: ["stop db", "start db", "restart db"],
  },
  ocient: {
    definition: shortenWaits(ocient),
    text: writeCluster("db", "ocient", {
      a1: ["administrator"],
      a2: ["administrator"],
      a3: ["administrator", "sql"],
      s1: ["sql"],
      f1: ["foundation"],
      f2: ["foundation"],
      l1: ["loader"],
    }),
    build: (site) => new OcientHosts(site, { start: "up", stopTimeoutMs: LONGEST_WAIT_MS }),
    faults: omitLateCrash(ocientFaults),
    targets: ["a1", "s1", "f1", "l1"],
    narrowed: [
      [/^(queries-|pipelines-|cancel-|privileges-|nodes-view|pyocient-|select-|systables-|unquoted-)/, "*"],
      [/^(upgraded|restart-always|timeout-infinity|log-rotated|old-ready-line|other-container)/, "*"],
      [/^(load-|pipeline-|lat-)/, "l1"],
      [/^(rebuild-|segments-|stats-|role-)/, "f1"],
      [/^query-/, "s1"],
    ],
    procedures: ["stop db", "stop db --graceful", "start db", "restart db", "roll db", "quiesce db NODE"],
  },
  singlestore: {
    definition: shortenWaits(singlestore),
    text: writeCluster("db", "singlestore", {
      m1: declare("master-aggregator", 0),
      c1: declare("child-aggregator", 1),
      l1: declare("leaf", 2),
      l2: declare("leaf", 3),
    }),
    build: (site) => new SingleStoreHosts(site, { start: "up", snapshotted: true, attachDelaySeconds: 2 }),
    faults: omitLateCrash(singlestoreFaults),
    targets: ["m1", "c1", "l1"],
    narrowed: [
      [
        /^(consensus-|redundancy-|slow-snapshot|backup-|restore-|rebalance-|long-|dr-|pipeline-|views-|no-rights)/,
        "m1",
      ],
      [/^(unrecoverable|orphans|degraded|leaf-|attach|unknown-state|lmv-|empty-disk)/, "l1"],
      [/^master-moved/, "c1"],
    ],
    procedures: ["stop db", "start db", "restart db", "roll db"],
  },
} satisfies Record<string, Table>;

/** Each availability group has two leaves. */
export const GROUP_TABLE: Table = {
  ...TABLES.singlestore,
  text: writeCluster("db", "singlestore", {
    m1: declare("master-aggregator", 0),
    c1: declare("child-aggregator", 1),
    ...Object.fromEntries([1, 2, 3, 4].map((i) => [`l${i}`, declare("leaf", i + 1)])),
  }),
  targets: ["m1", "l1", "l4"],
  procedures: ["roll db --by-group"],
};

const listBadChanges = (table: Table, faults: readonly string[]): Table => ({
  ...table,
  faults: Object.fromEntries(faults.map((fault) => [fault, "on every node"])),
  narrowed: [[/./, "*"]],
  procedures: ["restart db --canary --soak 4m", "roll db --soak 4m"],
});

/** Changes that break the start, the rejoin, or the server after a while. */
export const ROLLOUT_TABLES = {
  "ocient with a bad change": listBadChanges(TABLES.ocient, ["start-fails", "never-ready", "crashes-later"]),
  "singlestore with a bad change": listBadChanges(TABLES.singlestore, [
    "recovery-failed",
    "attach-fails",
    "crashes-later",
  ]),
};

/** A fault that counts stops strikes after the first. Any other number is a size or a delay, and beyond the limit of a step. */
const fillNumber = (fault: string): string =>
  fault.endsWith("=") ? `${fault}${fault.endsWith("after-stop=") ? 1 : 240}` : fault;

function listTargets({ targets, narrowed }: Table, fault: string): readonly string[] {
  const [, ...own] = narrowed.find(([pattern]) => pattern.test(fault)) ?? [];
  return own.length > 0 ? own : targets;
}

export const listRows = (table: Table): Row[] =>
  Object.keys(table.faults).flatMap((fault) =>
    listTargets(table, fault).flatMap((node) =>
      table.procedures.map((procedure) => ({
        table,
        procedure: procedure.replace("NODE", node === "*" ? "f1" : node),
        node,
        fault: fillNumber(fault),
      })),
    ),
  );

export const nameRow = ({ table, procedure, node, fault }: Row): string =>
  `${table.definition.product} ${procedure} ${node}:${fault}`;
