// @ts-nocheck: generated; its unused imports are not ours to mend.
// From proto/muster/state/v1/state.proto

import type { StartedAction as _muster_state_v1_StartedAction, StartedAction__Output as _muster_state_v1_StartedAction__Output } from '../../../muster/state/v1/StartedAction.ts';
import type { Long } from '@grpc/proto-loader';

/**
 * What a host's ledger knows of one cluster's runs.
 */
export interface ClusterRuns {
  'cluster'?: (string);
  /**
   * The highest run number.
   */
  'newest'?: (number | string | Long);
  /**
   * Of runs that are not closed yet; each action once for a run and node.
   */
  'started'?: (_muster_state_v1_StartedAction)[];
}

/**
 * What a host's ledger knows of one cluster's runs.
 */
export interface ClusterRuns__Output {
  'cluster': (string);
  /**
   * The highest run number.
   */
  'newest': (number);
  /**
   * Of runs that are not closed yet; each action once for a run and node.
   */
  'started': (_muster_state_v1_StartedAction__Output)[];
}
