/** What a plan records about proxies. Only data; a run stores it in the journal. */

/** What the proxies do around a phase. */
export interface ProxyDuty {
  /** Each node is drained before its command. */
  readonly drains?: boolean;
  /** The leader's command interrupts writes, so poolers are paused before it. */
  readonly interrupts?: boolean;
  /** After the leader's command, proxies are pointed at the node that takes writes. */
  readonly routes?: boolean;
  /** For display. */
  readonly steps: readonly string[];
}

export interface PlannedProxy {
  readonly name: string;
  /** Of its definition. */
  readonly digest: string;
  /** The run goes on if it cannot be used. */
  readonly isOptional: boolean;
  /** The servers that were drained already. Missing if it was not asked. */
  readonly drained?: readonly string[];
  /** The backends that it cannot drain or route, as the plan has said. */
  readonly skips?: readonly string[];
  /** The backends that it could pause. */
  readonly pauses?: readonly string[];
  /** It has a backend that leads to one node until Muster changes it. */
  readonly hasFixedRoute?: boolean;
}
