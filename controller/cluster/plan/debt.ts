/** What a run has switched off, and a later one must restore. Pure. */

/** Something that a run switched off and must restore. The debt outlives the run, so that it is never forgotten. */
export interface Debt {
  readonly node: string;
  readonly what: string;
  /** The previous value as text. */
  readonly was: string;
  /** The condition that holds when it is restored. */
  readonly paidBy: string;
  /** The action that causes it, until that has succeeded on the node, and again once the node is started. The debt then proves nothing. */
  readonly unconfirmed?: string;
  /** Of a drain in a proxy, which is paid when the proxy shows the server in service. */
  readonly proxy?: { readonly name: string; readonly server: string };
  readonly run: string;
  readonly atMs: number;
}

/** Whether the debt is of this `owes.what`. An action with `each` owes one for each value: `WHAT: VALUE`. */
export const isDebtOf = (debt: Pick<Debt, "what">, what: string | undefined): boolean =>
  what !== undefined && (debt.what === what || debt.what.startsWith(`${what}: `));
