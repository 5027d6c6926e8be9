/**
 * A lab host with the agent installed as its package would do it, and a controller's access to it over mutual TLS.
 */
import { fileURLToPath } from "node:url";
import { type CallOptions, credentials, Metadata, type requestCallback } from "@grpc/grpc-js";
import type { TlsConfig } from "../../shared/config/parts.ts";
import { readDefinition } from "../../shared/definition/load-definition.ts";
import { channel } from "../../shared/grpc/channel.ts";
import { Certificates } from "../../shared/identity/certificates.ts";
import { AgentClient } from "../../shared/wire/agent-client.ts";
import type { CancelResponse as CancelAnswer } from "../../shared/wire/generated/muster/agent/v1/CancelResponse.ts";
import type { Command } from "../../shared/wire/generated/muster/agent/v1/Command.ts";
import type { DescribeResponse as Description } from "../../shared/wire/generated/muster/agent/v1/DescribeResponse.ts";
import type { ExecuteResponse as ExecuteAnswer } from "../../shared/wire/generated/muster/agent/v1/ExecuteResponse.ts";
import type { SettleResponse as SettleAnswer } from "../../shared/wire/generated/muster/agent/v1/SettleResponse.ts";
import type { Authority } from "../support/certificates.ts";
import type { Lab } from "./lab.ts";
import { type AnyAction, DEFINITION, installLabDb, PRODUCT_FILE } from "./labdb.ts";

export const AGENT = "muster-agent.service";
export const INSTALL = fileURLToPath(new URL("../../systemd/install.sh", import.meta.url));
const TLS = "/etc/muster/tls";
/** Copying the tree takes half a second; the rest is for a busy machine. */
export const INSTALL_DEADLINE_MS = 60_000;
const CALL_DEADLINE_MS = 5_000;
const FENCE = { journal: "lab-journal", epoch: 1, controller: "lab" };

/** Installs the agent with a certificate of the authority. Does not start it. */
export async function installAgent(lab: Lab, host: string, authority: Authority): Promise<void> {
  await lab.run(host, [INSTALL, "agent"], { deadlineMs: INSTALL_DEADLINE_MS });
  await configureAgent(lab, host, authority);
}

/** Gives an installed agent its certificate, and a database to start. */
export async function configureAgent(lab: Lab, host: string, authority: Authority): Promise<void> {
  const { ca, cert, key } = await authority.issue(`agent/${host}`);
  await lab.copy(ca, host, `${TLS}/ca.pem`);
  await lab.copy(cert, host, `${TLS}/host.pem`);
  await lab.copy(key, host, `${TLS}/host.key`, "600");
  const tls = `tls: { ca: ${TLS}/ca.pem, cert: ${TLS}/host.pem, key: ${TLS}/host.key }`;
  await lab.write(host, "/etc/muster/agent.yaml", `host: ${host}\nlisten: 0.0.0.0:7420\nrunner: systemd\n${tls}\n`);
  await installLabDb(lab, host);
}

export interface Caller extends Disposable {
  describe(): Promise<Description>;
  /** Sends the command; its run id, and so the command id, contains the database node's name. */
  execute(node: string, action: AnyAction): Promise<Command>;
  /** The outcome of the command that `execute` sent for this node. */
  settle(node: string, action: AnyAction): Promise<Command>;
  cancel(node: string, action: AnyAction): Promise<Command>;
  /** Closes the node's run. */
  closeRun(node: string): Promise<void>;
}

/**
 * Calls the agent like a controller with these certificates. If the agent is restarting, the call waits for it, because tests check the
 * response and not its timing; without `patient` it fails at once with the connection's error.
 */
export function callAgent(lab: Lab, host: string, tls: TlsConfig | undefined, patient = true): Caller {
  const expected = { kind: "agent", name: host } as const;
  const secured = tls && { certificates: new Certificates(tls), expected };
  const address = `${lab.address(host)}:7420`;
  const client = secured
    ? new AgentClient(...channel(address, secured))
    : new AgentClient(address, credentials.createInsecure());
  const answer = <Answer>(call: Call<Answer>) => answered(call, patient);
  const { digest } = readDefinition(PRODUCT_FILE, DEFINITION);
  return {
    describe: () => answer<Description>((...rest) => client.describe({ fence: FENCE }, ...rest)),
    execute: async (node, action) => {
      const declared = { cluster: "lab", node, product: "labdb", roles: ["main"], digest };
      const request = { fence: FENCE, id: idOf(node, action), node: declared, action };
      const { command } = await answer<ExecuteAnswer>((...rest) => client.execute(request, ...rest));
      return present(command);
    },
    settle: async (node, action) => {
      const request = { fence: FENCE, ids: [idOf(node, action)] };
      const { commands } = await answer<SettleAnswer>((...rest) => client.settle(request, ...rest));
      return present(commands[0]);
    },
    cancel: async (node, action) => {
      const request = { fence: FENCE, id: idOf(node, action) };
      const { command } = await answer<CancelAnswer>((...rest) => client.cancel(request, ...rest));
      return present(command);
    },
    closeRun: async (node) => {
      await answer((...rest) => client.closeRun({ fence: FENCE, run: runOf(node) }, ...rest));
    },
    [Symbol.dispose]: () => client.close(),
  };
}

type Call<Answer> = (metadata: Metadata, options: CallOptions, done: requestCallback<Answer>) => unknown;

function answered<Answer>(call: Call<Answer>, waitForReady: boolean): Promise<Answer> {
  const { promise, resolve, reject } = Promise.withResolvers<Answer>();
  call(new Metadata({ waitForReady }), { deadline: Date.now() + CALL_DEADLINE_MS }, (error, value) =>
    value ? resolve(value) : reject(error),
  );
  return promise;
}

function present(command: Command | null | undefined): Command {
  if (!command) throw new Error("the agent's answer names no command");
  return command;
}

const runOf = (node: string) => `lab-${node}.1`;
const idOf = (node: string, action: AnyAction) => `${runOf(node)}/0/${node}/${action}/1`;
