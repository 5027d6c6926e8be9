/**
 * What differs between the lab's databases of three equal nodes: each comes from Debian's packages, and takes writes while one node is away.
 */
import type { Hosts } from "../hosts.ts";
import type { Variant } from "../variant.ts";

/** Runs the controller and NATS. */
export const ADMIN = "db-admin";
/** Writes into the database all the time, and notes each write that was acknowledged. */
export const CLIENT = "app";

/** Runs the proxies of a database that has any. */
export const PROXY = "proxy-1";

/** A product's database for each variant. */
export type DatabaseOf = (variant: Variant) => Database;

export interface Database {
  /** The name of Muster's bundled definition, and of the lab's cluster. */
  readonly product: string;
  readonly cluster: string;
  /** The client connects to PROXY. The lab's cluster is then called PRODUCT-proxy. */
  readonly isProxied?: boolean;
  readonly says: string;
  readonly nodes: readonly string[];
  readonly packages: readonly string[];
  /** The values that `--server` may have. */
  readonly servers?: readonly string[];
  /** Packages of conda-forge for /opt/conda: see image.ts. */
  readonly conda?: readonly string[];
  /** A program for the image: see image.ts. */
  readonly prepare?: string;
  /** The unit that Muster stops and starts. */
  readonly unit: string;
  /** Where that differs from host to host. */
  readonly findUnit?: (host: string) => string;
  /** What the administrator types where a line that `muster discover` prints asks for a password. */
  readonly typed?: string;
  /** The client's program; see client.py. Its environment has LAB_TLS=1 with `--tls`, and LAB_OTHER_LAYOUT=1 with `--layout other`. */
  readonly writer: string;
  /** Configures the hosts and starts the database for the first time, as its own manual says. */
  create(hosts: Hosts): Promise<void>;
  /** The cluster file. */
  clusterFile(hosts: Hosts): Promise<string>;
  /** Starts all nodes, whatever a test left, without losing a write and without Muster. */
  revive(hosts: Hosts): Promise<void>;
  /** Takes the power of one node after the other, so that not all have the last writes. */
  losePower(hosts: Hosts): Promise<void>;
  /** Whether all nodes serve and have caught up, as the database itself says. */
  inStep(hosts: Hosts): Promise<boolean>;
  /** The numbers of all writes that it holds. */
  held(hosts: Hosts): Promise<ReadonlySet<string>>;
  /** The server's name and version as a host reports it, such as `etcd 3.5.16`. */
  readVersion(hosts: Hosts): Promise<string>;
  /**
   * Starts the server on a host of the stopped cluster outside its unit, as a person might. Resolves, once the process exists, to a function
   * that ends it cleanly.
   */
  startOutsideUnit(hosts: Hosts, host: string): Promise<() => Promise<unknown>>;
  /** Probes that cannot return a value in this variant, each with the reason. All others must. */
  readonly unusedProbes?: Readonly<Record<string, string>>;
  /** Who leads; left out where Muster has nothing to do with it. */
  leader?(hosts: Hosts): Promise<string>;
}

export const getLabName = ({ product, isProxied }: Pick<Database, "product" | "isProxied">): string =>
  isProxied ? `${product}-proxy` : product;

/** What the client connects to. */
export const listEndpoints = (hosts: Hosts, { nodes, isProxied }: Database): string =>
  (isProxied ? [PROXY] : nodes).map(hosts.address).join(",");
