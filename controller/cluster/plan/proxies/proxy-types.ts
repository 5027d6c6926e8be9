/** What a plan records about proxies. Only data; a run stores it in the journal. */

/** What the proxies do around a phase. */
export interface ProxyDuty {
  /** Each node is drained before its command. */
  readonly drains?: boolean;
  /** The leader's command interrupts writes, so poolers are paused before it. */
  readonly interrupts?: boolean;
  /** After the leader's command, proxies are pointed at the node that takes writes. */
  readonly routes?: boolean;
  /** The proxies' steps in words, for display. */
  readonly steps: readonly string[];
}

export interface PlannedProxy {
  readonly name: string;
  /** The digest of the proxy's definition. */
  readonly digest: string;
  /** If true, the run goes on even if the proxy cannot be used. */
  readonly isOptional: boolean;
  /** The servers that were already drained when the plan was made. Missing if the proxy's state was not known. */
  readonly drained?: readonly string[];
  /** The backends that the proxy cannot drain or route, as the plan has said. */
  readonly skips?: readonly string[];
  /** The backends that the proxy could pause. */
  readonly pauses?: readonly string[];
  /** The proxy has a backend that points to one node until Muster changes it. */
  readonly hasFixedRoute?: boolean;
}
