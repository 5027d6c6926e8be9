// @ts-nocheck: generated; its unused imports are not ours to mend.
// From proto/muster/state/v1/state.proto

import type { ClusterRuns as _muster_state_v1_ClusterRuns, ClusterRuns__Output as _muster_state_v1_ClusterRuns__Output } from '../../../muster/state/v1/ClusterRuns.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * An agent's heartbeat, on muster.agent.HOST. Says nothing about any database.
 */
export interface AgentBeat {
  'host'?: (string);
  'version'?: (string);
  'boot'?: (string);
  'start'?: (string);
  'sequence'?: (number | string | Long);
  'atMs'?: (number | string | Long);
  /**
   * The agent's current heartbeat interval; after three missed heartbeats it counts as silent.
   */
  'beatMs'?: (number);
  'journal'?: (string);
  'epoch'?: (number | string | Long);
  /**
   * Digests of the installed definitions, by product name.
   */
  'digests'?: ({[key: string]: string});
  /**
   * host:port of its gRPC service, for people.
   */
  'address'?: (string);
  'nodes'?: (string)[];
  'degraded'?: (string);
  /**
   * Between its heartbeats it publishes an empty message on muster.pulse.HOST this often; after three missed ones it counts as silent. 0 if it
   * does not.
   */
  'pulseMs'?: (number);
  /**
   * Definitions of earlier versions that it holds besides those in digests: PRODUCT@DIGEST. An older agent holds none.
   */
  'earlier'?: (string)[];
  /**
   * Empty from an older agent.
   */
  'runs'?: (_muster_state_v1_ClusterRuns)[];
}

/**
 * An agent's heartbeat, on muster.agent.HOST. Says nothing about any database.
 */
export interface AgentBeat__Output {
  'host': (string);
  'version': (string);
  'boot': (string);
  'start': (string);
  'sequence': (number);
  'atMs': (number);
  /**
   * The agent's current heartbeat interval; after three missed heartbeats it counts as silent.
   */
  'beatMs': (number);
  'journal': (string);
  'epoch': (number);
  /**
   * Digests of the installed definitions, by product name.
   */
  'digests': ({[key: string]: string});
  /**
   * host:port of its gRPC service, for people.
   */
  'address': (string);
  'nodes': (string)[];
  'degraded': (string);
  /**
   * Between its heartbeats it publishes an empty message on muster.pulse.HOST this often; after three missed ones it counts as silent. 0 if it
   * does not.
   */
  'pulseMs': (number);
  /**
   * Definitions of earlier versions that it holds besides those in digests: PRODUCT@DIGEST. An older agent holds none.
   */
  'earlier': (string)[];
  /**
   * Empty from an older agent.
   */
  'runs': (_muster_state_v1_ClusterRuns__Output)[];
}
