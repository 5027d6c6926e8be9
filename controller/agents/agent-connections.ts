/**
 * The connections to agents: one for each host that is called, opened by its first call and closed a while after its last one. An open
 * connection takes about 0.1 MB and a ping every ten seconds. So a routine call, which goes to every host when a controller starts, closes
 * the one that it opened.
 */
import { connectivityState } from "@grpc/grpc-js";
import { channel } from "../../shared/grpc/channel.ts";
import type { Certificates } from "../../shared/identity/certificates.ts";
import { AgentClient } from "../../shared/wire/agent-client.ts";

/** Longer than between two looks at a node that a run waits for. */
const IDLE_MS = 60_000;

export type Client = InstanceType<typeof AgentClient>;

interface Connection {
  readonly client: Client;
  calls: number;
  /** Only routine calls have used it. */
  routine: boolean;
  idle?: NodeJS.Timeout;
}

export class AgentConnections {
  readonly #open = new Map<string, Connection>();
  readonly #addressOf: (host: string) => string;
  readonly #certificates: Certificates | undefined;
  readonly #idleMs: number;

  constructor(addressOf: (host: string) => string, certificates: Certificates | undefined, idleMs = IDLE_MS) {
    this.#idleMs = idleMs;
    this.#addressOf = addressOf;
    this.#certificates = certificates;
  }

  /** To be released once the call has ended. `routine`: no other call is expected soon. */
  take(host: string, routine = false): { readonly client: Client; readonly release: () => void } {
    const connection = this.#open.get(host) ?? this.#connect(host);
    clearTimeout(connection.idle);
    connection.calls += 1;
    connection.routine &&= routine;
    const release = () => {
      connection.calls -= 1;
      if (connection.calls > 0) return;
      // A failed channel would dial its host every second until it is closed, and thousands of them starve the controller.
      const state = connection.client.getChannel().getConnectivityState(false);
      if (connection.routine || state === connectivityState.TRANSIENT_FAILURE) this.#close(host, connection);
      else connection.idle = setTimeout(() => this.#close(host, connection), this.#idleMs).unref();
    };
    return { client: connection.client, release };
  }

  end(): void {
    for (const [host, connection] of this.#open) this.#close(host, connection);
  }

  #connect(host: string): Connection {
    const certificates = this.#certificates;
    const secured = certificates && { certificates, expected: { kind: "agent", name: host } as const };
    const client = new AgentClient(...channel(this.#addressOf(host), secured));
    const connection: Connection = { client, calls: 0, routine: true };
    this.#open.set(host, connection);
    return connection;
  }

  #close(host: string, connection: Connection): void {
    clearTimeout(connection.idle);
    connection.client.close();
    if (this.#open.get(host) === connection) this.#open.delete(host);
  }
}
