/** Plans of a Galera cluster from outputs in the form that MariaDB 10.11 prints them. */
import { fileURLToPath } from "node:url";
import { captureReader } from "../../../controller/cluster/plan/capture-reader.ts";
import { plan } from "../../../controller/cluster/plan/create-plan.ts";
import { EMPTY_CLUSTER_RECORD, type Plan } from "../../../controller/cluster/plan/plan-types.ts";
import { readCluster } from "../../../shared/cluster/load-cluster.ts";
import { loadDefinition } from "../../../shared/definition/load-definition.ts";
import type { RawOutput } from "../../../shared/state/observation.ts";
import { readVerb } from "../../../shared/verbs.ts";

export type Outputs = Record<string, RawOutput>;
type Texts = Record<string, string | undefined>;

export const definition = loadDefinition(
  fileURLToPath(new URL("../../../shared/products/galera/product.yaml", import.meta.url)),
);
export const UUID = "f5936fe8-fff9-11f1-a392-ba9d638e6438";
export const ZERO = "00000000-0000-0000-0000-000000000000";

export const print = (stdout: string): RawOutput => ({ exit: 0, stdout, stderr: "" });
export const fail = (stderr: string): RawOutput => ({ exit: 1, stdout: "", stderr });
const printJson = (value: unknown): RawOutput => print(JSON.stringify(value));

export const printUnit = (active: string): RawOutput =>
  print(
    `Id=mariadb.service\nLoadState=loaded\nActiveState=${active}\nSubState=${active}\nMainPID=${active === "active" ? 92 : 0}\n`,
  );
export const printPorts = (...open: number[]): RawOutput =>
  printJson({ ports: [3306, 4567].map((port) => ({ port, state: open.includes(port) ? "open" : "closed" })) });
export const printProcesses = (...units: string[]): RawOutput =>
  printJson({ processes: units.map((unit) => ({ pid: 77, name: "mariadbd", unit })) });
export const printState = (seqno: number, safe = 0, uuid = UUID): RawOutput =>
  print(`# GALERA saved state\nversion: 2.1\nuuid:    ${uuid}\nseqno:   ${seqno}\nsafe_to_bootstrap: ${safe}\n  `);

/** Without processes, as in an older capture. */
export const captureStopped = (seqno: number, safe = 0): Outputs => ({
  unit: printUnit("inactive"),
  ports: printPorts(),
  saved: printState(seqno, safe),
});

export const captureCrashed = (position: string): Outputs => ({
  ...captureStopped(-1),
  recovered: print(`--wsrep_start_position=${position}\n`),
});

export interface Answers {
  readonly status?: Texts;
  readonly variables?: Texts;
  readonly members?: readonly Texts[];
  readonly failed?: Texts;
}

export const MEMBERS: readonly Texts[] = [1, 2].map((n) => ({ name: `db-${n}`, address: `10.0.0.${n}:0` }));
const SYNCED = { local_state_comment: "Synced", cluster_status: "Primary", cluster_size: "2", last_committed: "50" };

export function captureRunning({ status, variables, members = MEMBERS, failed }: Answers = {}): Outputs {
  const listRows = (texts: Texts) =>
    Object.entries(texts).flatMap(([name, value]) => (value ? [{ variable_name: `wsrep_${name}`, value }] : []));
  const wsrep = printJson({
    status: listRows({ ...SYNCED, ...status }),
    variables: variables && listRows(variables),
    members: failed?.members ? undefined : members,
    failed,
  });
  return { unit: printUnit("active"), ports: printPorts(3306, 4567), saved: printState(-1), wsrep };
}

/** The hosts are db-1, db-2 and so on. */
export function planFrom(verb: string, hosts: readonly Outputs[], leader: string | null = null): Plan {
  const nodes = Object.fromEntries(hosts.map((outputs, index) => [`db-${index + 1}`, outputs]));
  const declared = Object.keys(nodes).map((name) => `  ${name}: { roles: [member] }\n`);
  const text = `cluster: shop\nproduct: galera\noptions: { otherUnits: [wiki] }\nnodes:\n${declared.join("")}`;
  const { cluster } = readCluster("shop.yaml", text, new Map([["galera", definition]]));
  const readObservation = captureReader({ cluster: "shop", taken: 0, nodes }, definition);
  const options = { overrides: [], without: [], leader };
  return plan({
    cluster,
    definition,
    verb: readVerb(verb),
    readObservation,
    probing: "capture",
    clusterRecord: EMPTY_CLUSTER_RECORD,
    options,
  });
}

export const formatRefusals = ({ refused }: Plan): string =>
  refused.map(({ rule, message, passesWhen }) => `${rule}: ${message}. ${passesWhen}`).join("\n");
