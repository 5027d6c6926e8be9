/**
 * `muster-agent sql`: runs SQL statements, for actions of definitions. It is a program like any other: it runs in a unit of its own, at most
 * once, and its exit code tells whether the server accepted them.
 */

import type { SqlQuestion } from "../shared/definition/schema/probe-schema.ts";
import { formatCount } from "../shared/text.ts";
import { systemAccounts } from "./host/accounts.ts";
import { mayServe } from "./probes/kinds/secret.ts";
import { CONNECT, sqlQuestion } from "./probes/kinds/sql.ts";
import { explainTlsFailure } from "./probes/kinds/tls.ts";

/** For reaching the server. The statement itself takes as long as it takes. */
const CONNECT_WITHIN_MS = 30_000;

export type SqlLogin = Omit<SqlQuestion, "ask" | "tls"> & {
  readonly tlsCa?: string;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly tlsServerName?: string;
};

export interface StatementOptions {
  readonly json?: boolean;
  /** Milliseconds for all statements together. */
  readonly within?: number;
}

/** Rejects with the error of the server or the system. */
export async function runStatements(
  { json, within, ...server }: SqlLogin & StatementOptions,
  statements: readonly string[],
  report: (line: string) => void,
): Promise<void> {
  const connect = await CONNECT[server.protocol]();
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(new Error("no answer from the server")), CONNECT_WITHIN_MS);
  const accounts = systemAccounts();
  const trusts = (uid: number) => mayServe(uid, server.servedBy, accounts, late.signal);
  const tls = {
    authority: server.tlsCa,
    certificate: server.tlsCert,
    key: server.tlsKey,
    serverName: server.tlsServerName,
  };
  // As in a probe, an empty value means not set.
  const question = sqlQuestion({ ...server, tls, ask: {} }, (value) => value);
  const connection = await connect({ question, mayServe: trusts }, late.signal)
    .catch((error: unknown) => {
      const cause = explainTlsFailure(error);
      throw cause === null ? error : new Error(cause.reason);
    })
    .finally(() => clearTimeout(timer));
  const results: unknown[] = [];
  const limit = within ? setTimeout(() => late.abort(), within) : undefined;
  try {
    for (const statement of statements) {
      const rows = await connection.query(statement).catch((error: unknown) => {
        throw late.signal.aborted ? new Error(`${statement} did not complete within ${within} ms`) : error;
      });
      if (json) results.push(rows ?? []);
      else if (connection.hasDocuments) report(JSON.stringify(rows?.[0]));
      else report(rows === null ? "done" : `done, ${formatCount(rows.length, "row")}`);
    }
    if (json) report(JSON.stringify({ results }));
  } finally {
    clearTimeout(limit);
    connection.destroy();
  }
}
