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
  readonly asked: Set<string>;
}

/** `answers`: by method, for agents that do more. */
export async function answeringAgents(
  directory: string,
  hosts: readonly string[],
  answers: Readonly<Record<string, (request: never) => object>> = {},
): Promise<AnsweringAgents> {
  await mkdir(directory);
  const socket = join(directory, "all");
  const server = new Server();
  const asked = new Set<string>();
  const answer =
    (method: string) =>
    ({ request }: { request: Partial<LookRequest> }, done: (error: null, answer: object) => void) => {
      for (const { node } of request.looks ?? []) asked.add(`${node?.cluster}/${node?.node}`);
      done(null, answers[method]?.(request as never) ?? {});
    };
  const methods = ["Look", "Describe", "Settle", "CloseRun", ...Object.keys(answers)];
  server.addService(AgentClient.service, Object.fromEntries(methods.map((method) => [method, answer(method)])));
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
