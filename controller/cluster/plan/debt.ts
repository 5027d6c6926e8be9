/** Defines a debt: something that a run has switched off, and that it or a later run must restore ("pay"). Pure. */

/** Something that a run switched off and must restore. The debt outlives the run, so that it is never forgotten. */
export interface Debt {
  readonly node: string;
  readonly what: string;
  /** The value before it was switched off, as text. */
  readonly was: string;
  /** The name of the condition that is true once the debt is restored. */
  readonly paidBy: string;
  /**
   * The action that causes the debt. Set until that action has succeeded on the node, and again once the node is started. While this is
   * set, the debt does not prove that anything is switched off.
   */
  readonly unconfirmed?: string;
  /** Set if the debt is a server drained in a proxy. It is paid when the proxy shows the server in service. */
  readonly proxy?: { readonly name: string; readonly server: string };
  readonly run: string;
  readonly atMs: number;
}

/**
 * Whether the debt belongs to an action whose `owes.what` is `what`. An action with `each` owes one debt per value, named `WHAT: VALUE`.
 */
export const isDebtOf = (debt: Pick<Debt, "what">, what: string | undefined): boolean =>
  what !== undefined && (debt.what === what || debt.what.startsWith(`${what}: `));
