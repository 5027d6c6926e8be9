// @ts-nocheck: generated; its unused imports are not ours to mend.
// From proto/muster/agent/v1/agent.proto

import type { Fence as _muster_agent_v1_Fence, Fence__Output as _muster_agent_v1_Fence__Output } from '../../../muster/agent/v1/Fence.ts';
import type { Look as _muster_agent_v1_Look, Look__Output as _muster_agent_v1_Look__Output } from '../../../muster/agent/v1/Look.ts';
import type { Long } from '@grpc/proto-loader';

export interface LookRequest {
  'fence'?: (_muster_agent_v1_Fence | null);
  /**
   * Observations of probes that start from now on carry at least this token.
   */
  'token'?: (number | string | Long);
  'looks'?: (_muster_agent_v1_Look)[];
  /**
   * Heartbeat interval from now on; these nodes are then probed periodically. 0 keeps the current one.
   */
  'beatMs'?: (number);
  /**
   * Also publish raw outputs (for a capture).
   */
  'raw'?: (boolean);
  /**
   * These nodes are provisional (for a discovery): probe them once and do not store them.
   */
  'once'?: (boolean);
  /**
   * Probe these nodes as at a heartbeat, for somebody who only looks: probes that load the product do not run, and resting ones rest.
   */
  'light'?: (boolean);
  /**
   * The request is for a start, so intrusive probes may run. Otherwise they answer only with a result that still holds.
   */
  'forStart'?: (boolean);
}

export interface LookRequest__Output {
  'fence': (_muster_agent_v1_Fence__Output | null);
  /**
   * Observations of probes that start from now on carry at least this token.
   */
  'token': (number);
  'looks': (_muster_agent_v1_Look__Output)[];
  /**
   * Heartbeat interval from now on; these nodes are then probed periodically. 0 keeps the current one.
   */
  'beatMs': (number);
  /**
   * Also publish raw outputs (for a capture).
   */
  'raw': (boolean);
  /**
   * These nodes are provisional (for a discovery): probe them once and do not store them.
   */
  'once': (boolean);
  /**
   * Probe these nodes as at a heartbeat, for somebody who only looks: probes that load the product do not run, and resting ones rest.
   */
  'light': (boolean);
  /**
   * The request is for a start, so intrusive probes may run. Otherwise they answer only with a result that still holds.
   */
  'forStart': (boolean);
}
