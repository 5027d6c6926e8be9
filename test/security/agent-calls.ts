/** Calls daemons as an attacker would: with the right journal, an epoch that counts and the right definition. */
import type { ChannelCredentials, ServiceError } from "@grpc/grpc-js";
import { readDefinition } from "../../shared/definition/load-definition.ts";
import { channel, fromServiceError } from "../../shared/grpc/channel.ts";
import { Certificates } from "../../shared/identity/certificates.ts";
import { AgentClient } from "../../shared/wire/agent-client.ts";
import { FleetClient } from "../../shared/wire/fleet-client.ts";
import type { FenceInput } from "../../shared/wire/generated/muster/agent/v1/Fence.ts";
import type { StartRunRequestInput } from "../../shared/wire/generated/muster/controller/v1/StartRunRequest.ts";
import { PRODUCT, type TestFleet } from "./fleet.ts";

/** The name in the handshake means nothing: certificates are checked by the identity in them. */
const ANY_NAME = { "grpc.ssl_target_name_override": "muster.invalid" };
let calls = 0;

/** Has the agent stop its host's node, with somebody's certificate. Rejects with the agent's refusal. */
export function stopNodeAs(
  fleet: TestFleet,
  who: string,
  host: string,
  fence: Partial<FenceInput> = {},
): Promise<void> {
  const certificates = new Certificates(fleet.certificateOf(who));
  const [, credentials] = channel(fleet.addressOf(host), { certificates, expected: { kind: "agent", name: host } });
  return stopNode(fleet, host, credentials, { controller: who, ...fence });
}

export async function stopNode(
  fleet: TestFleet,
  host: string,
  credentials: ChannelCredentials,
  fence: Partial<FenceInput> = {},
): Promise<void> {
  calls += 1;
  const node = {
    ...{ cluster: "shop", node: `n-${host}`, product: "door", roles: ["main"] },
    digest: readDefinition("door", PRODUCT).digest,
    optionsJson: JSON.stringify({ root: `${fleet.dir}/world` }),
  };
  const request = {
    fence: { journal: fleet.journal, epoch: 900, controller: "c1", ...fence },
    ...{ id: `shop.${900 + calls}/stop/n-${host}/stop/1`, node, action: "stop" },
  };
  const client = new AgentClient(fleet.addressOf(host), credentials, ANY_NAME);
  await answered((done) => client.execute(request, within(), done)).finally(() => client.close());
}

export async function startRun(
  controller: string,
  credentials: ChannelCredentials,
  request: StartRunRequestInput,
): Promise<void> {
  const client = new FleetClient(controller, credentials, ANY_NAME);
  await answered((done) => client.startRun(request, within(), done)).finally(() => client.close());
}

const within = () => ({ deadline: Date.now() + 30_000 });

function answered(call: (done: (error: ServiceError | null) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    call((error) => (error ? reject(fromServiceError(error, "agent-away")) : resolve()));
  });
}
