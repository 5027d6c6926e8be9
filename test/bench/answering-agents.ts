/** One server that answers for the agents of many hosts, each on a socket of its own, as far as a controller at rest calls them. */
import { mkdir, symlink } from "node:fs/promises";
import { join } from "node:path";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import { AgentClient } from "../../shared/wire/agent-client.ts";
import type { LookRequest } from "../../shared/wire/generated/muster/agent/v1/LookRequest.ts";

export interface AnsweringAgents extends AsyncDisposable {
  /** By host. */
  readonly addresses: Readonly<Record<string, string>>;
  /** The nodes that a controller has asked about, as CLUSTER/NODE. */
  readonly asked: ReadonlySet<string>;
}

export async function answeringAgents(directory: string, hosts: readonly string[]): Promise<AnsweringAgents> {
  await mkdir(directory);
  const socket = join(directory, "all");
  const server = new Server();
  const answer = (_: unknown, done: (error: null, answer: object) => void) => done(null, {});
  const asked = new Set<string>();
  const look = ({ request }: { request: LookRequest }, done: (error: null, answer: object) => void) => {
    for (const { node } of request.looks) asked.add(`${node?.cluster}/${node?.node}`);
    done(null, {});
  };
  server.addService(AgentClient.service, { Look: look, Describe: answer, Settle: answer, CloseRun: answer });
  await new Promise<void>((resolve, reject) => {
    server.bindAsync(`unix:${socket}`, ServerCredentials.createInsecure(), (error) =>
      error ? reject(error) : resolve(),
    );
  });
  const links = hosts.map(async (host) => {
    await symlink(socket, join(directory, host));
    return [host, `unix:${join(directory, host)}`] as const;
  });
  return {
    asked,
    addresses: Object.fromEntries(await Promise.all(links)),
    [Symbol.asyncDispose]: async () => server.forceShutdown(),
  };
}
