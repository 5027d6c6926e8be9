/**
 * What a drill needs to know of a product's cluster.
 */
import type { Hosts, Place } from "../hosts.ts";

export interface Drilled {
  readonly product: string;
  /** The cluster's name in Muster. */
  readonly cluster: string;
  /** Runs the controller. */
  readonly admin: string;
  readonly members: readonly string[];
  /** For the report: what stands for the product, and who judges. */
  readonly database: string;
  readonly judge: string;
  /** Command lines of further procedures, without the cluster's name: each begins and ends with the cluster up. */
  readonly further: readonly string[];
  /** Ends a database process the hard way; the cluster is not used again. */
  kill(hosts: Hosts): Promise<void>;
  /** Does on the hosts what the reason of a pause advises, before the pause is answered. */
  followAdvice?(hosts: Hosts, reason: string): Promise<void>;
  /** Everything that harmed the cluster until now, as the judge words it. */
  harm(hosts: Hosts, place: Place): Promise<readonly string[]>;
  /** Harm that a power cut does by itself, whatever Muster does. */
  readonly byPowerCut?: RegExp;
}
