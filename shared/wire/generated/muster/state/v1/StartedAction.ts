// @ts-nocheck: generated; its unused imports are not ours to mend.
// From proto/muster/state/v1/state.proto

import type { Long } from '@grpc/proto-loader';

export interface StartedAction {
  'run'?: (number | string | Long);
  'node'?: (string);
  'action'?: (string);
  'atMs'?: (number | string | Long);
}

export interface StartedAction__Output {
  'run': (number);
  'node': (string);
  'action': (string);
  'atMs': (number);
}
