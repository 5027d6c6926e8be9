/** What a probe needs of a connection to a database, whatever its protocol. */
import type { Socket } from "node:net";
import type { SqlQuestion } from "../../../shared/definition/schema/probe-schema.ts";

export interface SqlConnection {
  readonly socket: Socket;
  /** Its rows are JSON documents, which are published as they are. */
  readonly hasDocuments?: boolean;
  /**
   * The rows of a statement, by column name; null if it returns none. Throws Refused for an error of the statement, anything else if the
   * connection is no longer usable.
   */
  query(statement: string): Promise<readonly unknown[] | null>;
  /** As an identifier within a statement. */
  quoted(name: string): string;
  destroy(): void;
}

/** Rejects with the error of the server or the system. The connection is closed when the signal aborts. */
export type Connect = (server: SqlServer, signal: AbortSignal) => Promise<SqlConnection>;

export interface SqlServer {
  readonly question: SqlQuestion;
  /** Whether a process of this user may be the database. */
  readonly mayServe: (uid: number) => Promise<boolean>;
}

/** The server replied with an error, or with something that is not published. The connection stays usable. */
export class Refused extends Error {}

export function portOf({ port }: Pick<SqlQuestion, "port">): number {
  const number = Number(port);
  if (!Number.isInteger(number) || number < 1 || number > 65535) throw new Error("invalid port");
  return number;
}
